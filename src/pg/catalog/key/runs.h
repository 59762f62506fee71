/*
 * pg/catalog/key/runs.h: the part of a primary key's index that is about data files.
 *
 * A run has the keys of all rows of some data files, deleted rows included, sorted and packed into
 * blocks (exec/primary/block.h). Data files never change, so a run never does: it is written once,
 * and later merged into a larger one. bifang.key_run has its files, and bifang.key_block its
 * blocks.
 */
#ifndef BIFANG_PG_CATALOG_KEY_RUNS_H
#define BIFANG_PG_CATALOG_KEY_RUNS_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "exec/primary/block.h"
#include "pg/catalog/key/entries.h"
#include "pg/catalog/rows.h"

typedef struct BifangKeyRun
{
	int64 id; /* never given twice */
	int64 format;
	int64 n_items;
	int32 n_files;
	int64 *files; /* as BifangSource.key, by their numbers in items; NULL: not asked for */
} BifangKeyRun;

/* BifangKeyRun *, oldest first, palloc'd. */
extern List *bifang_key_runs(int64 table_id, Snapshot snap, bool with_files);
/* The caller has the lock of the index, or the table's exclusive lock. */
extern void bifang_key_run_delete(int64 table_id, int64 run_id);
extern void bifang_key_runs_drop(int64 table_id);

/* ---- reading ---- */

/* bifang.key_block and its index. */
typedef struct BifangKeyBlocks
{
	Relation rel;
	Relation index;
} BifangKeyBlocks;

extern BifangKeyBlocks bifang_key_blocks_open(void);
extern void bifang_key_blocks_close(BifangKeyBlocks *b);

/* The items of a run, in order. */
typedef struct BifangRunReader
{
	BfPkItem item; /* the current one */
	int32 n_files;
	Relation rel;
	BifangRows rows;
	BfCursor block;
	BifangKeyDatum from;
	void *copy; /* of a block that was toasted; else NULL */
} BifangRunReader;

/* Starts at the first block that can have `from`, or with NULL at the first of all. */
extern void bifang_run_begin(BifangRunReader *r, const BifangKeyBlocks *b, const BifangKeyRun *run,
							 const BfPkKey *from, Snapshot snap);
/* False: there are no more. */
extern bool bifang_run_next(BifangRunReader *r);
extern void bifang_run_end(BifangRunReader *r);

/* ---- writing ---- */

typedef struct BifangRunWriter BifangRunWriter;

extern BifangRunWriter *bifang_run_create(const BifangKey *key);
/* In the order of keys. */
extern void bifang_run_add(BifangRunWriter *w, const BfPkItem *item);
/* The next command sees the run. */
extern void bifang_run_finish(BifangRunWriter *w, const int64 *files, int32 n_files);

#endif
