/*
 * pg/scan/source/key_index.h: finds the rows of a primary key in a lake table.
 *
 *   key --> entries (catalog/key/entries.h) --> ledger, entry --\
 *       \-> each run (catalog/key/runs.h)   --> file, position --+--> is the row still there?
 *
 * The index says where a key has been stored, and knows nothing of deletes. A place counts only if
 * the table's current state has its file, and no delete file, bitmap or pending change deletes its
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
	/*
	 * For each data file of this sorted run of keys, its index in the scan plan; -1: the file is
	 * gone, or an older run has it too.
	 */
	int32 *in_plan;
	int32 n_live_files;
	int64 n_live_rows;
	bool in_log; /* the keys are of a direct load that has not moved to branch main */
} BifangIndexedRun;

/* How far the index covers one state of the table. */
typedef struct BifangKeyCover
{
	bool has_log; /* every row of the log has an index entry */
	int32 n_runs;
	BifangIndexedRun *runs;
	int32 n_unindexed;
	int32 *unindexed; /* indexes into the plan: the data files that the key index lacks */
	int64 unindexed_rows;
} BifangKeyCover;

typedef struct BifangKeyIndex
{
	BifangKey key;
	Oid relid;
	const BifangLake *lake;
	Snapshot snap; /* the snapshot that searches use; borrowed */
	const BifangKeyCover *cover;
	struct BifangKeyCache *cache;
	/* New positions of deleted rows that another engine has moved (BifangFollowed.places). */
	const List *followed;
	/* These members are valid between bifang_key_index_begin and bifang_key_index_end. */
	BifangKeyEntries *entries;
	BifangIndexed blocks;
	BifangDeleted *deleted;
	bool writes;
	/*
	 * For a writer: the sorted key runs of direct loads that its snapshot does not show
	 * (keys/load.h).
	 */
	List *late_runs; /* BifangKeyRun * */
	int64 loads_seen;
	int64 own_load; /* ledger of the direct load whose keys are not searched; 0 = none */
	BfMap ends;		/* a writer's cache of where ledgers ended before its statement */
	bool only_log;	/* a search for many keys skips the keys of data files */
} BifangKeyIndex;

/* The position of a row that has, or had, a given primary key. */
typedef struct BifangKeyPlace
{
	BifangSource source;
	int64 row;
	int32 file;			   /* the data file's index in the plan; -1: the row is in a ledger */
	BifangKeyEntry *entry; /* the key's index entry; NULL: it was found in a sorted run */
	BifangRowFate fate;
	TransactionId running; /* a transaction that is inserting or deleting the row; else invalid */
} BifangKeyPlace;

/*
 * Returns the primary key index of a table. `lake` is the table's newest state under the snapshot,
 * and `key` is resolved for its schema. The result lives in the current context, and holds no
 * relation open.
 */
extern BifangKeyIndex *
bifang_key_index(const BifangKey *key, Oid relid, const BifangLake *lake, Snapshot snap);
/*
 * Opens the index's relations for searching. With `writes`, searches see what other transactions
 * have done since the snapshot, or are doing.
 */
extern void bifang_key_index_begin(BifangKeyIndex *x, bool writes);
extern void bifang_key_index_end(BifangKeyIndex *x);
/*
 * Returns the row positions at which the key was stored, as palloc'd BifangKeyPlace *. A position
 * may come twice, and its ledger may be BIFANG_KEY_UNPLACED.
 */
extern List *bifang_key_index_find(BifangKeyIndex *x, const BfPkKey *key);
/*
 * For a writer: returns keys of the group (read/key_index/group.h), from `key` on, that were never
 * stored and that no transaction is storing. It may leave some out.
 */
extern uint64 bifang_key_index_unused(BifangKeyIndex *x, const BfPkKey *key);
/* True if the ledger's entry is a live row of the table. */
extern bool bifang_key_index_has_entry(const BifangKeyIndex *x, int64 ledger_id, int64 entry);
/* True if the primary key index has the keys of the data file. */
extern bool bifang_key_index_covers(const BifangKeyIndex *x, const BfIceDataFile *f);

/* ---- many keys (key_walk.c) ---- */

typedef struct BifangKeyWalk BifangKeyWalk;

/*
 * Begins a search for many keys in ascending order, after bifang_key_index_begin. The walk finds
 * the rows that its snapshot shows. With `is_late` it finds the rows that other transactions have
 * added since, or are adding, whatever has become of them.
 */
extern BifangKeyWalk *bifang_key_walk_begin(BifangKeyIndex *x, bool is_late);
/* True if the index may have a key greater than the last key searched. */
extern bool bifang_key_walk_has_more(const BifangKeyWalk *w);
/*
 * Returns the row positions of a key. Each key must be greater than the last. The BifangKeyPlace *
 * are valid until the next call.
 */
extern List *bifang_key_walk_find(BifangKeyWalk *w, const BfPkKey *key);
/* Is the row deleted or lost under the index's snapshot? */
extern bool bifang_key_walk_is_gone(BifangKeyWalk *w, const BifangKeyPlace *p);
extern void bifang_key_walk_end(BifangKeyWalk *w);

extern BifangSource bifang_key_index_source(const BifangKeyIndex *x, int32 file);
/* True if an indexed position is stale: the row has moved to Parquet, or is deleted in the lake. */
extern bool bifang_key_index_has_lost(const BifangKeyIndex *x, const BifangKeyPlace *p);
/*
 * Returns the sorted key runs of direct loads that the snapshot does not show, as BifangKeyRun *.
 */
extern const List *bifang_key_index_late_runs(BifangKeyIndex *x);

/* Notifies concurrent writers that a direct load has added its keys to a key index. */
extern void bifang_key_index_notify_load(void);

#endif
