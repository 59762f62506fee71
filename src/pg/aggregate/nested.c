/*
 * pg/aggregate/nested.c: the node of an aggregate over a grouped subquery; see aggregate.h.
 *
 * The subquery's own vector aggregate feeds its complete groups into this node's, on its threads.
 * Groups that it does not feed come up through the subquery's plan, and each becomes a state of its
 * own. That plan has a column for each of the node's.
 *
 * The side of a join is fed in the same way (join/groups.h).
 */
#include "pg/aggregate/internal.h"

#include "executor/executor.h"

#include "pg/server/custom.h"
#include "pg/server/error.h"
#include "pg/server/version.h"

#define NODE_NAME "Vector Aggregate of Groups"

typedef struct State
{
	CustomScanState css;
	PlanState *child;
	BifangOutputs *outputs;
	BfFeeding feeding; /* without a table, nothing can be computed */
	bool child_ended;
	BfStates ready;
	uint32 first; /* the group that the batch begins with */
	int32 next;	  /* of the batch */
} State;

static PlanState *
inner_aggregate(PlanState *ps)
{
	while (ps != NULL && !(IsA(ps, CustomScanState) &&
						   ((const CustomScan *) ps->plan)->methods == bifang_aggregate_node()))
		ps = IsA(ps, SubqueryScanState) ? ((SubqueryScanState *) ps)->subplan : outerPlanState(ps);
	if (ps == NULL)
		elog(ERROR, "an aggregate of groups has no vector aggregate below it");
	return ps;
}

static void
begin(CustomScanState *node, EState *estate, int eflags)
{
	State *s = (State *) node;
	const CustomScan *plan = (const CustomScan *) node->ss.ps.plan;
	const BifangOutputs *inner;
	BfError err = {0};

	estate->es_jit_flags = bifang_custom_begin_children(node, estate, eflags);
	s->child = linitial(node->custom_ps);
	inner = bifang_aggregate_outputs(inner_aggregate(s->child));
	s->outputs = bifang_outputs_over(plan->custom_private, inner);
	if (inner->why_not != NULL || s->outputs->why_not != NULL)
		return;
	s->feeding =
		(BfFeeding){s->outputs->aggregation, bifang_results_inputs(s->outputs->compiler, inner),
					list_length(s->outputs->compiler->inputs), s->outputs->condition};
	BIFANG_CHECK(bf_aggregate_new(s->outputs->compiler->arena, &s->outputs->aggregation,
								  &s->feeding.table, &err),
				 &err);
	bifang_aggregate_feed(inner_aggregate(s->child), &s->feeding);
}

BfFeeding *
bifang_feed_join(PlanState *child, const List *plan, const BifangForm *forms, int32 *values)
{
	const BifangOutputs *inner = bifang_aggregate_outputs(inner_aggregate(child));
	BifangCompiler *c = bifang_compiler_new(NULL, false);
	BfFeeding *feeding = palloc(sizeof *feeding);
	bool compiled = inner->why_not == NULL;
	ListCell *lc;

	*feeding = (BfFeeding){{.program = c->program}, .condition = BF_EXPR_NONE};
	foreach (lc, (List *) bifang_results_scaled(linitial(plan), inner))
	{
		const BifangTerm t = bifang_compile_even(c, lfirst(lc));
		const int i = foreach_current_index(lc);

		values[i] = t.expr;
		compiled &= t.expr != BF_EXPR_NONE && t.form.kind == forms[i].kind &&
					t.form.scale == forms[i].scale;
	}
	foreach (lc, (List *) bifang_results_scaled(lsecond(plan), inner))
	{
		feeding->condition = bifang_compile_clause(c, feeding->condition, lfirst(lc));
		compiled &= feeding->condition != BF_EXPR_NONE;
	}
	if (!compiled || bifang_results_are_ragged(c, inner))
		return NULL;
	feeding->inputs = bifang_results_inputs(c, inner);
	feeding->n_inputs = list_length(c->inputs);
	bifang_aggregate_feed(inner_aggregate(child), feeding);
	return feeding;
}

static bool
has_group(State *s)
{
	BfError err;

	if (s->next < s->ready.n || s->feeding.table == NULL)
		return s->next < s->ready.n;
	s->first += (uint32) s->ready.n;
	s->next = 0;
	bf_error_clear(&err);
	BIFANG_CHECK(bf_aggregate_states(s->feeding.table, s->first, &s->ready, &err), &err);
	return s->ready.n > 0;
}

static TupleTableSlot *
exec(CustomScanState *node)
{
	State *s = (State *) node;
	TupleTableSlot *slot = ExecClearTuple(node->ss.ss_ScanTupleSlot);
	TupleTableSlot *row = s->child_ended ? NULL : ExecProcNode(s->child);
	ExprContext *econtext = node->ss.ps.ps_ExprContext;
	MemoryContext old;

	row = TupIsNull(row) ? NULL : row;
	s->child_ended = row == NULL;
	if (row == NULL && !has_group(s))
		return slot;
	ResetExprContext(econtext);
	old = MemoryContextSwitchTo(econtext->ecxt_per_tuple_memory);
	for (int32 i = 0; i < s->outputs->n; i++)
	{
		const BifangOutput *o = &s->outputs->list[i];
		NullableDatum d = {0};

		if (row != NULL)
			d.value = slot_getattr(row, i + 1, &d.isnull);
		d = row == NULL ? bifang_output_of_group(o, &s->ready, s->next)
						: bifang_output_of_row(o, d);
		slot->tts_values[i] = d.value;
		slot->tts_isnull[i] = d.isnull;
	}
	MemoryContextSwitchTo(old);
	s->next += s->child_ended;
	return bifang_custom_project(node, ExecStoreVirtualTuple(slot));
}

static void
rescan(CustomScanState *node)
{
	State *s = (State *) node;

	bifang_custom_rescan_children(node);
	if (s->feeding.table != NULL)
		bf_aggregate_clear(s->feeding.table);
	s->child_ended = false;
	s->first = s->next = s->ready.n = 0;
}

static void
explain(CustomScanState *node, List *ancestors, ExplainState *es)
{
	if (es->analyze)
		ExplainPropertyInteger("Groups Fed", NULL, ((const State *) node)->feeding.fed, es);
}

static Node *
create(CustomScan *plan)
{
	static const CustomExecMethods methods = {
		NODE_NAME, begin, exec, bifang_custom_end_children, rescan, .ExplainCustomScan = explain};
	State *s = (State *) newNode(sizeof *s, T_CustomScanState);

	s->css.methods = &methods;
	return (Node *) s;
}

const CustomScanMethods *
bifang_nested_node(void)
{
	static const CustomScanMethods methods = {NODE_NAME, create};

	return &methods;
}
