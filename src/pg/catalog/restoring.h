/*
 * pg/catalog/restoring.h: rows of bifang.restoring_table: the foreign tables that are being
 * restored.
 *
 * A dump's CREATE FOREIGN TABLE begins the state, and pg/ddl/tables/restore.h says what it means.
 *
 *   CREATE --> AWAITING or KEPT --the dump's rows--> LOADING or SECOND
 *              TWIN, between those, until its own rows or those of a twin arrive
 *              AWAITING --the dump ends without rows--> UNLOADED, until the first write
 *              AWAITING --another session writes while the dump's data is loaded--> DISTURBED
 *
 * A dump with the catalog sets the catalog's sequences after all rows, and that ends the state.
 * The jobs of a parallel restore keep no order, but stay connected until all are done. For the
 * other jobs, the state therefore lasts as long as the session that loaded the catalog, which shows
 * by an advisory lock (objsubid 0xBF40). A dump without the catalog marks no end. The state of its
 * tables ends with their first change that is not in a dump's form.
 *
 * Before ALTER EXTENSION UPDATE has made the table, the session's memory stands in for it.
 */
#ifndef BIFANG_PG_CATALOG_RESTORING_H
#define BIFANG_PG_CATALOG_RESTORING_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "storage/itemptr.h"

#define BIFANG_RESTORING_AWAITING 'a' /* it has no lake table, or that of the dump's catalog */
#define BIFANG_RESTORING_KEPT 'k'	  /* its lake table was there before the restore */
#define BIFANG_RESTORING_LOADING 'l'  /* it has a new lake table for the dump's rows */
#define BIFANG_RESTORING_SECOND 's'	  /* another foreign table loads its new lake table */
#define BIFANG_RESTORING_TWIN 't'	  /* it or another with the same columns will load */
#define BIFANG_RESTORING_UNLOADED 'u' /* see bifang_restoring_unloaded() */
#define BIFANG_RESTORING_DISTURBED                                 \
	'd' /* the dump's rows would replace another session's changes \
		 */

typedef struct BifangRestoring
{
	Oid relid;
	char state;
	int64 table_id;		/* the kept or new lake table, or 0 */
	bool takes_catalog; /* the catalog was empty at CREATE, so a dump's catalog can follow */
	int64 creator;		/* the session that ran CREATE */
	int64 loader;		/* the session that loaded the dump's catalog, or 0 */
	ItemPointerData row;
} BifangRestoring;

/* This session's number, as `creator` and `loader` have it. */
extern int64 bifang_restoring_session(void);

/* Returns NULL if the table is not being restored. */
extern BifangRestoring *bifang_restoring_find(Oid relid);
/* BifangRestoring * of all tables that are. */
extern List *bifang_restoring_all(void);
/* The hint for a table that lacks its lake table, or NULL if it is not being restored. */
extern const char *bifang_restoring_hint(Oid relid);
/* The row of a table whose restore has ended with the lake table of the dump's catalog, or NULL. */
extern const BifangRestoring *bifang_restoring_unloaded(Oid relid);
/* Has the table a new lake table that it loads, or may load? */
extern bool bifang_restoring_loads(const BifangRestoring *r);
/* Has a running restore made this lake table? */
extern bool bifang_restoring_made(int64 table_id);
/* Inserts a new row, or updates one that was read. */
extern void bifang_restoring_write(const BifangRestoring *r);
/* Ends a table's state. Returns false if it has none, or if another transaction is changing it. */
extern bool bifang_restoring_end(Oid relid);

/* Makes this session a loader, and returns its number. */
extern int64 bifang_restoring_begin_data(void);
/* Called when a dump sets a sequence of the catalog. It does nothing unless the session is a
 * loader. */
extern void bifang_restoring_end_data(void);

/* Takes turns with the other jobs of a restore, until the transaction ends. Whichever comes last
 * sees what the others did. A job that has changed nothing can unlock. */
extern void bifang_restoring_lock(void);
extern void bifang_restoring_unlock(void);

#endif
