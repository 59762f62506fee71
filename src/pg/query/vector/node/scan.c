/*
 * pg/query/vector/node/scan.c: one of our scans as a source. The server sets its node up, but never
 * runs it.
 */
#include "pg/query/vector/node/internal.h"

#include "utils/memutils.h"

#include "engine/compute/numeric.h"
#include "pg/query/executor/node.h"
#include "pg/query/planner/plan.h"
#include "pg/query/planner/top.h"
#include "pg/scan/read/lanes.h"
#include "pg/scan/read/splits.h"
#include "pg/server/settings.h"
#include "pg/query/vector/node/aggregate_cache.h"

#define SPLITS_PER_WORKER 4
/* A table of less than this part of bifang.thread_rows_min is not cut. */
#define SMALL_TABLE_PART 4
/* Splits whose rows wait in queues. */
#define ORDERED_SPLIT_ROWS 100000
#define ORDERED_SPLITS_MAX 4096

typedef struct Supply
{
	BfScanSupply core; /* first: it stands for the whole */
	BifangEngine *engine;
	BifangScan *scan;
	List *top; /* of top.h */
	int32 n_lanes;
	const BifangField **fields; /* by lane; NULL for an overflow lane */
	BifangColumn **columns;		/* likewise */
	BfFeedRule *rules;
	MemoryContext batch_cxt;
	BifangMemoSource *memo; /* may be NULL */
	bool had_keys;			/* in its last run */
	/* Of the run. */
	const BfRuntimeFilter *bound; /* of a top-N sort; may be NULL */
	const BifangForm *bound_form;
	bool wants_ties;
	bool wants_nulls;
	BifangSplits *splits; /* NULL before the first task */
	bool has_threads;
} Supply;

/* Starting ------------------------------------------------------------------------------------ */

static void
take_bound(Supply *s, const BfLaneFilter *f)
{
	const AttrNumber attnum = s->columns[f->lane]->attnum;
	const bool planned = s->top != NIL && linitial_node(Var, s->top)->varattno == attnum;
	const bool by_footers =
		planned && bifang_footer_answers && intVal(list_nth(s->top, BIFANG_TOP_OF_ALL));

	s->bound = f->filter;
	s->bound_form = &s->fields[f->lane]->form;
	s->wants_ties = !planned || intVal(list_nth(s->top, BIFANG_TOP_TIES));
	s->wants_nulls = !planned || !intVal(list_nth(s->top, BIFANG_TOP_NOT_NULL));
	s->scan->pred.bound = (BifangScanBound){
		attnum, f->filter->descending, by_footers ? intVal(list_nth(s->top, BIFANG_TOP_LIMIT)) : 0};
	s->scan->use.extremes = s->scan->pred.bound.n_best == 1 && !s->wants_ties && !s->wants_nulls &&
							s->scan->cols.n == 1;
}

/* The extremes of a lane of numerics stand for values beyond them. */
static void
take_keys(Supply *s, const BfLaneFilter *f)
{
	BifangScanKeys *keys = palloc(sizeof *keys);

	*keys = (BifangScanKeys){
		s->columns[f->lane]->attnum, s->fields[f->lane]->form, f->filter->low, f->filter->high,
		f->filter->values,			 f->filter->n_values};
	if (!bf_numeric_overflows(keys->low) && !bf_numeric_overflows(keys->high))
		s->scan->pred.keys = lappend(s->scan->pred.keys, keys);
	else
		pfree(keys);
}

static void
plan_run(Supply *s, const BfLaneFilter *filters, int32 n_filters)
{
	MemoryContext old = MemoryContextSwitchTo(s->scan->cxt);
	BifangScan *scan = s->scan;
	const bool goes_on = bifang_memo_is_reading(s->memo);

	if (s->memo != NULL)
		s->memo->scan = scan;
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
	(void) bifang_scan_work(scan, s->engine->estate->es_snapshot);
	for (int32 i = 0; i < s->n_lanes; i++)
	{
		s->rules[i] = s->fields[i] == NULL ? (BfFeedRule){.kind = BF_LANE_BYTES}
										   : bifang_lane_rule(s->columns[i]);
		s->rules[i].overflows = s->fields[i] != NULL && bifang_form_is_scaled(&s->fields[i]->form);
		s->rules[i].low += s->rules[i].overflows;
		s->rules[i].high -= s->rules[i].overflows;
	}
	MemoryContextSwitchTo(old);
}

static BfStatus
start(BfScanSupply *core, const BfLaneFilter *filters, int32_t n_filters, const BfFeedRule **rules,
	  BfError *err)
{
	volatile BfStatus status = BF_OK;

	*rules = ((Supply *) core)->rules;
	BIFANG_GUARDED(status, plan_run((Supply *) core, filters, n_filters), err);
	return status;
}

