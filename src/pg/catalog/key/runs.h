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

typedef struct BifangKeyRun
{
	int64 id; /* never given twice */
	int64 format;
	int64 n_items;
	int32 n_files;
	int64 *files; /* as BifangSource.key, by their numbers in items */
	/* The last keys of some blocks, ascending. A search ends at the next one, because a B-tree scan
	 * without an end tests every following item of its page. */
	int32 n_fences;
	BfPkKey *fences;
	TransactionId running; /* under a dirty snapshot: another transaction that is making it */
} BifangKeyRun;

/* The run of a direct load has its ledger as its only file, and entries as positions. */
static inline bool
bifang_run_is_of_load(const BifangKeyRun *run)
{
	return run->n_files == 1 && run->files[0] > 0;
}

/* The table's runs, as BifangKeyRun *, oldest first. Files and fences are read only if `whole`. */
extern List *bifang_key_runs(int64 table_id, Snapshot snap, bool whole);
/* Inserts the run's row. Commands after `cid` see it, and so does the next command. */
extern void bifang_key_run_insert(int64 table_id, const BifangKeyRun *run, CommandId cid);
/* Deletes a run and its blocks. The caller has the index's lock, or the table's exclusive lock. */
extern void bifang_key_run_delete(int64 table_id, int64 run_id);
extern void bifang_key_runs_drop(int64 table_id);

/* bifang.key_block and its index. */
extern BifangIndexed bifang_key_blocks_open(void);

/* ---- reading the items of a run ---- */

/* The items of a run, in order. */
typedef struct BifangRunReader
{
	BfPkItem item; /* the current one */
	int32 n_files;
	Relation rel;
	BifangRows rows;
	BfCursor block;
	const BfPkKey *wanted; /* the first item is not below it; NULL once that is read */
	BifangKeyDatum from;
	BifangKeyDatum fence;
	const BfPkKey *end; /* the fence; NULL if it reads to the run's end */
	BfPkKey last;		/* of the block */
	void *copy;			/* of a block that was toasted; else NULL */
} BifangRunReader;

/* Starts at the first key that is not below `from`, which is borrowed. The reader may then end at
 * any greater key. With `from` NULL, it reads the whole run. */
extern void bifang_run_begin(BifangRunReader *r, const BifangIndexed *b, const BifangKeyRun *run,
							 const BfPkKey *from, Snapshot snap);
/* Steps to the next item. Returns false at the end. */
extern bool bifang_run_next(BifangRunReader *r);
/* Steps to the first item whose key is not below `key`, which must not be below the last wanted
 * one. A zeroed reader begins. Returns false if the run has no such item. */
extern bool bifang_run_seek(BifangRunReader *r, const BifangIndexed *b, const BifangKeyRun *run,
							const BfPkKey *key, Snapshot snap);
extern void bifang_run_end(BifangRunReader *r);

/* ---- writing ---- */

typedef struct BifangRunWriter BifangRunWriter;

/* Commands after `cid` will see the run. */
extern BifangRunWriter *bifang_run_create(const BifangKey *key, CommandId cid);
/* Items must be added in the order of their keys. */
extern void bifang_run_add(BifangRunWriter *w, const BfPkItem *item);
/* The next command sees the run. */
extern void bifang_run_finish(BifangRunWriter *w, int64 *files, int32 n_files);

#endif
