/*
 * pg/outside/internal.h: declarations shared by the files that synchronize tables with outside
 * catalogs.
 */
#ifndef BIFANG_PG_OUTSIDE_INTERNAL_H
#define BIFANG_PG_OUTSIDE_INTERNAL_H

#include "postgres.h"

#include "pg/outside/outside.h"

/* Prefix of the error message for a change that the catalog has rejected. */
#define BIFANG_REFUSAL "the catalog refuses"

/* The search for a local copy's table in its catalog. */
typedef struct BifangSearch
{
	const BifangOptions *options;
	const BifangLakeTable *row;
	const char *uuid; /* UUID of the table in the catalog; NULL = not seen yet */
	/* The table may be missing, because this database may have dropped or renamed it. */
	bool expects_none;

	BifangLoaded loaded;
	/* The name under which the table was found; else the first name that it was to have. */
	BfCatalogName name;
	bool taken; /* the table was not found, and another table has that name */
} BifangSearch;

/* ---- finding a table in its catalog, and merging it with the local copy (load.c) ---- */

extern BfCatalogName bifang_outside_name(const char *ns, const char *table);
/* True if a catalog that ignores case could treat the table names in `o` and `row` as equal. */
extern bool bifang_outside_names_alike(const BifangOptions *o, const BifangLakeTable *row);
/*
 * Pauses before the table is requested from the catalog again, longer each time, and counts in
 * *n_waits. Returns false if the catalog's answers are never stale, or after about three seconds.
 */
extern bool bifang_outside_wait(const BifangOptions *o, int *n_waits);
/*
 * Prepares a search for a local copy's table. It fetches no metadata if the catalog still has the
 * version that the local copy is based on.
 */
extern BifangSearch
bifang_search_for(const BifangOptions *o, const BifangLakeTable *row, const BfIceMetadata *local);
/*
 * Looks the table up in its catalog, under its name and under the old names of undelivered renames.
 * Returns true if it is found. It waits for a table that the catalog is known to have had.
 */
extern bool bifang_search(BifangSearch *s, BfArena *a);
/* Raises the error for a table that was not found in its outside catalog. */
extern void bifang_search_refuse(const BifangSearch *s) BIFANG_NORETURN;
/* Opens the local copy of `t`, merges the catalog's state `outside` into it, and returns it. */
extern BfIceLocalCopy
bifang_outside_merged(const BifangLakeTable *row, BfArena *a, const BfIceTable *t,
					  const BfIceOutside *outside, BfIceMerge *how);
extern void bifang_outside_merge(const BifangLakeTable *row, BfArena *a, BfIceLocalCopy *local,
								 const BfIceOutside *outside, BfIceMerge *how);
/* Commits the local copy as the table's metadata. That commit needs no delivery. */
extern void bifang_outside_store(const BifangTable *t, BfArena *a, const BfIceLocalCopy *local);
/* Raises the error that the table conflicts with its outside catalog, for the reason `why`. */
extern void bifang_outside_conflict(const BifangLakeTable *row, const char *why) BIFANG_NORETURN;

/*
 * True if the latest snapshot shows the same metadata location as `row`. A standby cannot know. See
 * view.c.
 */
extern bool bifang_outside_is_newest(const BifangOptions *o, const BifangLakeTable *row);

/* Lists the table's ledgers under the latest MVCC snapshot. See own_log.c. */
extern BfIceOwnLog bifang_outside_own_log(int64 table_id);

/*
 * Removes the snapshots of commits that this database has lost from the catalog's branch main, or
 * raises an error that says why they stay. The caller has locked the table for maintenance, and
 * loads it again afterwards. See abandoned.c.
 */
extern void bifang_outside_remove_abandoned(const BifangTable *t, bool has_consent);

/* ---- withdrawing undelivered snapshots that have lost files (withdraw.c) ---- */

/*
 * Has one of the oldest n_max undelivered snapshots lost a file? Then the local copy needs a merge,
 * even if the catalog has no new commits.
 */
extern bool
bifang_outside_has_lost(const BifangLakeTable *row, BfArena *a, const BfIceTable *t, int32 n_max);
/*
 * Makes the changes of withdrawn snapshots, which will never be delivered, pending again. `seen` is
 * their base's sequence number.
 */
extern void bifang_outside_withdraw(const BifangLakeTable *row, BfArena *a, BfIceLocalCopy *local,
									const BfIceMerge *how, int64 seen);

/* ---- conflicts with other engines' commits (conflict.c) ---- */

/*
 * Returns the greatest sequence number of the catalog that a change of a data file has seen; -1 =
 * none.
 */
extern int64 bifang_outside_newest_seen(const List *changes);
/* Raises if branch main has rows that a pending change has deleted in the log. */
extern void bifang_outside_check_log(const BifangLakeTable *row, BfStore *store,
									 const char *metadata_path, const List *changes, Snapshot snap);

/*
 * Writes the deletes of an undelivered snapshot again for its new parent, as BfIceMerge.republish.
 * `table` is a BifangTable with its options and row set. See republish.c.
 */
extern BfStatus
bifang_outside_republish(void *table, BfIceRepublishing *r, BfError *err) BF_MUST_CHECK;

#endif
