/*
 * pg/catalog/key/runs.h: the part of a primary key's index that is about data files.
 *
 * A run has the keys of all rows of some data files, deleted rows included, sorted and packed into
 * blocks (read/key_index/block.h). Data files never change, so a run never does: it is written
 * once, and later merged into a larger one. bifang.key_run has its files, and bifang.key_block its
 * blocks.
 */
#ifndef BIFANG_PG_CATALOG_KEY_RUNS_H
#define BIFANG_PG_CATALOG_KEY_RUNS_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "read/key_index/block.h"
#include "pg/catalog/key/entries.h"
#include "pg/catalog/rows/rows.h"

/* A sorted run of the primary key index: the keys of some data files. */
typedef struct BifangKeyRun
{
	int64 id; /* the run's id, which is never reused */
	int64 format;
	int64 n_items;
	int32 n_files;
	int64 *files; /* the indexed files as BifangSource.key; items refer to them by position */
	/*
	 * Fence keys: the last keys of some blocks, ascending. A search ends at the next one, because a
	 * B-tree scan without an end tests every following item of its page.
	 */
	int32 n_fences;
	BfPkKey *fences;
	/* another transaction that is still writing the run; set under a dirty snapshot */
	TransactionId running;
} BifangKeyRun;

/*
 * True if the index run covers a direct load, a bulk insert straight into Parquet. Its only file is
 * then the load's ledger, and its row positions are ledger entries.
 */
static inline bool
bifang_run_is_of_load(const BifangKeyRun *run)
{
	return run->n_files == 1 && run->files[0] > 0;
}

/*
 * Returns the sorted runs of the table's key index (BifangKeyRun *), oldest first. Their files and
 * fence keys are read only with `whole`.
 */
extern List *bifang_key_runs(int64 table_id, Snapshot snap, bool whole);
/* Inserts a row of bifang.key_run. Commands after `cid` see it, and so does the next command. */
extern void bifang_key_run_insert(int64 table_id, const BifangKeyRun *run, CommandId cid);
/*
 * Deletes a sorted run of the key index and its blocks. The caller has the index's lock, or the
 * table's exclusive lock.
 */
extern void bifang_key_run_delete(int64 table_id, int64 run_id);
extern void bifang_key_runs_drop(int64 table_id);

/* Opens bifang.key_block and its index. */
extern BifangIndexed bifang_key_blocks_open(void);

/* ---- reading the items of a run ---- */

/* An iterator over the items of one sorted run of the key index. */
typedef struct BifangRunReader
{
	BfPkCursor block; /* has the current item */
	int32 n_files;
	Relation rel;
	BifangRows rows;
	const BfPkKey *wanted; /* the key to seek to; NULL once an item was read */
	BifangKeyDatum from;
	BifangKeyDatum fence;
	const BfPkKey *end; /* the fence key at which the scan stops; NULL: the run's end */
	BfPkKey last;		/* the last key of the current block */
	void *copy;			/* the detoasted copy of the current block, or NULL */
} BifangRunReader;

/*
 * Starts to read a sorted run of the key index at the first key that is not below `from`, which is
 * borrowed. The reader may then end at any greater key. With `from` NULL, it reads the whole run.
 */
extern void bifang_run_begin(BifangRunReader *r, const BifangIndexed *b, const BifangKeyRun *run,
							 const BfPkKey *from, Snapshot snap);
/* Steps to the next item. Returns false at the end. */
extern bool bifang_run_next(BifangRunReader *r);
/*
 * Advances to the first item whose key is not below `key`, and returns false if there is none. Keys
 * must be sought in ascending order. A zeroed reader is started first.
 */
extern bool bifang_run_seek(BifangRunReader *r, const BifangIndexed *b, const BifangKeyRun *run,
							const BfPkKey *key, Snapshot snap);
extern void bifang_run_end(BifangRunReader *r);

/* ---- writing ---- */

typedef struct BifangRunWriter BifangRunWriter;

/* Starts to write a sorted run of the key index. Commands after `cid` will see it. */
extern BifangRunWriter *bifang_run_create(const BifangKey *key, CommandId cid);
/* Appends an item to the key index's sorted run. Items must be added in the order of their keys. */
extern void bifang_run_add(BifangRunWriter *w, const BfPkItem *item);
/*
 * Appends the items that follow the reader's current one evenly, as far as their keys are below
 * `key`, which may be NULL. The current one must have been appended last, with any file.
 */
extern void bifang_run_add_following(BifangRunWriter *w, BifangRunReader *r, const BfPkKey *key);
/*
 * Stores the key index's sorted run with its list of files, and frees the writer. The next command
 * sees the run.
 */
extern void bifang_run_finish(BifangRunWriter *w, int64 *files, int32 n_files);

#endif
