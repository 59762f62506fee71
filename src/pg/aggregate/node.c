/*
 * pg/aggregate/node.c: the plan node; see aggregate.h.
 *
 * Asked for a row it gives a group that is ready, else the next row of a batch that could not be
 * computed, else it reads on until there is one of the two. So states come in the order of their
 * rows. Sums of floats depend on more than that: (a + b) + (c + d) is not a + b + c + d. With
 * those, once states have been given, all further rows are given one by one.
 *
 * Where the order does not matter, the threads of the scan each fold what they can into an
 * aggregate of their own. The node's grouping takes those when the scan has ended, or after the
 * last pass of a replay.
 *
 * Groups are complete if the node is alone and has given nothing before its input ended. Only then
 * does it prune or count them, and only then are the states of a group adjacent without a sort.
 */
#include "pg/aggregate/internal.h"

#include "executor/executor.h"
#include "miscadmin.h"
#include "optimizer/tlist.h"
#include "utils/tuplestore.h"

#include "exec/group/partial.h"
#include "pg/join/pipeline.h"
#include "pg/scan/executor/explain.h"
#include "pg/scan/read/lanes.h"
#include "pg/scan/executor/node.h"
#include "pg/server/custom.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/spool.h"
#include "pg/server/version.h"

#define NODE_NAME "Vector Aggregate"

/* Finishing groups may take so many times the memory of their partitions. */
#define SPOOL_FINISH_FACTOR 3

/* The groups that are being given. */
typedef struct Ready
{
	bool any;
	BfStates batch;
	int32 set;	   /* whose groups they are; -1: none */
	int32 next;	   /* of the batch */
	int64 repeats; /* how often that has been given */
} Ready;

typedef struct State
{
	CustomScanState css;
	ForeignScanState *child;
	BifangScan *scan; /* the child's */
	BifangOutputs *outputs;
	BifangLanes *lanes;
	BfGrouping *grouping;	/* NULL: nothing can be computed */
	BfCollector *collector; /* the backend's */
	ExprState **values;		/* by output, for single rows */
	ExprState **conditions;
	List *partials; /* BfPartial *, that are not merged yet */
	List *merged;	/* and those whose partitions are still needed */
	/* Joins. */
	BifangPipeline *pipeline; /* NULL: there are none */
	bool in_pass;
	Tuplestorestate *singles; /* states of rows that were joined one by one; NULL: none */
	/* Complete groups. */
	BfSpool *spool; /* NULL: the node gives its groups whenever memory is full */
	bool complete;
	BfGroupingCounters count;
	int64 spilled_bytes;
	BifangAdjacent *sort; /* NULL unless states had to be made adjacent */
	TupleTableSlot *stored;
	Ready ready;
	bool in_batch; /* whose rows are given one by one */
	bool has_given;
	bool scanned;
} State;

static List *
private_of(const State *s, BifangAggregatePrivate member)
{
	return list_nth(((const CustomScan *) s->css.ss.ps.plan)->custom_private, member);
}

static BfTaker *
new_partial(void *arg, int n)
{
	State *s = arg;
	MemoryContext old = MemoryContextSwitchTo(s->scan->cxt);
	const BifangCompiler *c = s->outputs->compiler;
	const BfPartialInput in = {c->program,
							   bifang_lanes_rules(s->lanes),
							   list_length(c->inputs),
							   s->outputs->condition,
							   s->pipeline == NULL ? NULL : s->pipeline->joins,
							   s->pipeline == NULL ? 0 : s->pipeline->n_joins};
	BfPartial *p;
	BfError err = {0};

	BIFANG_CHECK(
		bf_partial_collecting(bifang_arena(s->scan->cxt, "expressions", BIFANG_ARENA_MAX_SCAN), &in,
							  bf_grouping_share(s->grouping, n), &p, &err),
		&err);
	s->partials = lappend(s->partials, p);
	MemoryContextSwitchTo(old);
	return &p->taker;
}

