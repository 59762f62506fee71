/*
 * pg/scan/read/supply.c: a scan as a source of the engine; see vectors.h.
 */
#include "pg/scan/read/vectors.h"

#include "utils/fmgroids.h"
#include "utils/memutils.h"

#include "engine/compute/numeric.h"
#include "pg/scan/read/internal.h"
#include "pg/server/error.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"

#define SPLITS_PER_WORKER 4
/* A table of less than this part of bifang.thread_rows_min is not cut. */
#define SMALL_TABLE_PART 4
/* A slice of a row group has at least this part of bifang.thread_rows_min. */
#define SLICE_PART 12
/* If chunks wait in queues, a split has about so many rows. */
#define ORDERED_SPLIT_ROWS 100000
#define PRINTED_SPLIT_ROWS 40000
#define ORDERED_SPLITS_MAX 4096

typedef struct Supply
{
	BfScanSupply core; /* first: it stands for the whole */
	BifangScan *scan;
	BifangSupplySpec spec;
	const BifangField **fields; /* by lane; NULL but for a field's first */
	BifangColumn **columns;		/* likewise */
	BfFeedRule *rules;
	MemoryContext batch_cxt;
	bool had_keys; /* a join has restricted its last run */
	/* The members of one run. */
	const BfRuntimeFilter *bound; /* of a top-N sort; may be NULL */
	const BifangForm *bound_form;
	bool wants_ties;
	bool wants_nulls;
	BifangSplits *splits; /* NULL before the first task */
	bool has_threads;
} Supply;

/* Starting ------------------------------------------------------------------------------------ */

static bool
reads_chosen_tasks(const Supply *s)
{
	return s->spec.choice != NULL && s->spec.choice->applies(s->spec.choice);
}

static void
take_bound(Supply *s, const BfLaneFilter *f)
{
	const AttrNumber attnum = s->columns[f->lane]->attnum;
	const BifangTopN *top = &s->spec.top;
	const bool planned = top->attnum == attnum;
	const bool by_footers = planned && bifang_footer_answers && top->of_all;

	s->bound = f->filter;
	s->bound_form = &s->fields[f->lane]->form;
	s->wants_ties = !planned || top->wants_ties;
	s->wants_nulls = !planned || top->wants_nulls;
	s->scan->pred.bound =
		(BifangScanBound){attnum, f->filter->descending, by_footers ? top->limit : 0};
	s->scan->use.extremes = s->scan->pred.bound.n_best == 1 && !s->wants_ties && !s->wants_nulls &&
							s->scan->cols.n == 1;
}

static void
take_keys(Supply *s, const BfLaneFilter *f)
{
	BifangScanKeys *keys = palloc(sizeof *keys);

	*keys = (BifangScanKeys){
		s->columns[f->lane]->attnum, s->fields[f->lane]->form, f->filter->low,	f->filter->high,
		f->filter->values,			 f->filter->n_values,	   f->filter->gaps, f->filter->n_gaps};
	s->scan->pred.keys = lappend(s->scan->pred.keys, keys);
}

/* The seed comes from random(), so that setseed() repeats it. */
static int64
new_seed(void)
{
	return bf_float_rank(DatumGetFloat8(OidFunctionCall0(BIFANG_F_RANDOM)));
}

static void
plan_run(Supply *s, const BfLaneFilter *filters, int32 n_filters)
{
	MemoryContext old = MemoryContextSwitchTo(s->scan->cxt);
	BifangScan *scan = s->scan;
	const bool goes_on = reads_chosen_tasks(s);

	if (s->spec.choice != NULL)
		s->spec.choice->scan = scan;
	if (!goes_on)
		bifang_scan_restart(scan);
	for (const BfLaneFilter *f = filters; f < filters + n_filters; f++)
	{
		if (s->fields[f->lane] == NULL || s->fields[f->lane]->form.kind != BF_LANE_INT)
			continue;
		if (!f->filter->narrows)
			take_keys(s, f);
		else if (s->bound == NULL)
			take_bound(s, f);
	}
	scan->planned &= goes_on || (scan->pred.keys == NIL && !s->had_keys);
	s->had_keys = scan->pred.keys != NIL || (goes_on && s->had_keys);
	(void) bifang_scan_work(scan, s->spec.estate->es_snapshot);
	for (int32 i = 0; i < s->spec.n_lanes; i++)
		if (s->columns[i] != NULL)
			bifang_lane_rules(s->columns[i], s->fields[i], &s->rules[i]);
		else if (s->fields[i] != NULL)
			s->rules[i] = (BfFeedRule){.kind = BF_LANE_FLOAT, .draws = true, .plus = new_seed()};
	MemoryContextSwitchTo(old);
}

static BfStatus
start(BfScanSupply *core, const BfLaneFilter *filters, int32_t n_filters, const BfFeedRule **rules,
	  BfError *err)
{
	*rules = ((Supply *) core)->rules;
	return BIFANG_GUARD(plan_run((Supply *) core, filters, n_filters), err);
}

static void
stop(BfScanSupply *core)
{
	Supply *s = (Supply *) core;

	if (s->spec.group->failed)
		return;
	if (s->spec.choice != NULL)
		s->spec.choice->scan = NULL;
	if (s->splits != NULL)
		bifang_splits_free(s->splits);
	s->splits = NULL;
	s->bound = NULL;
	s->scan->pred.bound = (BifangScanBound){0};
	list_free_deep(s->scan->pred.keys);
	s->scan->pred.keys = NIL;
	bifang_scan_stop(s->scan);
}

