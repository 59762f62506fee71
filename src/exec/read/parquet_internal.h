/*
 * exec/read/parquet_internal.h: what the files of the Parquet reader share.
 *
 * A reader has *inputs*, each resolved once: a column of the file with its mapping, or a constant.
 * The first are the columns of its filter's projection, one by one; those that decide which rows
 * count are early: they are read first. Behind them come columns of the predicate of which only
 * what the file says of them is asked.
 */
#ifndef BF_EXEC_READ_PARQUET_INTERNAL_H
#define BF_EXEC_READ_PARQUET_INTERNAL_H

#include "base/rangeset.h"
#include "exec/read/parquet_reader.h"
#include "exec/read/resolve.h"
#include "parquet/prune.h"
#include "vec/mapping.h"

typedef struct BfiInput
{
	BfiResolved is;
	int32_t scan_column; /* -1: constant, or not read */
} BfiInput;

/* What the file is asked before its rows are. */
typedef struct BfiParquetPred
{
	const BfPred *tree;		/* NULL: nothing is pruned */
	uint32_t prune;			/* of BF_PRUNE_ */
	int32_t n_fields;		/* of the table's schema */
	int32_t *inputs;		/* per field of the table's schema, -1: not in the predicate */
	int32_t ranked;			/* the field by which row groups are in order */
	const BfRangeSet *only; /* the positions that are read; NULL: the tree decides */
} BfiParquetPred;

/* The current row group. */
typedef struct BfiParquetGroup
{
	BfArena *arena; /* its indexes and filters */
	int32_t number;
	bool open;
	bool all_rows;	 /* all rows of the row group may match */
	BfRangeSet rows; /* else these */
	int32_t range;	 /* of them, where the scan is */
	bool in_range;	 /* it has been sent there */
} BfiParquetGroup;

/* A row group, and what is known of the column that the best rows are told by. */
typedef struct BfiRankedGroup
{
	int32_t number;
	bool descending;
	const BfColumnStats *stats;
} BfiRankedGroup;

/* What a reader of a remote file has announced; see parquet_reader.c. */
typedef struct BfiParquetAhead
{
	int32_t next;	/* as rg_next: the first that was not looked at */
	int64_t bytes;	/* announced for the row groups from rg_next on */
	int64_t *sizes; /* of that, by row group; NULL: the file is local */
	bool *whole;	/* by row group: its chunks were announced */
	bool skips;		/* rows are passed over, by the offset index */
} BfiParquetAhead;

typedef struct BfiParquetReader
{
	BfReader base;
	const char *name;
	BfParquetFile *file; /* borrowed */
	BfParquetScan *scan;
	BfParquetCounters *counters; /* never NULL */
	BfParquetCounters no_counters;
	bool by_position; /* columns are found by their place in the file */
	int32_t rg_next;
	int32_t rg_step;
	int32_t rg_end;
	BfiRankedGroup *order; /* by turn, as rg_next counts; NULL: that of the file */
	BfBatch *extremes;	   /* NULL: rows are wanted */
	int64_t *unseen_nulls; /* its own; NULL: not wanted */
	BfiParquetGroup group;
	BfiParquetAhead ahead;
	BfFilter *filter;
	BfiParquetPred pred;
	BfMisses *misses;  /* NULL: no predicate cache */
	int32_t n_columns; /* inputs whose vectors are wanted */
	int32_t n_inputs;
	BfiInput *inputs;
	int32_t n_outputs;
	BfBatch batch;	/* of n_columns vectors, the outputs first */
	uint64_t *rows; /* BF_VALIDITY_WORDS: which of the batch count */
} BfiParquetReader;

/* Inputs and the scan. */
extern BfStatus bfi_parquet_resolve(BfArena *a, BfiParquetReader *r, const BfConstants *constants,
									BfError *err) BF_MUST_CHECK;
/* Puts the row groups in order, before any is read. */
extern BfStatus bfi_parquet_order(BfArena *a, BfiParquetReader *r, const BfRowFilter *filter,
								  BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_parquet_extremes_new(BfArena *a, BfiParquetReader *r, bool null_counts,
										 BfError *err) BF_MUST_CHECK;
/* Makes r->extremes those of the current row group; false: it has to be read. */
extern bool bfi_parquet_extremes(BfiParquetReader *r);

/* Can row group r->group.number have a row that matches? Fills the ranges. Nothing of it has been
 * opened. */
/* Rows of a group that both may have, or either. Too many ranges are no error: then all may. */
extern BfStatus
bfi_parquet_prune_join(BfArena *a, bool both, const BfRangeSet *x, const BfRangeSet *y,
					   int64_t n_rows, BfRangeSet *out, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_parquet_prune(BfiParquetReader *r, bool *may, BfError *err) BF_MUST_CHECK;
/* The same for any row group, by its statistics alone. Nothing is read or counted. */
extern bool bfi_parquet_statistics_allow(BfiParquetReader *r, int32_t number);
/* The same by dictionaries, once the row group has been opened. */
extern BfStatus
bfi_parquet_prune_by_dictionary(BfiParquetReader *r, bool *may, BfError *err) BF_MUST_CHECK;
#endif
