/*
 * pg/aggregate/node.c: the plan node; see aggregate.h.
 *
 * Asked for a row it gives a group that is ready, else the next row of a batch that could not be
 * computed, else it reads on until there is one of the two. So states come in the order of their
 * rows. Sums of floats depend on more than that: (a + b) + (c + d) is not a + b + c + d. With
 * those, once states have been given, all further rows are given one by one.
 *
 * Where the order does not matter, the threads of the scan each fold what they can into an
 * aggregate of their own. Those are merged into the node's when the scan has ended.
 *
 * The plan's private list says whether the node is the only one that has rows of the table.
 */
#include "pg/aggregate/internal.h"

#include "miscadmin.h"
#include "optimizer/tlist.h"

#include "exec/compute/partial.h"
#include "pg/scan/executor/explain.h"
#include "pg/scan/read/lanes.h"
#include "pg/scan/executor/node.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/version.h"

#define NODE_NAME "Vector Aggregate"

typedef struct State
{
	CustomScanState css;
	ForeignScanState *child;
	BifangScan *scan; /* the child's */
	BifangOutputs *outputs;
	BifangLanes *lanes;
	BfAggregate *aggregate; /* NULL: nothing can be computed */
	ExprState **values;		/* by output, for single rows */
	ExprState **conditions;
	List *partials; /* BfPartial *, that are not merged yet */
	uint32 groups;	/* that are ready */
	uint32 next_group;
	bool in_batch; /* whose rows are given one by one */
	bool has_given;
	bool only_count; /* of the groups, which are all that there are (twice.c) */
	bool ended;
} State;

static BfTaker *
new_partial(void *arg, int n)
{
	State *s = arg;
	MemoryContext old = MemoryContextSwitchTo(s->scan->cxt);
	BfAggregation what = s->outputs->aggregation;
	BfPartial *p;
	BfError err = {0};

	what.bytes_max /= n;
	BIFANG_CHECK(bf_partial_new(bifang_arena(s->scan->cxt, "expressions", BIFANG_ARENA_MAX_SCAN),
								what, s->outputs->condition, bifang_lanes_rules(s->lanes),
								list_length(s->outputs->compiler->inputs), &p, &err),
				 &err);
	s->partials = lappend(s->partials, p);
	MemoryContextSwitchTo(old);
	return &p->taker;
}

static void
begin(CustomScanState *node, EState *estate, int eflags)
{
	State *s = (State *) node;
	CustomScan *plan = (CustomScan *) node->ss.ps.plan;
	PlanState *child = ExecInitNode(linitial(plan->custom_plans), estate, eflags);
	BifangOutputs *all;
	BfError err;

	node->custom_ps = list_make1(child);
	if (bifang_node_of(child) == NULL)
		elog(ERROR, "a vector aggregate has no scan below it");
	s->child = (ForeignScanState *) child;
	s->scan = bifang_node_of(child)->scan;
	all = s->outputs = bifang_outputs_new(get_tlist_exprs(plan->custom_scan_tlist, true),
										  child->plan->qual, &s->child->ss);
	s->values = palloc(all->n * sizeof *s->values);
	s->conditions = palloc(all->n * sizeof *s->conditions);
	for (int32 i = 0; i < all->n; i++)
	{
		s->values[i] = ExecInitExpr(all->list[i].value, child);
		s->conditions[i] = all->list[i].condition == NULL
							   ? NULL
							   : ExecInitQual(list_make1(all->list[i].condition), child);
	}
	/* Another time zone than the planner's may have made the program too long. */
	if (all->why_not != NULL)
		return;
	s->scan->use.extremes = all->extremes;
	s->scan->use.null_counts = all->counts_values;
	s->scan->use.new_taker = all->in_any_order ? new_partial : NULL;
	s->scan->use.arg = s;
	s->lanes = bifang_lanes_new(s->scan, all->compiler, true);
	bf_error_clear(&err);
	BIFANG_CHECK(bf_aggregate_new(all->compiler->arena, &all->aggregation, &s->aggregate, &err),
				 &err);
}

/* The executor counts rows that it is given; the scan gives it none. */
static void
count_for_scan(State *s, int64 seen, int64 passed)
{
	if (s->child->ss.ps.instrument != NULL)
		InstrUpdateTupleCount(s->child->ss.ps.instrument, passed);
	InstrCountFiltered1(s->child, seen - passed);
}

/* ---- batches ---- */

