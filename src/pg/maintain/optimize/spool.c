/*
 * pg/maintain/optimize/spool.c: rows of many partitions that lie interleaved in the log.
 *
 * Each ledger is read once (lake/maintain/runs.h), and the rows are sorted by the input that they
 * belong to.
 */
#include "pg/maintain/optimize/internal.h"

#include "miscadmin.h"
#include "utils/memutils.h"

#include "lake/maintain/runs.h"
#include "pg/dml/files/sort.h"
#include "pg/maintain/damage.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/settings.h"

static int
compare_runs(const void *a, const void *b)
{
	CHECK_FOR_INTERRUPTS();
	return bf_runs_compare(a, b);
}

/* Sorts in the rows of these runs, which are of one ledger. Returns the errors of reading, and
 * raises all others. */
static BfStatus
spool_ledger(const BifangPass *p, BifangSort *spool, const BfInputRun *run, const BfInputRun *end,
			 BfError *err)
{
	BfArena *arena = bifang_arena(CurrentMemoryContext, "rows", BIFANG_ARENA_MAX_SCAN);
	BfInputRow *places = palloc(sizeof *places * BF_BATCH_ROWS);
	BfInput whole = p->inputs.all[run->input];
	const BfBatch *batch;
	BfReader *reader;

	whole.ranges = bf_runs_entries(
		run, end, palloc_extended(sizeof(BfRange) * (Size) (end - run), MCXT_ALLOC_HUGE));
	BF_TRY(bifang_pass_read(p, &whole, arena, &reader, err));
	for (;;)
	{
		CHECK_FOR_INTERRUPTS();
		BF_TRY(reader->next(reader, &batch, err));
		if (batch == NULL)
			return BF_OK;
		run = bf_runs_place_rows(run, end, batch, places);
		bifang_sort_put(spool, batch, places);
	}
}

BifangSort *
bifang_spool_begin(BifangPass *p)
{
	int64 n_runs = 0;
	BifangSort *spool;
	MemoryContext cxt;
	BfError err = {0};
	BfInputRun *runs;

	if (bifang_optimize_spool && p->inputs.all[0].ledger != NULL)
		BIFANG_CHECK(bf_runs_count(p->arena, &p->inputs, &n_runs, &err), &err);
	if (n_runs == 0)
		return NULL;
	/* The spool shares its memory with the sort by the table's order. */
	if (p->layout.order.n_fields > 0)
		p->layout.sort_bytes /= 2;
	spool = bifang_sort_begin_grouped(p->arena, &p->layout);
	runs = palloc_extended(sizeof *runs * (Size) n_runs, MCXT_ALLOC_HUGE);
	bf_runs_list(&p->inputs, runs);
	qsort(runs, (size_t) n_runs, sizeof *runs, compare_runs);
	cxt = AllocSetContextCreate(CurrentMemoryContext, "bifang input", ALLOCSET_DEFAULT_SIZES);
	for (const BfInputRun *run = runs, *end = runs; run < runs + n_runs; run = end)
	{
		MemoryContext caller = MemoryContextSwitchTo(cxt);
		const BifangLedger *ledger = p->inputs.all[run->input].ledger;
		BfStatus status;

		bf_error_clear(&err);
		while (end < runs + n_runs && end->ledger_id == run->ledger_id)
			end++;
		status = spool_ledger(p, spool, run, end, &err);
		MemoryContextSwitchTo(caller);
		MemoryContextReset(cxt);
		if (status != BF_OK)
			bifang_ledger_report(ERROR, ledger, &err, "cannot be flushed");
	}
	MemoryContextDelete(cxt);
	pfree(runs);
	return spool;
}
