/*
 * read/readers/ledger_columns.h: the column cache, which has a ledger's rows as columns.
 *
 *   entries   0 .......... 16384 .......... 32768 ......... committed ..... end
 *             | block 0    | block 1        | read from the log alone
 *
 * Each column of each block is one packed column (vec/column_block.h) in the page cache
 * (io/page_cache.h), which all sessions share. A reader that decodes a whole block puts its
 * columns there. Later readers take only the columns that they need, and skip a block whose bounds
 * rule out a match. A block keeps its columns when its ledger is offloaded.
 *
 * A column is known by its field id and type in the ledger, so a change of the table leaves it
 * valid. The log is read for a block that lacks a column, and for columns that are nested or very
 * large.
 */
#ifndef BF_READ_READERS_LEDGER_COLUMNS_H
#define BF_READ_READERS_LEDGER_COLUMNS_H

#include "base/rangeset.h"
#include "io/page_cache.h"
#include "vec/pred.h"

typedef struct BfColumnCache
{
	BfPageAccess pages;
	uint64_t identity[2]; /* of the ledger */
	int64_t committed;	  /* entries below this never change */
} BfColumnCache;

typedef enum BfBlockState
{
	BF_BLOCK_MISSING, /* the log must be read */
	BF_BLOCK_FILLING, /* likewise, and all of its rows are to be added */
	BF_BLOCK_CACHED,
	BF_BLOCK_PRUNED /* no row of it matches */
} BfBlockState;

typedef struct BfBlockTest
{
	const BfPred *pred; /* NULL: all rows match */
	/* Returns the column that has the values of a field of the predicate, or -1. */
	int32_t (*column_of)(const void *arg, int32_t field);
	const void *arg;
} BfBlockTest;

/* One reader's way through the blocks. */
typedef struct BfColumnBlocks BfColumnBlocks;

/*
 * For a reader whose batches are like `batch`, whose columns have these field ids. With
 * `times`, it also wants the time of each entry. *out is NULL if the columns cannot be cached.
 */
extern BfStatus bf_column_blocks_new(BfArena *a, const BfColumnCache *columns, const BfBatch *batch,
									 const int32_t *ids, bool times, BfColumnBlocks **out,
									 BfError *err) BF_MUST_CHECK;
/*
 * Makes the block of entry `first` the current one. *n is the number of the wanted entries from
 * `first` on to which *state applies. It is 0 behind the last block.
 */
extern BfStatus bf_column_blocks_enter(BfColumnBlocks *b, const BfRangeSet *wanted, int64_t first,
									   const BfBlockTest *test, BfBlockState *state, int64_t *n,
									   BfError *err) BF_MUST_CHECK;
/* Gives the batch n entries of a cached block. They are valid until the next call. */
extern void
bf_column_blocks_read(BfColumnBlocks *b, int64_t first, int32_t n, BfBatch *batch, int64_t *times);
/* Takes the next decoded rows of a block that is being filled. After the last row the block is
 * cached. It is missing if it proves too large. */
extern BfStatus bf_column_blocks_add(BfColumnBlocks *b, const BfBatch *batch, const int64_t *times,
									 BfBlockState *state, BfError *err) BF_MUST_CHECK;

/*
 * Sets *out to false if the cache's bounds show that no entry in the range matches the predicate,
 * whose fields are those of `schema`.
 */
extern BfStatus bf_column_cache_may_match(BfArena *a, const BfColumnCache *c, BfRange entries,
										  const BfSchema *schema, const BfPred *pred, bool *out,
										  BfError *err) BF_MUST_CHECK;

#endif
