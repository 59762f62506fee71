/*
 * pg/catalog/key/blocks.h: reads and writes the items of a run (runs.h), as rows of
 * bifang.key_block.
 */
#ifndef BIFANG_PG_CATALOG_KEY_BLOCKS_H
#define BIFANG_PG_CATALOG_KEY_BLOCKS_H

#include "postgres.h"

#include "exec/key_index/block.h"
#include "pg/catalog/key/runs.h"
#include "pg/catalog/rows/rows.h"

/* ---- reading ---- */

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
	void *copy; /* of a block that was toasted; else NULL */
} BifangRunReader;

/* Starts at the first key that is not below `from`, which is borrowed, and may end at any greater
 * one, or with NULL at the first of all. */
extern void bifang_run_begin(BifangRunReader *r, const BifangKeyBlocks *b, const BifangKeyRun *run,
							 const BfPkKey *from, Snapshot snap);
/* False: there are no more. */
extern bool bifang_run_next(BifangRunReader *r);
extern void bifang_run_end(BifangRunReader *r);

/* ---- writing ---- */

typedef struct BifangRunWriter BifangRunWriter;

/* Commands after `cid` will see the run. */
extern BifangRunWriter *bifang_run_create(const BifangKey *key, CommandId cid);
/* In the order of keys. */
extern void bifang_run_add(BifangRunWriter *w, const BfPkItem *item);
/* The next command sees the run. */
extern void bifang_run_finish(BifangRunWriter *w, int64 *files, int32 n_files);

#endif