/* Splits -------------------------------------------------------------------------------------- */

/* Small tables, such as partitions, get threads if the query reads enough. With a bound, each
 * worker has a share of every file's best row groups. */
static void
cut_splits(Supply *s, BfTaskHints demand)
{
	const int n_workers = s->spec.engine->n_workers;
	const double rows = bifang_scan_thread_rows(s->scan);
	const bool is_printed = demand.ordered && s->spec.group->is_printed;
	const double split_rows = is_printed ? PRINTED_SPLIT_ROWS : ORDERED_SPLIT_ROWS;
	const double slice_rows = is_printed ? Min(rows / n_workers, split_rows) : rows / n_workers;
	const int32 n = s->bound != NULL ? n_workers
					: demand.ordered ? (int32) Min(rows / split_rows + 1, ORDERED_SPLITS_MAX)
									 : n_workers * SPLITS_PER_WORKER;
	const bool is_small = rows * SMALL_TABLE_PART < bifang_thread_rows_min;

	s->spec.group->rows += rows;
	s->has_threads = n_workers > 1 && rows > 0 &&
					 Max(s->spec.group->rows, is_small ? 0 : s->spec.group->rows_expected) >=
						 bifang_thread_rows_min;
	s->scan->use.tapers = !demand.ordered;
	s->scan->use.slice_rows =
		s->has_threads ? (int64) Max(slice_rows, Max(bifang_thread_rows_min / SLICE_PART, 1)) : 0;
	s->splits = bifang_splits_new(s->scan, s->has_threads && !is_small ? n : 0);
}

static void
open_split(Supply *s, BfTaskHints demand, BfTask *task)
{
	BifangSplit *split;

	if (s->splits == NULL)
	{
		const BfScanList all = s->scan->work->list;

		if (reads_chosen_tasks(s))
			s->scan->work->list = s->spec.choice->tasks(s->spec.choice);
		cut_splits(s, demand);
		s->scan->work->list = all;
	}
	/* The readers of some source types share state, so only one of them may be open. */
	task->later =
		!s->has_threads && s->splits->open != NIL && s->splits->n_opened < s->splits->list.n_units;
	split = task->later ? NULL : bifang_splits_open(s->splits, s->has_threads ? 0 : PG_INT64_MAX);
	if (split == NULL)
		return;
	bifang_splits_enter(s->splits, split);
	bifang_splits_make_task(split, task);
	/* The first split of a table that is worth threads starts them. */
	task->rows = s->has_threads ? Max(split->open.unit->rows, bifang_thread_rows_min) : 0;
}

static BfStatus
open_task(BfScanSupply *core, BfTaskHints demand, BfTask *task, BfError *err)
{
	return BIFANG_GUARD(open_split((Supply *) core, demand, task), err);
}

static void
close_task(BfScanSupply *core, BfScanSplit *split)
{
	if (!((Supply *) core)->spec.group->failed)
		bifang_splits_close(((Supply *) core)->splits, (BifangSplit *) split);
}

static void
narrow(const BfScanSupply *core, BfScanSplit *split)
{
	const Supply *s = (const Supply *) core;
	BfRowBound *own = ((BifangSplit *) split)->open.bound;
	BfValue value;
	int64 worst;

	if (own == NULL)
		return;
	worst = own->descending ? s->bound->low : s->bound->high;
	if (bf_numeric_overflows(worst) ||
		!bifang_lane_value(s->bound_form, worst, own->value.type, &value))
		return;
	bf_row_bound_narrow(own, &value, s->wants_ties, s->wants_nulls && s->bound->nulls_pass);
}

static void
convert_column(const Supply *s, BfScanConversion *c)
{
	MemoryContext old = MemoryContextSwitchTo(s->batch_cxt);

	bifang_splits_enter(s->splits, (BifangSplit *) c->split);
	bifang_lanes_convert(s->scan, s->columns[c->input], s->fields[c->input], c);
	MemoryContextSwitchTo(old);
	MemoryContextReset(s->batch_cxt);
}

static BfStatus
convert(BfScanSupply *core, BfScanConversion *c, BfError *err)
{
	return BIFANG_GUARD(convert_column((Supply *) core, c), err);
}

BfScanSupply *
bifang_scan_supply(BifangScan *scan, const BifangSupplySpec *spec)
{
	Supply *s = palloc(sizeof *s);

	*s =
		(Supply){{start, open_task, narrow, convert, close_task, stop},
				 scan,
				 *spec,
				 palloc0(spec->n_lanes * sizeof *s->fields),
				 palloc0(spec->n_lanes * sizeof *s->columns),
				 palloc(spec->n_lanes * sizeof *s->rules),
				 AllocSetContextCreate(CurrentMemoryContext, "bifang batch", ALLOCSET_SMALL_SIZES)};
	for (int i = 0; i < list_length(spec->columns); i++)
	{
		const BifangField *field = list_nth(spec->fields, i);

		s->fields[field->lane] = field;
		s->columns[field->lane] = list_nth(spec->columns, i);
		if (s->columns[field->lane] != NULL)
			bifang_scan_want_numbers(scan, s->columns[field->lane]);
	}
	MemoryContextSetParent(scan->cxt, spec->cxt);
	return &s->core;
}
