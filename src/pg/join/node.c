/*
 * pg/join/node.c: see node.h.
 */
#include "pg/join/node.h"

#include "pg/join/internal.h"

#include "executor/executor.h"

#include "pg/scan/executor/explain.h"
#include "pg/scan/planner/top.h"
#include "pg/server/custom.h"

#define NODE_NAME "Vector Join"

typedef struct State
{
	CustomScanState css;
	BifangJoinSource source;
	int32 top_key; /* BF_EXPR_NONE: all rows are kept */
	const BfLane *lanes;
	int32 n;
	int32 next;
} State;

static List *
private_of(const State *s, BifangJoinPrivate member)
{
	return list_nth(((const CustomScan *) s->css.ss.ps.plan)->custom_private, member);
}

static void
begin(CustomScanState *node, EState *estate, int eflags)
{
	State *s = (State *) node;
	const List *top = private_of(s, BIFANG_ROWS_TOP);
	const int jit_flags = bifang_custom_begin_children(node, estate, eflags);

	bifang_join_source_begin(&s->source, private_of(s, BIFANG_ROWS_SPEC), node->custom_ps,
							 node->ss.ss_ScanTupleSlot->tts_tupleDescriptor->natts, 0);
	s->top_key =
		top == NIL
			? BF_EXPR_NONE
			: bifang_compile(s->source.pipeline->compiler, list_nth(top, BIFANG_TOP_KEY)).expr;
	bifang_join_source_ready(&s->source);
	estate->es_jit_flags = jit_flags;
}

static void
run(State *s)
{
	const List *top = private_of(s, BIFANG_ROWS_TOP);

	bifang_join_source_open(&s->source, 1);
	if (s->top_key != BF_EXPR_NONE)
	{
		s->source.side->how.top_key = s->top_key;
		s->source.side->how.top = (BfTop){intVal(list_nth(top, BIFANG_TOP_DESCENDING)),
										  intVal(list_nth(top, BIFANG_TOP_NULLS_FIRST)),
										  intVal(list_nth(top, BIFANG_TOP_LIMIT))};
	}
	bifang_join_source_read(&s->source, boolVal(private_of(s, BIFANG_ROWS_IN_ORDER)));
	bifang_side_seek(s->source.side, 0, 1);
}

static void
put_row(State *s, TupleTableSlot *slot)
{
	const int32 n = s->source.n_columns;

	for (int32 i = 0; i < n; i++)
	{
		const NullableDatum d =
			bifang_join_source_datum(&s->source, i, bf_lane_cell(&s->lanes[i], s->next),
									 s->lanes[n + i].data.ints[s->next] != 0);

		slot->tts_values[i] = d.value;
		slot->tts_isnull[i] = d.isnull;
	}
	s->next++;
	ExecStoreVirtualTuple(slot);
}

static TupleTableSlot *
exec(CustomScanState *node)
{
	State *s = (State *) node;
	TupleTableSlot *slot = ExecClearTuple(node->ss.ss_ScanTupleSlot);
	MemoryContext old;

	ResetExprContext(node->ss.ps.ps_ExprContext);
	if (s->source.side == NULL)
		run(s);
	if (s->next == s->n)
	{
		s->n = bifang_side_read(s->source.side, &s->lanes);
		s->next = 0;
	}
	old = MemoryContextSwitchTo(node->ss.ps.ps_ExprContext->ecxt_per_tuple_memory);
	if (s->n > 0)
		put_row(s, slot);
	MemoryContextSwitchTo(old);
	return bifang_custom_project(node, slot);
}

static void
rescan(CustomScanState *node)
{
	State *s = (State *) node;

	s->n = s->next = 0;
	if (s->source.side != NULL && node->ss.ps.chgParam == NULL)
	{
		bifang_side_seek(s->source.side, 0, 1);
		return;
	}
	bifang_join_source_rescan(&s->source);
	bifang_custom_rescan_children(node);
}

static void
end(CustomScanState *node)
{
	bifang_join_source_rescan(&((State *) node)->source);
	bifang_custom_end_children(node);
}

static void
explain(CustomScanState *node, List *ancestors, ExplainState *es)
{
	const BifangPipeline *p = ((State *) node)->source.pipeline;

	bifang_pipeline_explain(p, es);
	bifang_explain_rows_taken(p->scan, es);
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
bifang_join_node(void)
{
	static const CustomScanMethods methods = {NODE_NAME, create};

	return &methods;
}
