/*
 * lake/maintain/row_moves.h: where a job has written the rows of its inputs.
 *
 * The job notes runs of consecutive rows in the order in which it writes them. Its new files have
 * those rows one after the other.
 */
#ifndef BF_LAKE_MAINTAIN_ROW_MOVES_H
#define BF_LAKE_MAINTAIN_ROW_MOVES_H

#include "read/filter/rows.h"

/* A run of consecutive rows that a job has copied from one input file or ledger. */
typedef struct BfMovedRun
{
	int64_t first;
	int32_t input;
	int32_t n;
} BfMovedRun;

/*
 * A cursor over a job's output files, advanced by each run of copied rows. It begins with `file`
 * and `position` 0.
 */
typedef struct BfMovedWalk
{
	const int64_t *file_rows; /* borrowed: the number of rows of each new file */
	int32_t file;
	int64_t position; /* position of the next copied row, counted from the start of `file` */
} BfMovedWalk;

/*
 * Maps selected rows of the next run of copied rows to their new positions. Each of its rows that
 * is in by_input[run.input] is added to the set of its new file, under its position there.
 */
extern BfStatus bf_moved_trace(BfMovedWalk *w, BfMovedRun run, const BfRows *by_input,
							   BfRows *by_file, BfError *err) BF_MUST_CHECK;

#endif
