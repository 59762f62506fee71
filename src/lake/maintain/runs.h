/*
 * lake/maintain/runs.h: the entries of inputs in the order of their ledgers.
 *
 * An INSERT into a thousand partitions leaves each of them a few rows in every stretch of the
 * ledger. Reading partition by partition would pass over the whole ledger once for each.
 */
#ifndef BF_LAKE_MAINTAIN_RUNS_H
#define BF_LAKE_MAINTAIN_RUNS_H

#include "lake/maintain/inputs.h"
#include "lake/write/input_rows.h"

/* Consecutive entries of one input. */
typedef struct BfInputRun
{
	int64_t ledger_id;
	BfRange entries;
	int32_t input;
} BfInputRun;

/* The number of runs if the inputs, which are of the log, lie so interleaved that sorting their
 * rows is cheaper than reading each by itself; else 0. */
extern BfStatus
bf_runs_count(BfArena *a, const BfInputs *inputs, int64_t *out, BfError *err) BF_MUST_CHECK;
/* Fills room for that number, input by input. */
extern void bf_runs_list(const BfInputs *inputs, BfInputRun *runs);
/* By ledger and entry. */
extern int bf_runs_compare(const BfInputRun *x, const BfInputRun *y);
/* The entries of sorted runs of one ledger, in room for as many ranges. */
extern BfRangeSet bf_runs_entries(const BfInputRun *run, const BfInputRun *end, BfRange *room);
/* Sets the places of a batch's selected rows, whose entries lie in these sorted runs. Returns the
 * run at which the next batch begins its search. */
extern const BfInputRun *bf_runs_place_rows(const BfInputRun *run, const BfInputRun *end,
											const BfBatch *batch, BfInputRow *places);
/* Sets the places of all rows of a batch that was read from one of the inputs alone. */
extern void bf_input_place_rows(const BfInputs *inputs, const BfInput *input, const BfBatch *batch,
								BfInputRow *places);

#endif
