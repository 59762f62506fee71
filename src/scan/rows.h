/*
 * scan/rows.h: the metadata columns and the short identifiers of a scan's rows.
 *
 * A row's identifier has a block and an offset, which fit the 48 bits of PostgreSQL's ctid. A file
 * and a position do not fit there. So stretches of rows get block numbers as scans come across
 * them.
 */
#ifndef BF_SCAN_ROWS_H
#define BF_SCAN_ROWS_H

#include "base/map.h"
#include "manifest/work.h"

/* A selection of rows from one batch of a scan task. */
typedef struct BfTaskRows
{
	const BfScanUnit *task;
	const BfBatch *batch;
	/* Index of the row_id vector, which the sequence number's follows; -1: none. */
	int32_t lineage_vector;
	const uint16_t *list; /* the selected rows; NULL: all rows from `first` on */
	int32_t first;
	int32_t n;
} BfTaskRows;

/*
 * Computes the values of a non-text metadata column for the rows. A time has microseconds since
 * `epoch_ms`.
 */
extern void bf_fact_numbers(const BfTaskRows *rows, BfFact fact, int64_t epoch_ms, int64_t *values,
							bool *is_null);

/*
 * Returns how many of the `n` remaining rows of a batch the server converts at once, as a slice.
 * The scan keeps *rows_max between calls; it is 0 at first.
 */
extern int32_t bf_slice_rows(int32_t *rows_max, int32_t n, int32_t n_columns);

#define BF_BLOCK_ROWS 32768

/* The stretch of rows in a file or ledger that one ctid block number stands for. */
typedef struct BfRowBlock
{
	int64_t source; /* a ledger's id, or the hash of a file's path */
	int64_t first_row;
	const char *file; /* the data file's path; NULL for a ledger */
} BfRowBlock;

typedef struct BfRowBlocks
{
	BfMap numbers;
	BfBuffer *blocks; /* array of BfRowBlock, by block number */
	uint32_t last;	  /* the block number that was found last */
} BfRowBlocks;

extern BfStatus bf_row_blocks_init(BfArena *a, BfRowBlocks *b, BfError *err) BF_MUST_CHECK;
/*
 * Finds the block number for a row, and assigns a new number if needed. The path is copied.
 * BF_ERR_CONFLICT: two files have the same hash.
 */
extern BfStatus bf_row_blocks_find(BfRowBlocks *b, int64_t source, const char *file, int64_t row,
								   uint32_t *number, BfError *err) BF_MUST_CHECK;
extern BfRowBlock bf_row_blocks_at(const BfRowBlocks *b, uint32_t number);
/* Returns how many of n rows, from the first on, have views of at most `bytes` together; at
 * least 1. The rows are those in `list`, or without a list all from `first` on. */
extern int32_t bf_scan_views_within(const BfView *views, const uint16_t *list, int32_t first,
									int32_t n, int64_t bytes);

#endif