static bool
next_batch(State *s)
{
	PlanState *child = &s->child->ss.ps;
	bool found;

	ResetExprContext(s->css.ss.ps.ps_ExprContext);
	if (child->instrument != NULL)
		InstrStartNode(child->instrument);
	found = bifang_node_next_batch(s->child);
	if (child->instrument != NULL)
		InstrStopNode(child->instrument, 0);
	return found;
}

static bool
add_batch(State *s)
{
	int32 n = bf_batch_n(s->scan->open.batch);
	BfFeed *f = NULL;
	BfStatus status;
	BfError err;

	if (s->aggregate != NULL && !(s->outputs->adds_floats && s->has_given))
		f = bifang_lanes_load(s->lanes);
	if (f == NULL)
		return false;
	bf_error_clear(&err);
	status = bf_program_narrow(f->program, s->outputs->condition, f->rows, &err);
	if (status == BF_OK)
		status = bf_aggregate_add(s->aggregate, f->rows, f->n, &err);
	if (status == BF_ERR_VALUE)
		return false;
	BIFANG_CHECK(status, &err);
	s->scan->count.aggregated.on_vectors += n;
	if (s->child->ss.ps.instrument != NULL)
		count_for_scan(s, n, bf_validity_count(f->rows, f->n));
	return true;
}

static void
add_unseen(State *s, const BfBatch *b)
{
	const BifangOutputs *all = s->outputs;
	int64_t *values = palloc0(all->aggregation.n_folds * sizeof *values);
	int64 n = b->n_unseen;
	BfError err;

	Assert(all->extremes);
	for (const BifangOutput *o = all->list; o < all->list + all->n; o++)
		if (o->value != NULL && o->function->fold == BF_FOLD_COUNT)
		{
			const BifangColumn *c = bifang_scan_column(s->scan, castNode(Var, o->value)->varattno);

			values[o->fold] = n - b->unseen_nulls[c->vector];
		}
	BIFANG_CHECK(bf_aggregate_count_more(s->aggregate, n, values, &err), &err);
	pfree(values);
	s->scan->count.aggregated.on_vectors += n;
	count_for_scan(s, n, n);
}

static void
add_partial(State *s)
{
	BfPartial *p = linitial(s->partials);
	BfError err;

	Assert(s->scan->open.unit == NULL && s->outputs->in_any_order);
	s->partials = list_delete_first(s->partials);
	BIFANG_CHECK(bf_aggregate_merge(s->aggregate, p->aggregate, &err), &err);
	s->scan->count.aggregated.on_vectors += p->rows_taken;
	s->scan->count.aggregated.on_threads += p->rows_taken;
	count_for_scan(s, p->rows_taken, p->rows_passed);
	bifang_arena_free(p->arena);
}

static bool
number_will_do(const State *s)
{
	const BifangOutputs *all = s->outputs;

	return all->n == 2 && all->list[1].counts_keys && !all->splits_groups && s->ended &&
		   !s->has_given && linitial_int(((CustomScan *) s->css.ss.ps.plan)->custom_private);
}

static void
read_on(State *s)
{
	BfError err;

	Assert(s->next_group == s->groups && !s->in_batch);
	if (s->aggregate != NULL)
		bf_aggregate_clear(s->aggregate);
	do
	{
		if (next_batch(s))
		{
			if (s->scan->open.batch->n_unseen > 0)
				add_unseen(s, s->scan->open.batch);
			s->in_batch = !add_batch(s);
		}
		else if (s->partials != NIL)
			add_partial(s);
		else
			s->ended = true;
	} while (!s->ended && !s->in_batch && !bf_aggregate_full(s->aggregate));
	if (s->aggregate != NULL)
		BIFANG_CHECK(bf_aggregate_settle(s->aggregate, &err), &err);
	s->groups = s->aggregate == NULL ? 0 : bf_aggregate_groups(s->aggregate);
	s->next_group = 0;
	s->only_count = number_will_do(s);
	s->has_given = true;
}

/* ---- rows ---- */

static void
put(TupleTableSlot *slot, int32 i, NullableDatum d)
{
	slot->tts_values[i] = d.value;
	slot->tts_isnull[i] = d.isnull;
}