static void
begin_outputs(State *s)
{
	const CustomScan *plan = (const CustomScan *) s->css.ss.ps.plan;
	const List *spec = private_of(s, BIFANG_AGGREGATE_PIPELINE);
	BifangCompiler *c;

	if (bifang_node_of(linitial(s->css.custom_ps)) == NULL)
		elog(ERROR, "a vector aggregate has no scan below it");
	s->child = linitial(s->css.custom_ps);
	s->scan = bifang_node_of(&s->child->ss.ps)->scan;
	s->pipeline = spec == NIL ? NULL : bifang_pipeline_begin(spec, s->css.custom_ps);
	c = spec == NIL ? bifang_compiler_new(&s->child->ss, true) : s->pipeline->compiler;
	c->calls_subplans = true;
	s->outputs =
		bifang_outputs_new(spec == NIL ? get_tlist_exprs(plan->custom_scan_tlist, true)
									   : bifang_spec_list(spec, BIFANG_SPEC_RESULTS),
						   private_of(s, BIFANG_AGGREGATE_ROLES), s->child->ss.ps.plan->qual, c);
}

static bool
keeps_order(const BifangOutputs *all)
{
	return all->adds_floats || all->picks_floats;
}

/* The scan's threads use the spool and the grouping, and only its memory is sure to outlive them.
 */
static void
begin_grouping(State *s)
{
	const BifangOutputs *all = s->outputs;
	BfGroupingPlan plan = {all->aggregation, .in_order = keeps_order(all), .sets = all->sets,
						   .n_sets = all->n_sets};
	BfError err = {0};

	if (all->completes && boolVal(private_of(s, BIFANG_AGGREGATE_ALONE)))
	{
		plan.spool = s->spool = bifang_spool_new(s->scan->cxt);
		if (private_of(s, BIFANG_AGGREGATE_PRUNE) != NIL)
			plan.pruning = bifang_prune_new(private_of(s, BIFANG_AGGREGATE_PRUNE), all);
	}
	BIFANG_CHECK(bf_grouping_new(bifang_arena(s->scan->cxt, "groups", BIFANG_ARENA_MAX_SCAN), &plan,
								 &s->count, &s->grouping, &err),
				 &err);
	s->collector = bf_grouping_collector(s->grouping);
}

static void
begin(CustomScanState *node, EState *estate, int eflags)
{
	State *s = (State *) node;
	const int jit_flags = bifang_custom_begin_children(node, estate, eflags);
	PlanState *child;
	BifangOutputs *all;

	begin_outputs(s);
	child = &s->child->ss.ps;
	all = s->outputs;
	s->stored = ExecInitExtraTupleSlot(estate, node->ss.ss_ScanTupleSlot->tts_tupleDescriptor,
									   &TTSOpsMinimalTuple);
	s->values = palloc(all->n * sizeof *s->values);
	s->conditions = palloc(all->n * sizeof *s->conditions);
	for (int32 i = 0; i < all->n; i++)
	{
		s->values[i] = ExecInitExpr(all->list[i].value, child);
		s->conditions[i] = all->list[i].condition == NULL
							   ? NULL
							   : ExecInitQual(list_make1(all->list[i].condition), child);
	}
	estate->es_jit_flags = jit_flags;
	/* Another time zone than the planner's may have made the program too long. */
	if (all->why_not != NULL || (s->pipeline != NULL && !s->pipeline->compiled))
		return;
	if (all->must_complete && !all->completes)
		return;
	begin_grouping(s);
	s->scan->use.extremes = all->extremes && s->pipeline == NULL;
	s->scan->use.null_counts = all->counts_values;
	s->scan->use.new_taker = all->in_any_order ? new_partial : NULL;
	s->scan->use.arg = s;
	if (s->spool != NULL || all->aggregation.n_keys == 0)
		s->scan->use.extent = BIFANG_EXTENT_DENSE;
	s->scan->use.first_batch_alone = all->compiler->calls != NIL;
	s->lanes = bifang_lanes_new(s->scan, all->compiler, true);
	if (s->pipeline == NULL)
		return;
	s->pipeline->lanes = s->lanes;
	s->pipeline->condition = all->condition;
	s->pipeline->in_order = keeps_order(all);
}

/* ---- states of single rows ---- */

static void
put(TupleTableSlot *slot, int32 i, NullableDatum d)
{
	slot->tts_values[i] = d.value;
	slot->tts_isnull[i] = d.isnull;
}

static void
put_states(const State *s, ExprContext *econtext, TupleTableSlot *slot)
{
	for (int32 i = 0; i < s->outputs->n; i++)
	{
		NullableDatum d = {.isnull = !ExecQual(s->conditions[i], econtext)};

		if (!d.isnull && s->values[i] != NULL)
			d.value = ExecEvalExprSwitchContext(s->values[i], econtext, &d.isnull);
		put(slot, i, bifang_output_of_row(&s->outputs->list[i], d));
	}
}

