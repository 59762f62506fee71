/*
 * pg/catalog/restoring.h: rows of bifang.restoring_table: the foreign tables that are being
 * restored.
 *
 * A dump's CREATE TABLE in the built-in catalog begins the state DEFINED (pg/ddl/tables/dumped.h).
 * Its other definitions begin the others, and pg/ddl/tables/restore.h says what they mean.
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
 */
#ifndef BIFANG_PG_CATALOG_RESTORING_H
#define BIFANG_PG_CATALOG_RESTORING_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "storage/itemptr.h"

#define BIFANG_RESTORING_DEFINED 'n' /* the dump has defined a new lake table for its rows */
/* the table has no lake table yet, or only the one in the dump's catalog */
#define BIFANG_RESTORING_AWAITING 'a'
#define BIFANG_RESTORING_KEPT 'k'	 /* the lake table existed before the restore */
#define BIFANG_RESTORING_LOADING 'l' /* a new lake table takes the dump's rows */
#define BIFANG_RESTORING_SECOND 's'	 /* another foreign table loads the new lake table */
/* this table or another with the same columns will load the new lake table */
#define BIFANG_RESTORING_TWIN 't'
#define BIFANG_RESTORING_UNLOADED 'u' /* the restore ended without the table's rows */
/* another session has changed the table, and the dump's rows would replace its changes */
#define BIFANG_RESTORING_DISTURBED 'd'

typedef struct BifangRestoring
{
	Oid relid;
	char state;
	int64 table_id;		/* id of the existing or new lake table, or 0 */
	bool takes_catalog; /* the catalog was empty at CREATE, so a dump's catalog can follow */
	int64 creator;		/* the session that ran CREATE */
	int64 loader;		/* the session that loaded the dump's catalog, or 0 */
	/* The dump has all rows and columns of this outside table, and maybe none of its server's
	 * other tables. It is stored as a capital letter for the state. */
	bool has_rows;
	ItemPointerData row;
} BifangRestoring;

/* Returns the id of this session, as stored in BifangRestoring.creator and .loader. */
extern int64 bifang_restoring_session(void);

/* Returns the table's restore state, or NULL if it is not being restored. */
extern BifangRestoring *bifang_restoring_find(Oid relid);
/* Returns the states (BifangRestoring *) of all tables that are being restored. */
extern List *bifang_restoring_all(void);
/* Returns the hint for a table without a lake table, or NULL if it is not being restored. */
extern const char *bifang_restoring_hint(Oid relid);
/*
 * Returns the state of a table whose restore ended without rows, so that it uses the lake table in
 * the dump's catalog. Returns NULL for any other table.
 */
extern const BifangRestoring *bifang_restoring_unloaded(Oid relid);
/* True if the dump's rows go, or may go, through this foreign table into a new lake table. */
extern bool bifang_restoring_loads(const BifangRestoring *r);
/* True if a running restore has created this lake table, and may also load its dump's catalog. */
extern bool bifang_restoring_made(int64 table_id);
/* Stores a table's restore state: inserts a new row, or updates the row that was read. */
extern void bifang_restoring_write(const BifangRestoring *r);
/* Deletes a table's restore state. False if it has none, or another transaction is changing it. */
extern bool bifang_restoring_end(Oid relid);

/* Marks this session as the one that loads a dump's catalog, and returns the session's id. */
extern int64 bifang_restoring_begin_data(void);
/*
 * Ends this session's load of a dump's catalog, if it has begun one. It is called when the dump
 * sets a sequence of the catalog.
 */
extern void bifang_restoring_end_data(void);

/*
 * Takes the lock that serializes the jobs of a parallel restore, until the transaction ends. Each
 * holder sees the work of the earlier ones. A job that has changed nothing can unlock early.
 */
extern void bifang_restoring_lock(void);
extern void bifang_restoring_unlock(void);

#endif