/* false: the slice's next row fails the conditions. */
static bool
give_row(State *s, TupleTableSlot *slot)
{
	ExprContext *econtext = s->child->ss.ps.ps_ExprContext;
	TupleTableSlot *row = ExecClearTuple(s->child->ss.ss_ScanTupleSlot);
	int32 at = s->scan->slice.row++;
	bool passes;

	for (const BifangColumn *c = s->scan->cols.list; c < s->scan->cols.list + s->scan->cols.n; c++)
		put(row, c->attnum - 1, (NullableDatum){c->values[at], c->isnull[at]});
	econtext->ecxt_scantuple = ExecStoreVirtualTuple(row);
	passes = ExecQualAndReset(s->child->ss.ps.qual, econtext);
	s->scan->count.aggregated.one_by_one++;
	count_for_scan(s, 1, passes);
	for (int32 i = 0; passes && i < s->outputs->n; i++)
	{
		NullableDatum d = {.isnull = !ExecQual(s->conditions[i], econtext)};

		if (!d.isnull && s->values[i] != NULL)
			d.value = ExecEvalExprSwitchContext(s->values[i], econtext, &d.isnull);
		put(slot, i, bifang_output_of_row(&s->outputs->list[i], d));
	}
	return passes;
}

static void
give_count(State *s, TupleTableSlot *slot)
{
	put(slot, 0, (NullableDatum){.isnull = true});
	put(slot, 1, (NullableDatum){Int64GetDatum(bf_aggregate_count_keys(s->aggregate))});
	s->next_group = s->groups;
}

static bool
give(State *s, TupleTableSlot *slot)
{
	while (s->next_group == s->groups)
	{
		CHECK_FOR_INTERRUPTS();
		/* The next partition needs the memory. */
		if (s->ended && s->aggregate != NULL)
			bf_aggregate_clear(s->aggregate);
		if (s->ended)
			return false;
		if (!s->in_batch)
			read_on(s);
		else if (s->scan->slice.row == s->scan->slice.n)
			s->in_batch = bifang_scan_next_slice(s->scan);
		else if (give_row(s, slot))
			return true;
	}
	if (s->only_count)
	{
		give_count(s, slot);
		return true;
	}
	for (int32 i = 0; i < s->outputs->n; i++)
		put(slot, i, bifang_output_of_group(&s->outputs->list[i], s->aggregate, s->next_group));
	s->next_group++;
	return true;
}

/* ---- callbacks ---- */

/* Not by ExecScan: when a locked row is looked at again, that takes the node for a join. */
static TupleTableSlot *
exec(CustomScanState *node)
{
	TupleTableSlot *slot = ExecClearTuple(node->ss.ss_ScanTupleSlot);
	MemoryContext old = MemoryContextSwitchTo(node->ss.ps.ps_ExprContext->ecxt_per_tuple_memory);

	ResetExprContext(node->ss.ps.ps_ExprContext);
	if (give((State *) node, slot))
		ExecStoreVirtualTuple(slot);
	MemoryContextSwitchTo(old);
	node->ss.ps.ps_ExprContext->ecxt_scantuple = slot;
	return node->ss.ps.ps_ProjInfo == NULL || TupIsNull(slot)
			   ? slot
			   : ExecProject(node->ss.ps.ps_ProjInfo);
}

static void
rescan(CustomScanState *node)
{
	State *s = (State *) node;
	PlanState *child = &s->child->ss.ps;

	if (node->ss.ps.chgParam != NULL)
		UpdateChangedParamSet(child, node->ss.ps.chgParam);
	ExecReScan(child);
	bf_program_forget(s->outputs->compiler->program);
	s->partials = NIL;
	s->groups = s->next_group = 0;
	s->in_batch = s->has_given = s->ended = false;
}

static void
end(CustomScanState *node)
{
	ExecEndNode(linitial(node->custom_ps));
}

static void
explain(CustomScanState *node, List *ancestors, ExplainState *es)
{
	const BifangCounters *n = &((State *) node)->scan->count;
	const BifangExplainCounter rows[] = {
		{"on vectors", n->aggregated.on_vectors},
		{"on threads", n->aggregated.on_threads},
		{"one by one", n->aggregated.one_by_one},
	};

	if (es->analyze)
		bifang_explain_counters("Rows Taken", rows, lengthof(rows), es);
}

static Node *
create(CustomScan *plan)
{
	static const CustomExecMethods methods = {NODE_NAME, begin,	 exec,
											  end,		 rescan, .ExplainCustomScan = explain};
	State *s = (State *) newNode(sizeof *s, T_CustomScanState);

	s->css.methods = &methods;
	return (Node *) s;
}

const CustomScanMethods *
bifang_aggregate_node(void)
{
	static const CustomScanMethods methods = {NODE_NAME, create};

	return &methods;
}