static void
keep_joined_row(void *arg, ExprContext *econtext)
{
	State *s = arg;
	TupleTableSlot *slot = s->css.ss.ss_ScanTupleSlot;

	if (s->singles == NULL)
	{
		MemoryContext old = MemoryContextSwitchTo(s->css.ss.ps.state->es_query_cxt);

		s->singles = tuplestore_begin_heap(false, false, work_mem);
		MemoryContextSwitchTo(old);
	}
	put_states(s, econtext, slot);
	tuplestore_putvalues(s->singles, slot->tts_tupleDescriptor, slot->tts_values, slot->tts_isnull);
}

/* ---- batches ---- */

static bool
next_batch(State *s)
{
	ResetExprContext(s->css.ss.ps.ps_ExprContext);
	return (s->pipeline == NULL || (s->in_pass && s->pipeline->replay == NULL)) &&
		   bifang_node_take_batch(s->child);
}

static bool
add_batch(State *s)
{
	int32 n = bf_batch_n(s->scan->open.batch);
	BfFeed *f = NULL;
	BfStatus status;
	BfError err;

	if (s->grouping != NULL && !(s->outputs->adds_floats && s->has_given && s->pipeline == NULL))
		f = bifang_lanes_load(s->lanes);
	if (f == NULL)
		return false;
	bf_error_clear(&err);
	status = bf_program_narrow(f->program, s->outputs->condition, f->rows, &err);
	if (status == BF_OK)
		status = s->pipeline == NULL ? bf_collector_visit(s->collector, f->rows, f->n, false, &err)
									 : bf_probe_run(s->pipeline->probe, f->rows, f->n,
													bf_collector_visit, s->collector, &err);
	if (status == BF_ERR_VALUE)
		return false;
	BIFANG_CHECK(status, &err);
	s->scan->count.aggregated.on_vectors += n;
	if (s->child->ss.ps.instrument != NULL)
		bifang_node_count(s->child, n, bf_validity_count(f->rows, f->n));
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
	BIFANG_CHECK(bf_aggregate_count_more(s->collector->table, n, values, &err), &err);
	pfree(values);
	s->scan->count.aggregated.on_vectors += n;
	bifang_node_count(s->child, n, n);
}

static void
add_partial(State *s)
{
	BfPartial *p = linitial(s->partials);
	BfError err;

	Assert(s->scan->open.unit == NULL && s->outputs->in_any_order);
	s->partials = list_delete_first(s->partials);
	BIFANG_CHECK(bf_grouping_absorb(s->grouping, p->collector, &err), &err);
	s->scan->count.aggregated.on_vectors += p->rows_taken;
	s->scan->count.aggregated.on_threads += p->rows_taken;
	bifang_node_count(s->child, p->rows_taken, p->rows_passed);
	if (!bf_collector_has_parts(p->collector))
		bifang_arena_free(p->arena);
	else
	{
		MemoryContext old = MemoryContextSwitchTo(s->scan->cxt);

		s->merged = lappend(s->merged, p);
		MemoryContextSwitchTo(old);
	}
}

static bool
join_rest(State *s)
{
	const BifangJoinedSink sink = {bf_collector_visit, s->collector, keep_joined_row,
								   s->outputs->in_any_order ? new_partial : NULL, s};

	return s->in_pass && bifang_pipeline_join_rest(s->pipeline, &sink);
}

static bool
next_pass(State *s)
{
	s->in_pass = s->pipeline != NULL && (s->in_pass || !s->pipeline->built) &&
				 bifang_pipeline_next_pass(s->pipeline);
	return s->in_pass;
}

static bool
is_full(State *s)
{
	if (s->spool != NULL)
		bifang_spool_tend(s->spool, 1);
	return s->spool == NULL && s->grouping != NULL && bf_collector_full(s->collector);
}

