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

/* A run of consecutive ledger entries that belong to one input of a job. */
typedef struct BfInputRun
{
	int64_t ledger_id;
	BfRange entries;
	int32_t input;
} BfInputRun;

/* Returns the number of runs of consecutive entries, if the log inputs are so interleaved that
 * sorting their rows is cheaper than reading each input separately. Otherwise *out is 0. */
extern BfStatus
bf_runs_count(BfArena *a, const BfInputs *inputs, int64_t *out, BfError *err) BF_MUST_CHECK;
/*
 * Lists the runs of consecutive ledger entries, input by input. `runs` has room for the count from
 * bf_runs_count().
 */
extern void bf_runs_list(const BfInputs *inputs, BfInputRun *runs);
/* Compares two runs of ledger entries by ledger id and first entry. */
extern int bf_runs_compare(const BfInputRun *x, const BfInputRun *y);
/*
 * Merges sorted runs of one ledger's entries into a set of entry ranges. `room` holds one range for
 * each run.
 */
extern BfRangeSet bf_runs_entries(const BfInputRun *run, const BfInputRun *end, BfRange *room);
/* Sets the origins (input and row number) of a batch's selected rows, whose entries lie in these
 * sorted runs. Returns the run at which the next batch begins its search. */
extern const BfInputRun *bf_runs_place_rows(const BfInputRun *run, const BfInputRun *end,
											const BfBatch *batch, BfInputRow *places);
/* Sets the origins (input and row number) of all rows of a batch that was read from one of the
 * inputs alone. */
extern void bf_input_place_rows(const BfInputs *inputs, const BfInput *input, const BfBatch *batch,
								BfInputRow *places);

#endif
