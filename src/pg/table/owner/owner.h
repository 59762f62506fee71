/*
 * pg/table/owner/owner.h: whose directory is it?
 *
 * The mark in a directory (log/ledger/owner_marker.h) says so. A copy of the cluster has the same
 * names, numbers and system identifier: where both reach one directory, it belongs to the one that
 * holds the lease which the mark names (lease.h). A directory
 * inside of the data directory was copied along with it, so that this doesn't matter there. A
 * catalog that was made anew in the same database has another id: what the dropped one had is not
 * its own. A directory of the embedded warehouse belongs to the database that has its rows.
 *
 * What is not ours and should be is taken over by bifang.adopt() (pg/admin/recovery/adopt.c), on
 * purpose.
 */
#ifndef BIFANG_PG_TABLE_OWNER_OWNER_H
#define BIFANG_PG_TABLE_OWNER_OWNER_H

#include "postgres.h"

#include "log/ledger/owner_marker.h"
#include "pg/catalog/log/ledgers.h"
#include "pg/server/remove.h"
#include "store/store.h"

/* ---- the marker ---- */

typedef BfOwnerMarker BifangMark;

/* Has its catalog taken leave? */
static inline bool
bifang_mark_has_left(const BifangMark *m)
{
	return m->end.entry >= 0 || m->metadata[0] != '\0';
}

typedef enum BifangMarkState
{
	BIFANG_MARK_NONE, /* no such file, or none that can be understood */
	BIFANG_MARK_READ,
	BIFANG_MARK_UNREADABLE /* there may be one */
} BifangMarkState;

/* Strings are palloc'd. `store` may be NULL for a local directory. If a store does not answer, this
 * raises: taking that for another owner would let a copy of the cluster write as a guest. */
extern BifangMarkState bifang_mark_read(BfStore *store, const char *dir, BifangMark *out);
/* While the context lives, a mark that was found in a store is not fetched again. */
extern void bifang_marks_remember(MemoryContext cxt);
/* A mark of this database; strings are borrowed. */
extern BifangMark bifang_mark_ours(const char *uuid, const char *ns, const char *name);
/* The same for a ledger's directory, which names this node: only one node ever appends to it. */
extern BifangMark bifang_mark_of_ledger(const char *uuid, const char *ns, const char *name);
/* The file's text; palloc'd. */
extern char *bifang_mark_text(const BifangMark *m);
/* In place of what is there. A directory that isn't there is left so. */
extern void bifang_mark_write(BfStore *store, const char *dir, const BifangMark *m);
/* In a ledger's directory of version 0.1 the mark is just the table's uuid. NULL: there is no such.
 */
extern const char *bifang_mark_old_uuid(const char *dir);
/* Gives a mark of version 0.1 the name of today, if there is one. */
extern void bifang_mark_rename(const char *dir);
/* The greatest number of a ledger that a catalog of this database had when it was dropped: ledgers
 * that come back keep their numbers. 0 = there was none, or it did not say. */
extern int64 bifang_mark_last_ledger(void);
extern void bifang_mark_set_last_ledger(int64 id);

/* ---- the owner ---- */

typedef enum BifangOwner
{
	BIFANG_OWNER_NONE,	 /* no such file, or none that can be understood */
	BIFANG_OWNER_OURS,	 /* of this database */
	BIFANG_OWNER_OTHER,	 /* of another database, or another table */
	BIFANG_OWNER_FORMER, /* of this database and a catalog that it had before */
	BIFANG_OWNER_COPY	 /* of this database in another copy of the cluster */
} BifangOwner;

/* table_uuid NULL: whatever the table. */
extern BifangOwner bifang_owner_of(BfStore *store, const char *dir, const char *table_uuid);
/* By a mark that was read. */
extern BifangOwner bifang_owner_by(const BifangMark *m, const char *dir, const char *table_uuid);
/* Is it of this database in this copy of the cluster, whichever catalog that had then? */
extern bool bifang_owner_was_here(const BifangMark *m, const char *dir);
extern bool bifang_database_exists(Oid database);
extern bool bifang_owner_is_in_cluster(const char *origin);
/* Is the origin that of another database of this cluster, as it is now? */
extern bool bifang_owner_lives(const char *origin);
/* Has the ledger a directory that goes with it? A copied database must not take the files of the
 * one it was copied from. A ledger that is in_wal has one after a DROP EXTENSION that was rolled
 * back. */
extern bool bifang_owner_has_directory(const BifangLedger *l);
/* Raises, with a hint how to take it over. */
extern void bifang_owner_refuse_copy(const char *dir);
/* Before bytes in a known directory are changed: raises when it belongs to somebody else, with a
 * hint how to take it over. One that nobody has marked is marked as ours. */
extern void bifang_owner_claim(BfStore *store, const char *dir, const BifangMark *ours);

#endif