static void
scan_on(State *s)
{
	bool full;

	do
	{
		if (next_batch(s))
		{
			if (s->scan->open.batch->n_unseen > 0)
				add_unseen(s, s->scan->open.batch);
			s->in_batch = !add_batch(s);
		}
		else if (s->partials != NIL && !(s->in_pass && s->pipeline->replay != NULL))
			add_partial(s);
		else if (!join_rest(s))
			s->scanned = !next_pass(s) && s->partials == NIL;
		full = is_full(s);
	} while (!s->scanned && !s->in_batch && !full);
	s->complete = s->scanned && !s->has_given && s->singles == NULL && !s->outputs->splits_groups &&
				  boolVal(private_of(s, BIFANG_AGGREGATE_ALONE));
	s->has_given = true;
}

/* The threads that finish the groups cannot create them. */
static void
prepare_files(const State *s)
{
	const BfFeeding *feeding = bf_grouping_feeding(s->grouping);

	bifang_spool_tend(s->spool, SPOOL_FINISH_FACTOR);
	if (feeding != NULL && feeding->side != NULL)
		bifang_spool_expect(feeding->side->how->shape.spool,
							((int64) s->spool->bytes + s->spool->file_bytes) * SPOOL_FINISH_FACTOR);
}

/* Groups that can spill wait for the end of the input, unless their order matters. */
static void
read_on(State *s)
{
	BfError err = {0};

	Assert(!s->ready.any && !s->in_batch);
	scan_on(s);
	s->ready.any =
		s->grouping != NULL && (s->scanned || s->spool == NULL || keeps_order(s->outputs));
	if (!s->ready.any)
		return;
	if (s->spool != NULL)
		prepare_files(s);
	BIFANG_CHECK(bf_grouping_finish(s->grouping, s->complete, &err), &err);
	if (s->spool != NULL)
		bifang_spool_tend(s->spool, 1);
	s->ready.repeats = s->ready.batch.n = s->ready.next = 0;
}

static void
free_partials(List **partials)
{
	ListCell *lc;

	foreach (lc, *partials)
		bifang_arena_free(((BfPartial *) lfirst(lc))->arena);
	list_free(*partials);
	*partials = NIL;
}

/* The next groups, or the next partition of the table, need the memory. */
static void
forget_groups(State *s)
{
	s->ready.any = false;
	free_partials(&s->merged);
	if (s->grouping != NULL)
		bf_grouping_reset(s->grouping);
	if (s->spool == NULL)
		return;
	s->spilled_bytes += s->spool->file_bytes;
	bifang_spool_reset(s->spool);
}

/* ---- rows ---- */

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
	bifang_node_count(s->child, 1, passes);
	if (passes)
		put_states(s, econtext, slot);
	return passes;
}

/* The next of the sorted states, or else of the single ones. The stored row outlives the call. */
static bool
give_stored(State *s, bool sorted, TupleTableSlot *slot)
{
	MemoryContext old = MemoryContextSwitchTo(s->css.ss.ps.state->es_query_cxt);
	TupleTableSlot *row = sorted ? bifang_adjacent_next(s->sort)
						  : tuplestore_gettupleslot(s->singles, true, false, s->stored) ? s->stored
																						: NULL;

	MemoryContextSwitchTo(old);
	if (row == NULL)
		return false;
	slot_getallattrs(row);
	memcpy(slot->tts_values, row->tts_values, s->outputs->n * sizeof(Datum));
	memcpy(slot->tts_isnull, row->tts_isnull, s->outputs->n * sizeof(bool));
	return true;
}

/* The server must see each value of a mode as often as it came. */
static void
give_group(State *s, TupleTableSlot *slot)
{
	Ready *r = &s->ready;

	for (int32 i = 0; i < s->outputs->n; i++)
		put(slot, i,
			r->set < 0 ? bifang_output_of_group(&s->outputs->list[i], &r->batch, r->next)
					   : bifang_output_of_set(&s->outputs->list[i], r->set, &r->batch, r->next));
	if (r->set >= 0 && s->outputs->sets[r->set].of_mode &&
		++r->repeats < r->batch.lanes[r->batch.n_keys].data.ints[r->next])
		return;
	r->repeats = 0;
	r->next++;
}

/* Passes over the groups that are pruned. Returns whether one is left. */
static bool
has_group(State *s)
{
	while (s->ready.any)
	{
		BfError err;

		s->ready.next = s->ready.next < s->ready.batch.n
							? bf_bits_next(s->ready.batch.rows, s->ready.batch.n, s->ready.next)
							: -1;
		if (s->ready.next >= 0)
			return true;
		bf_error_clear(&err);
		BIFANG_CHECK(bf_grouping_next(s->grouping, &s->ready.batch, &s->ready.set, &err), &err);
		s->ready.next = 0;
		if (s->ready.batch.n == 0)
			forget_groups(s);
	}
	return false;
}

