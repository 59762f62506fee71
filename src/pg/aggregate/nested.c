/*
 * pg/aggregate/nested.c: the node of an aggregate over a grouped subquery; see aggregate.h.
 *
 * The subquery's own vector aggregate feeds its complete groups into this node's, on its threads.
 * Groups that it does not feed come up through the subquery's plan, and each becomes a state of its
 * own. That plan has a column for each of the node's.
 */
#include "pg/aggregate/internal.h"

#include "executor/executor.h"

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
	BfGrouping *grouping;
	BfError err = {0};

	/* A sort that could rewind would not run the aggregate below it again, which feeds this one. */
	s->child = ExecInitNode(linitial(plan->custom_plans), estate, eflags & ~EXEC_FLAG_REWIND);
	node->custom_ps = list_make1(s->child);
	inner = bifang_aggregate_outputs(inner_aggregate(s->child), &grouping);
	s->outputs = bifang_outputs_over(plan->custom_private, inner);
	if (grouping == NULL || s->outputs->why_not != NULL)
		return;
	s->feeding =
		(BfFeeding){s->outputs->aggregation, bifang_results_inputs(s->outputs->compiler, inner),
					list_length(s->outputs->compiler->inputs), s->outputs->condition};
	BIFANG_CHECK(bf_aggregate_new(s->outputs->compiler->arena, &s->outputs->aggregation,
								  &s->feeding.table, &err),
				 &err);
	bf_grouping_feed(grouping, &s->feeding);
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
	econtext->ecxt_scantuple = ExecStoreVirtualTuple(slot);
	return node->ss.ps.ps_ProjInfo == NULL ? slot : ExecProject(node->ss.ps.ps_ProjInfo);
}

static void
rescan(CustomScanState *node)
{
	State *s = (State *) node;

	if (node->ss.ps.chgParam != NULL)
		UpdateChangedParamSet(s->child, node->ss.ps.chgParam);
	ExecReScan(s->child);
	if (s->feeding.table != NULL)
		bf_aggregate_clear(s->feeding.table);
	s->child_ended = false;
	s->first = s->next = s->ready.n = 0;
}

static void
end(CustomScanState *node)
{
	ExecEndNode(((State *) node)->child);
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
	static const CustomExecMethods methods = {NODE_NAME, begin,	 exec,
											  end,		 rescan, .ExplainCustomScan = explain};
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