static void
stop(BfScanSupply *core)
{
	Supply *s = (Supply *) core;

	if (s->engine->failed)
		return;
	if (s->memo != NULL)
		s->memo->scan = NULL;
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

/* Small tables, such as partitions, get threads once the query has read enough. With a bound, each
 * worker has a share of every file's best row groups. */
static void
cut_splits(Supply *s, BfDemand demand)
{
	const int n_workers = s->engine->core->n_workers;
	const double rows = bifang_scan_thread_rows(s->scan);
	const int32 n = s->bound != NULL ? n_workers
					: demand.ordered
						? (int32) Min(rows / ORDERED_SPLIT_ROWS + 1, ORDERED_SPLITS_MAX)
						: n_workers * SPLITS_PER_WORKER;

	s->engine->scanned_rows += rows;
	s->has_threads = n_workers > 1 && rows > 0 && s->engine->scanned_rows >= bifang_thread_rows_min;
	s->scan->use.tapers = !demand.ordered;
	s->splits = bifang_splits_new(
		s->scan, s->has_threads && rows * SMALL_TABLE_PART >= bifang_thread_rows_min ? n : 0);
}

static void
open_split(Supply *s, BfDemand demand, BfTask *task)
{
	BifangSplit *split;

	if (s->splits == NULL)
	{
		const BfScanList all = s->scan->work->list;

		if (bifang_memo_is_reading(s->memo))
			s->scan->work->list = bifang_memo_units(s->memo);
		cut_splits(s, demand);
		s->scan->work->list = all;
	}
	/* The units of some kinds share what their readers use. */
	task->later =
		!s->has_threads && s->splits->open != NIL && s->splits->n_opened < s->splits->list.n_units;
	split = task->later ? NULL : bifang_splits_open(s->splits, s->has_threads ? 0 : PG_INT64_MAX);
	if (split == NULL)
		return;
	bifang_splits_enter(s->splits, split);
	bifang_split_as_task(split, task);
	/* The first split of a table that is worth threads starts them. */
	task->rows = s->has_threads ? Max(split->open.unit->rows, bifang_thread_rows_min) : 0;
}

static BfStatus
open_task(BfScanSupply *core, BfDemand demand, BfTask *task, BfError *err)
{
	volatile BfStatus status = BF_OK;

	BIFANG_GUARDED(status, open_split((Supply *) core, demand, task), err);
	return status;
}

static void
close_task(BfScanSupply *core, BfScanSplit *split)
{
	if (!((Supply *) core)->engine->failed)
		bifang_splits_close(((Supply *) core)->splits, (BifangSplit *) split);
}

static void
narrow(const BfScanSupply *core, BfScanSplit *split)
{
	const Supply *s = (const Supply *) core;
	BfRowBound *own = ((BifangSplit *) split)->open.bound;
	BfRowBound best;
	int64 worst;

	if (own == NULL)
		return;
	worst = own->descending ? s->bound->low : s->bound->high;
	if (bf_numeric_overflows(worst) ||
		!bifang_lane_value(s->bound_form, worst, own->value.type, &best.value))
		return;
	if (s->wants_ties)
		best.values.kind = own->descending ? BF_PRED_GE : BF_PRED_LE;
	else
		best.values.kind = own->descending ? BF_PRED_GT : BF_PRED_LT;
	best.nulls.kind = s->wants_nulls && s->bound->nulls_pass ? BF_PRED_IS_NULL : BF_PRED_FALSE;
	bf_row_bound_follow(own, &best);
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
	volatile BfStatus status = BF_OK;

	BIFANG_GUARDED(status, convert_column((Supply *) core, c), err);
	return status;
}

/* Building ------------------------------------------------------------------------------------ */

/* Makes fields of those of the table's columns that have none. The outputs are by attribute. */
static void
add_columns(BifangFlow *f, TupleDesc table, const Bitmapset *attnums, List **columns,
			const BifangScan *scan)
{
	for (int attnum = -1; (attnum = bms_next_member(attnums, attnum)) >= 0;)
	{
		const FormData_pg_attribute *a = TupleDescAttr(table, attnum - 1);
		BifangField field = {a->atttypid, a->atttypmod, a->attcollation,
							 bifang_form(a->atttypid, a->atttypmod)};

		if (list_nth(f->outputs, attnum - 1) != NULL)
			continue;
		*columns = lappend(*columns, bifang_scan_needed_column(scan, (AttrNumber) attnum));
		field.form.as_text = bifang_lane_has_json_text(llast(*columns));
		lfirst(list_nth_cell(f->outputs, attnum - 1)) = bifang_flow_append(f, field);
	}
}

static Supply *
new_supply(const BifangFlow *f, ForeignScanState *node, const List *columns)
{
	const int32 n = bifang_flow_shape(f).n_lanes;
	Supply *s = palloc(sizeof *s);

	*s =
		(Supply){{start, open_task, narrow, convert, close_task, stop},
				 f->engine,
				 bifang_node_of(&node->ss.ps)->scan,
				 list_nth(((ForeignScan *) node->ss.ps.plan)->fdw_private, BIFANG_PLAN_TOP),
				 n,
				 palloc0(n * sizeof *s->fields),
				 palloc0(n * sizeof *s->columns),
				 palloc(n * sizeof *s->rules),
				 AllocSetContextCreate(CurrentMemoryContext, "bifang batch", ALLOCSET_SMALL_SIZES)};
	for (int i = 0; i < list_length(columns); i++)
	{
		const BifangField *field = list_nth(f->fields, i);

		s->fields[field->lane] = field;
		s->columns[field->lane] = list_nth(columns, i);
	}
	MemoryContextSetParent(s->scan->cxt, f->engine->cxt);
	return s;
}

static void
set_test(const BifangFlow *f, List *conditions, BfScanning *how)
{
	List *resolved = bifang_flow_resolve(f, conditions);
	const Bitmapset *fields = bifang_columns_of(resolved, 0, NULL);
	List *lanes = NIL;

	for (int i = -1; (i = bms_next_member(fields, i)) >= 0;)
		lanes = lappend_int(lanes, ((BifangField *) list_nth(f->fields, i - 1))->lane);
	how->test = bifang_evaluation(f, resolved, NIL, &(List *){NIL});
	how->tested = bifang_numbers_of(lanes);
	how->n_tested = list_length(lanes);
}

/* Each column that is needed must be one of the table's own. */
static void
use_footers(const BifangFlow *f, const List *targets, BifangFooters *footers, BfScanning *how)
{
	BifangScan *scan = ((Supply *) how->supply)->scan;
	int32 *numbers =
		memset(palloc(how->n_outputs * sizeof *numbers), -1, how->n_outputs * sizeof *numbers);
	List *used = NIL;
	ListCell *lc;

	foreach (lc, targets)
	{
		int32 *number;

		if (lfirst(lc) == NULL)
			continue;
		if (!IsA(lfirst(lc), Var))
			return;
		number = &numbers[bifang_flow_field(f, bifang_flow_resolve(f, lfirst(lc)))->lane];
		if (*number >= 0)
			return;
		*number = foreach_current_index(lc) + 1;
		used = lappend(used, number);
	}
	footers->numbers = list_concat(footers->numbers, used);
	how->unseen = &footers->unseen;
	how->unseen_numbers = numbers;
	scan->use.extremes = true;
	scan->use.null_counts = footers->counts_values;
}

BifangFlow *
bifang_scan_flow(BifangNode *n, PlanState *ps, const BifangNodeDemands *place, BifangWant want)
{
	ForeignScanState *node = (ForeignScanState *) ps;
	const BifangScan *scan = bifang_node_of(ps)->scan;
	TupleDesc table = RelationGetDescr(node->ss.ss_currentRelation);
	List *targets = bifang_targets(ps->plan, want.columns);
	BifangFlow *f = bifang_flow_new(n->engine, &n->css.ss);
	List *later = list_copy(ps->plan->qual);
	List *first = NIL;
	List *columns = NIL;
	BifangMemoSource *memo = bifang_memo_source(n->memo, ps);
	BfScanning how = {0};
	int n_fields;

	if (scan->slice.ctids != NULL ||
		bifang_expression_refusal(list_make2(later, targets), place, true) != NULL)
		return NULL;
	for (; later != NIL && !bifang_has_subplan(linitial(later)); later = list_delete_first(later))
		first = lappend(first, linitial(later));
	while (list_length(f->outputs) < table->natts)
		f->outputs = lappend(f->outputs, NULL);
	add_columns(f, table, bifang_columns_of(list_make2(later, targets), 0, NULL), &columns, scan);
	how.n_outputs = bifang_flow_shape(f).n_lanes;
	n_fields = list_length(f->fields);
	add_columns(f, table, bifang_columns_of(first, 0, NULL), &columns, scan);
	how.inputs = bifang_flow_shape(f);
	how.supply = &new_supply(f, node, columns)->core;
	((Supply *) how.supply)->memo = memo;
	set_test(f, first, &how);
	if (want.footers != NULL && ps->plan->qual == NIL)
		use_footers(f, targets, want.footers, &how);
	BIFANG_BUILD(bf_scan_new(n->engine->core, &how, &f->op, &err));
	if (memo != NULL)
		memo->op = f->op;
	for (int i = n_fields; i < list_length(columns); i++)
		lfirst(list_nth_cell(f->outputs, ((BifangColumn *) list_nth(columns, i))->attnum - 1)) =
			NULL;
	f->fields = list_truncate(f->fields, n_fields);
	f->in_order = true;
	return bifang_finish(n, f, later, targets);
}
