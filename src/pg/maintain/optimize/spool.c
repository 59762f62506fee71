/*
 * pg/maintain/optimize/spool.c: rows of many partitions that lie interleaved in the log.
 *
 * An INSERT into a thousand partitions leaves each of them a few rows in every stretch of the
 * ledger. Reading partition by partition would pass over the whole ledger once for each. Instead
 * each ledger is read once, and the rows are sorted by the input that they belong to.
 */
#include "pg/maintain/optimize/internal.h"

#include "miscadmin.h"
#include "utils/memutils.h"

#include "pg/maintain/damage.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/settings.h"

/* Sorting costs about as much as passing over a ledger this many times. */
#define INPUTS_PER_LEDGER_MIN 16
/* Longer runs of one partition are found by the ledger's index. */
#define RUN_ROWS_MAX 256

/* Consecutive entries of one input. */
typedef struct Run
{
	const BifangLedger *ledger;
	BfRange entries;
	int32 input;
} Run;

static int
compare_runs(const void *a, const void *b)
{
	const Run *x = a;
	const Run *y = b;

	CHECK_FOR_INTERRUPTS();
	if (x->ledger->id != y->ledger->id)
		return x->ledger->id < y->ledger->id ? -1 : 1;
	return (x->entries.first > y->entries.first) - (x->entries.first < y->entries.first);
}

static bool
is_interleaved(const BfInputs *inputs, int64 *n_runs)
{
	List *ledgers = NIL;
	int64 rows = 0;

	for (int i = 0; i < inputs->n; i++)
	{
		ledgers = list_append_unique_ptr(ledgers, unconstify(void *, inputs->all[i].ledger));
		if (inputs->n < INPUTS_PER_LEDGER_MIN * list_length(ledgers))
			return false;
		*n_runs += inputs->all[i].ranges.n;
		rows += bf_rangeset_count(&inputs->all[i].ranges);
	}
	return *n_runs > 2 * (int64) inputs->n && rows < RUN_ROWS_MAX * *n_runs;
}

static Run *
sorted_runs(const BfInputs *inputs, int64 n_runs)
{
	Run *runs = palloc_extended(sizeof *runs * (Size) n_runs, MCXT_ALLOC_HUGE);
	Run *to = runs;

	for (int i = 0; i < inputs->n; i++)
		for (int32 r = 0; r < inputs->all[i].ranges.n; r++)
			*to++ = (Run){inputs->all[i].ledger, inputs->all[i].ranges.ranges[r], i};
	qsort(runs, (size_t) n_runs, sizeof *runs, compare_runs);
	return runs;
}

static BfRangeSet
entries_of(const Run *run, const Run *end)
{
	BfRange *ranges = palloc_extended(sizeof *ranges * (Size) (end - run), MCXT_ALLOC_HUGE);
	int32 n = 0;

	for (; run < end; run++)
		if (n > 0 && run->entries.first <= ranges[n - 1].last + 1)
			ranges[n - 1].last = Max(ranges[n - 1].last, run->entries.last);
		else
			ranges[n++] = run->entries;
	return (BfRangeSet){n, ranges};
}

/* Sorts in the rows of these runs, which are of one ledger. Returns the errors of reading, and
 * raises all others. */
static BfStatus
spool_ledger(const BifangPass *p, BifangSort *spool, const Run *run, const Run *end, BfError *err)
{
	BfArena *arena = bifang_arena(CurrentMemoryContext, "rows", BIFANG_ARENA_MAX_SCAN);
	BifangInputRow *places = palloc(sizeof *places * BF_BATCH_ROWS);
	BfInput whole = p->inputs.all[run->input];
	const BfBatch *batch;
	BfReader *reader;

	whole.ranges = entries_of(run, end);
	BF_TRY(bifang_pass_read(p, &whole, arena, &reader, err));
	for (;;)
	{
		CHECK_FOR_INTERRUPTS();
		BF_TRY(reader->next(reader, &batch, err));
		if (batch == NULL)
			return BF_OK;
		for (int32 row = bf_batch_next(batch, 0); row >= 0; row = bf_batch_next(batch, row + 1))
		{
			while (run->entries.last < batch->entry[row])
				run++;
			Assert(run < end && run->entries.first <= batch->entry[row]);
			places[row] = (BifangInputRow){batch->entry[row], run->input};
		}
		bifang_sort_put(spool, batch, places);
	}
}

BifangSort *
bifang_spool_begin(BifangPass *p)
{
	int64 n_runs = 0;
	BifangSort *spool;
	MemoryContext cxt;
	Run *runs;

	if (!bifang_optimize_spool || p->inputs.all[0].ledger == NULL ||
		!is_interleaved(&p->inputs, &n_runs))
		return NULL;
	/* The spool shares its memory with the sort by the table's order. */
	if (p->layout.order.n_fields > 0)
		p->layout.sort_bytes /= 2;
	spool = bifang_sort_begin_grouped(p->arena, &p->layout);
	runs = sorted_runs(&p->inputs, n_runs);
	cxt = AllocSetContextCreate(CurrentMemoryContext, "bifang input", ALLOCSET_DEFAULT_SIZES);
	for (const Run *run = runs, *end = runs; run < runs + n_runs; run = end)
	{
		MemoryContext caller = MemoryContextSwitchTo(cxt);
		BfError err = {0};
		BfStatus status;

		while (end < runs + n_runs && end->ledger == run->ledger)
			end++;
		status = spool_ledger(p, spool, run, end, &err);
		MemoryContextSwitchTo(caller);
		MemoryContextReset(cxt);
		if (status == BF_OK)
			continue;
		if (!bifang_ledger_is_damaged(run->ledger, &err))
			bifang_report(&err);
		bifang_ledger_passed_over(run->ledger, &err, "is not optimized");
		p->damaged = lappend(p->damaged, unconstify(BifangLedger *, run->ledger));
	}
	MemoryContextDelete(cxt);
	pfree(runs);
	return spool;
}
