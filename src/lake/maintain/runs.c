/*
 * lake/maintain/runs.c: see runs.h.
 */
#include "lake/maintain/runs.h"

#include "base/map.h"
#include "base/minmax.h"

/* Sorting costs about as much as passing over a ledger this many times. */
#define INPUTS_PER_LEDGER_MIN 16
/* Longer runs of one partition are found by the ledger's index. */
#define RUN_ROWS_MAX 256

BfStatus
bf_runs_count(BfArena *a, const BfInputs *inputs, int64_t *out, BfError *err)
{
	int64_t n_runs = 0;
	int64_t rows = 0;
	int64_t *ignored;
	BfMap ledgers;

	*out = 0;
	bf_map_init(&ledgers, a, 0);
	for (const BfInput *input = inputs->all; input < inputs->all + inputs->n; input++)
	{
		BF_TRY(bf_map_put_number(&ledgers, input->file->log.ledger_id, 0, &ignored, err));
		if (inputs->n < INPUTS_PER_LEDGER_MIN * (int64_t) ledgers.n)
			return BF_OK;
		n_runs += input->ranges.n;
		rows += bf_rangeset_count(&input->ranges);
	}
	if (n_runs > 2 * (int64_t) inputs->n && rows < RUN_ROWS_MAX * n_runs)
		*out = n_runs;
	return BF_OK;
}

void
bf_runs_list(const BfInputs *inputs, BfInputRun *runs)
{
	for (int32_t i = 0; i < inputs->n; i++)
		for (int32_t r = 0; r < inputs->all[i].ranges.n; r++)
			*runs++ = (BfInputRun){inputs->all[i].file->log.ledger_id,
								   inputs->all[i].ranges.ranges[r], i};
}

int
bf_runs_compare(const BfInputRun *x, const BfInputRun *y)
{
	if (x->ledger_id != y->ledger_id)
		return x->ledger_id < y->ledger_id ? -1 : 1;
	return (x->entries.first > y->entries.first) - (x->entries.first < y->entries.first);
}

BfRangeSet
bf_runs_entries(const BfInputRun *run, const BfInputRun *end, BfRange *room)
{
	int32_t n = 0;

	for (; run < end; run++)
		if (n > 0 && run->entries.first <= room[n - 1].last + 1)
			room[n - 1].last = BF_MAX(room[n - 1].last, run->entries.last);
		else
			room[n++] = run->entries;
	return (BfRangeSet){n, room};
}

const BfInputRun *
bf_runs_place_rows(const BfInputRun *run, const BfInputRun *end, const BfBatch *batch,
				   BfInputRow *places)
{
	(void) end;
	for (int32_t row = bf_batch_next(batch, 0); row >= 0; row = bf_batch_next(batch, row + 1))
	{
		while (run->entries.last < batch->entry[row])
			run++;
		BF_ASSERT(run < end && run->entries.first <= batch->entry[row]);
		places[row] = (BfInputRow){batch->entry[row], run->input};
	}
	return run;
}

void
bf_input_place_rows(const BfInputs *inputs, const BfInput *input, const BfBatch *batch,
					BfInputRow *places)
{
	BF_ASSERT(input->ledger != NULL ? batch->entry != NULL : batch->first_row >= 0);
	for (int32_t row = 0; row < batch->n_rows; row++)
		places[row] =
			(BfInputRow){input->ledger != NULL ? batch->entry[row] : batch->first_row + row,
						 input - inputs->all};
}
