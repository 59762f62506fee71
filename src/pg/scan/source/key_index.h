/*
 * pg/scan/source/key_index.h: finds the rows of a primary key in a lake table.
 *
 *   key --> entries (catalog/key/entries.h) --> ledger, entry --\
 *       \-> each run (catalog/key/runs.h)   --> file, position --+--> is the row still there?
 *
 * The index says where a key has been stored, and knows nothing of deletes. A place counts only if
 * the table's current state has its file, and no delete file, bitmap or pending change takes its
 * row. So DELETE and other engines' deletes and rewrites cannot make the index wrong. They can only
 * leave data files that no run has, and those are listed.
 *
 * A session keeps, for a few tables, which file each run means and the deleted rows that it has
 * loaded. That holds as long as the metadata file, the state and the runs are the same.
 */
#ifndef BIFANG_PG_SCAN_KEY_INDEX_H
#define BIFANG_PG_SCAN_KEY_INDEX_H

#include "postgres.h"

#include "base/map.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/changes/deleted.h"
#include "pg/catalog/key/runs.h"

typedef struct BifangIndexedRun
{
	BifangKeyRun run;
	int32 *in_plan; /* for each of its files; -1: it is gone, or an older run has it too */
	int32 n_live_files;
	int64 n_live_rows;
	bool in_log; /* it is the run of a load that has not moved to main */
} BifangIndexedRun;

/* How far the index covers one state of the table. */
typedef struct BifangKeyCover
{
	bool has_log; /* every row of the log has its entry */
	int32 n_runs;
	BifangIndexedRun *runs;
	int32 n_unindexed;
	int32 *unindexed; /* indexes into the plan: the data files that no run has */
	int64 unindexed_rows;
} BifangKeyCover;

typedef struct BifangKeyIndex
{
	BifangKey key;
	Oid relid;
	const BifangLake *lake;
	Snapshot snap; /* borrowed */
	const BifangKeyCover *cover;
	struct BifangKeyCache *cache;
	const List *followed; /* as BifangFollowed.places (lake/moved_rows/follow.h) */
	/* Between bifang_key_index_begin and bifang_key_index_end. */
	BifangKeyEntries *entries;
	BifangIndexed blocks;
	BifangDeleted *deleted;
	bool writes;
	/* Of a writer: the runs of loads that the snapshot lacks (keys/load.h). */
	List *late_runs; /* BifangKeyRun * */
	int64 loads_seen;
	int64 own_load; /* the ledger whose run is not searched; 0 = none */
	BfMap ends;		/* a writer's cache of where ledgers ended before its statement */
	bool only_log;	/* a walk leaves out the runs of data files */
} BifangKeyIndex;

/* A place at which the key was stored. */
typedef struct BifangKeyPlace
{
	BifangSource source;
	int64 row;
	int32 file;			   /* index into the plan; -1: it is a ledger */
	BifangKeyEntry *entry; /* NULL: it is in a run */
	BifangRowFate fate;
	TransactionId running; /* a transaction that is inserting or deleting the row; else invalid */
} BifangKeyPlace;

/* `lake` is the table's newest state under the snapshot, and `key` is resolved for its schema.
 * Lives in the current context, and holds no relation open. */
extern BifangKeyIndex *
bifang_key_index(const BifangKey *key, Oid relid, const BifangLake *lake, Snapshot snap);
/* With `writes`, searches see what other transactions have done since the snapshot, or are doing.
 */
extern void bifang_key_index_begin(BifangKeyIndex *x, bool writes);
extern void bifang_key_index_end(BifangKeyIndex *x);
/* BifangKeyPlace *, palloc'd. A place may come twice, and its ledger may be BIFANG_KEY_UNPLACED. */
extern List *bifang_key_index_find(BifangKeyIndex *x, const BfPkKey *key);
/* Is that entry of a ledger a row of the table? */
extern bool bifang_key_index_has_entry(const BifangKeyIndex *x, int64 ledger_id, int64 entry);
/* Does a run have the data file? */
extern bool bifang_key_index_covers(const BifangKeyIndex *x, const BfIceDataFile *f);

/* ---- many keys (key_walk.c) ---- */

typedef struct BifangKeyWalk BifangKeyWalk;

/* The index must have begun. The walk finds the rows that its snapshot shows. With `is_late` it
 * finds the places that others have added since, or are adding, whatever has become of them. */
extern BifangKeyWalk *bifang_key_walk_begin(BifangKeyIndex *x, bool is_late);
/* Can a greater key than the last one be found? */
extern bool bifang_key_walk_has_more(const BifangKeyWalk *w);
/* Each key must be greater than the last. The BifangKeyPlace * are valid until the next call. */
extern List *bifang_key_walk_find(BifangKeyWalk *w, const BfPkKey *key);
/* Is the row deleted or lost under the index's snapshot? */
extern bool bifang_key_walk_is_gone(BifangKeyWalk *w, const BifangKeyPlace *p);
extern void bifang_key_walk_end(BifangKeyWalk *w);

extern BifangSource bifang_key_index_source(const BifangKeyIndex *x, int32 file);
/* Has the row moved to another place, or has the lake deleted it? */
extern bool bifang_key_index_has_lost(const BifangKeyIndex *x, const BifangKeyPlace *p);
/* The runs of loads that the snapshot lacks, as BifangKeyRun *. */
extern const List *bifang_key_index_late_runs(BifangKeyIndex *x);

/* Tells writers that a load has inserted its run. */
extern void bifang_key_index_announce_load(void);

#endif
