/*
 * pg/outside/internal.h: what the files of this folder share.
 */
#ifndef BIFANG_PG_OUTSIDE_INTERNAL_H
#define BIFANG_PG_OUTSIDE_INTERNAL_H

#include "postgres.h"

#include "pg/outside/outside.h"

/* Begins the error of a change that the catalog has answered and not taken. */
#define BIFANG_REFUSAL "the catalog refuses"

/* The search for a local copy's table in its catalog. */
typedef struct BifangSearch
{
	const BifangOptions *options;
	const BifangLakeTable *row;
	const char *uuid;  /* of the table in the catalog; NULL = not seen yet */
	bool expects_none; /* it may have been dropped or renamed from here */

	BifangLoaded loaded;
	BfCatalogName name; /* where it was found; else the first name that it was to have */
	bool taken;			/* it was not found, and another table has that name */
} BifangSearch;

/* load.c */

extern BfCatalogName bifang_outside_name(const char *ns, const char *table);
/* Could a catalog that ignores case take the options' name for the row's? */
extern bool bifang_outside_names_alike(const BifangOptions *o, const BifangLakeTable *row);
/* Pauses before a load is repeated, longer each time, and counts in *n_waits. Returns false if the
 * catalog's answers are never late, or after about three seconds. */
extern bool bifang_outside_wait(const BifangOptions *o, int *n_waits);
/* A search that needs no metadata if the catalog has the local copy's base. */
extern BifangSearch
bifang_search_for(const BifangOptions *o, const BifangLakeTable *row, const BfIceMetadata *local);
/* Looks under the table's name, and under those that undelivered renames take it from. It waits for
 * a table that the catalog is known to have had. */
extern bool bifang_search(BifangSearch *s, BfArena *a);
/* Raises that the search has failed. */
extern void bifang_search_refuse(const BifangSearch *s) BIFANG_NORETURN;
/* Opens the local copy of `t` and merges. */
extern BfIceLocalCopy
bifang_outside_merged(const BifangLakeTable *row, BfArena *a, const BfIceTable *t,
					  const BfIceOutside *outside, BfIceMerge *how);
extern void bifang_outside_merge(const BifangLakeTable *row, BfArena *a, BfIceLocalCopy *local,
								 const BfIceOutside *outside, BfIceMerge *how);
/* Commits the local copy as the table's metadata. That commit needs no delivery. */
extern void bifang_outside_store(const BifangTable *t, BfArena *a, const BfIceLocalCopy *local);
/* Raises the error that stops a table. */
extern void bifang_outside_conflict(const BifangLakeTable *row, const char *why) BIFANG_NORETURN;

/* view.c: does a new snapshot show the same pointer? A standby cannot know. */
extern bool bifang_outside_is_newest(const BifangOptions *o, const BifangLakeTable *row);

/* own_log.c */

extern BfIceOwnLog bifang_outside_own_log(int64 table_id);

/* abandoned.c */

/* Takes abandoned snapshots off the catalog's main, or raises why they stay. The caller has locked
 * the table for maintenance, and loads it again afterwards. */
extern void bifang_outside_take_back(const BifangTable *t, bool has_consent);

/* withdraw.c */

/* Has one of the oldest n_max undelivered snapshots lost a file? Then the local copy needs a merge,
 * even if the catalog has no news. */
extern bool
bifang_outside_has_lost(const BifangLakeTable *row, BfArena *a, const BfIceTable *t, int32 n_max);
/* Makes the changes of withdrawn snapshots pending again. `seen` is their base's sequence number.
 */
extern void bifang_outside_withdraw(const BifangLakeTable *row, BfArena *a, BfIceLocalCopy *local,
									const BfIceMerge *how, int64 seen);

/* conflict.c */

/* The greatest sequence number of the catalog that a change of a data file has seen; -1 = none. */
extern int64 bifang_outside_newest_seen(const List *changes);
/* Raises if main has rows that a pending change has deleted in the log. */
extern void bifang_outside_check_log(const BifangLakeTable *row, BfStore *store,
									 const char *metadata_path, const List *changes, Snapshot snap);

/* republish.c: BfIceMerge.republish, for a BifangTable that has its options and row. */
extern BfStatus
bifang_outside_republish(void *table, BfIceRepublishing *r, BfError *err) BF_MUST_CHECK;

#endif