static bool
give(State *s, TupleTableSlot *slot)
{
	while (!has_group(s))
	{
		CHECK_FOR_INTERRUPTS();
		if (s->scanned)
			return s->singles != NULL && give_stored(s, false, slot);
		if (!s->in_batch)
			read_on(s);
		else if (s->scan->slice.row == s->scan->slice.n)
			s->in_batch = bifang_scan_next_slice(s->scan);
		else if (s->pipeline != NULL)
			bifang_pipeline_join_row(s->pipeline, keep_joined_row, s);
		else if (give_row(s, slot))
			return true;
	}
	give_group(s, slot);
	return true;
}

/* The first state is in the slot. */
static void
sort_all(State *s, TupleTableSlot *slot)
{
	s->sort =
		bifang_adjacent_begin(s->css.ss.ps.state->es_query_cxt,
							  private_of(s, BIFANG_AGGREGATE_ADJACENT), slot->tts_tupleDescriptor);
	do
	{
		bifang_adjacent_put(s->sort, slot);
		ResetExprContext(s->css.ss.ps.ps_ExprContext);
	} while (give(s, slot));
}

static bool
give_in_order(State *s, TupleTableSlot *slot)
{
	if (s->sort == NULL)
	{
		if (!give(s, slot))
			return false;
		if (s->complete || private_of(s, BIFANG_AGGREGATE_ADJACENT) == NIL)
			return true;
		sort_all(s, slot);
	}
	return give_stored(s, true, slot);
}

/* ---- callbacks ---- */

static TupleTableSlot *
exec(CustomScanState *node)
{
	TupleTableSlot *slot = ExecClearTuple(node->ss.ss_ScanTupleSlot);
	MemoryContext old = MemoryContextSwitchTo(node->ss.ps.ps_ExprContext->ecxt_per_tuple_memory);

	ResetExprContext(node->ss.ps.ps_ExprContext);
	if (give_in_order((State *) node, slot))
		ExecStoreVirtualTuple(slot);
	MemoryContextSwitchTo(old);
	return bifang_custom_project(node, slot);
}

static void
release(State *s)
{
	ExecClearTuple(s->stored);
	if (s->pipeline != NULL)
		bifang_pipeline_rescan(s->pipeline);
	/* Threads may still be collecting. */
	bifang_scan_stop(s->scan);
	free_partials(&s->partials);
	forget_groups(s);
	if (s->singles != NULL)
		tuplestore_end(s->singles);
	if (s->sort != NULL)
		bifang_adjacent_end(s->sort);
	s->singles = NULL;
	s->sort = NULL;
}

static void
rescan(CustomScanState *node)
{
	State *s = (State *) node;

	release(s);
	bifang_custom_rescan_children(node);
	bf_program_forget(s->outputs->compiler->program);
	s->in_pass = s->in_batch = s->has_given = s->scanned = s->complete = false;
}

static void
end(CustomScanState *node)
{
	release((State *) node);
	bifang_custom_end_children(node);
}

static void
explain(CustomScanState *node, List *ancestors, ExplainState *es)
{
	const State *s = (const State *) node;
	const int64 spilled = s->spilled_bytes + (s->spool == NULL ? 0 : s->spool->file_bytes);

	if (s->pipeline != NULL)
		bifang_pipeline_explain(s->pipeline, es);
	bifang_explain_rows_taken(s->scan, es);
	if (s->count.partitioned > 0)
		ExplainPropertyInteger("Rows Partitioned", NULL, s->count.partitioned, es);
	if (s->count.pruned > 0)
		ExplainPropertyInteger("Groups Pruned", NULL, s->count.pruned, es);
	if (spilled > 0)
		ExplainPropertyInteger("Groups Spilled", "kB", spilled / 1024 + 1, es);
}

const BifangOutputs *
bifang_aggregate_outputs(PlanState *node)
{
	return ((State *) node)->outputs;
}

void
bifang_aggregate_feed(PlanState *node, BfFeeding *feeding)
{
	State *s = (State *) node;

	if (s->grouping != NULL)
		bf_grouping_feed(s->grouping, feeding);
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
