/*
 * pg/query/vector/executor/current_row.c: keeps WHERE CURRENT OF working for a cursor over a heap
 * table whose subqueries have become joins.
 *
 * The server takes a cursor's current row from a scan at the top of its plan, and does not look
 * below a join. So the query gets ctid as a hidden column, and the node "Current Row" on top
 * presents itself as that scan.
 */
#include "pg/query/vector/executor/internal.h"

#include "catalog/pg_inherits.h"

#include "pg/server/custom.h"

#define NODE_NAME "Current Row"
#define COLUMN_NAME "current row"

static void
begin(CustomScanState *node, EState *estate, int eflags)
{
	const CustomScan *plan = (const CustomScan *) node->ss.ps.plan;

	outerPlanState(node) = ExecInitNode(outerPlan(plan), estate, eflags);
	node->ss.ss_currentRelation =
		ExecOpenScanRelation(estate, (Index) linitial_int(plan->custom_private), eflags);
}

static TupleTableSlot *
exec(CustomScanState *node)
{
	const int column = lsecond_int(((const CustomScan *) node->ss.ps.plan)->custom_private);
	TupleTableSlot *slot = bifang_custom_pass(node, ExecProcNode(outerPlanState(node)));

	if (TupIsNull(slot))
		return slot;
	slot->tts_tid = *(ItemPointer) DatumGetPointer(slot->tts_values[column - 1]);
	slot->tts_tableOid = RelationGetRelid(node->ss.ss_currentRelation);
	return slot;
}

static void
end(CustomScanState *node)
{
	ExecEndNode(outerPlanState(node));
}

static void
rescan(CustomScanState *node)
{
	ExecClearTuple(node->ss.ss_ScanTupleSlot);
	ExecReScan(outerPlanState(node));
}

static Node *
create(CustomScan *plan)
{
	static const CustomExecMethods methods = {NODE_NAME, begin, exec, end, rescan};
	CustomScanState *node = makeNode(CustomScanState);

	node->methods = &methods;
	return (Node *) node;
}

static const CustomScanMethods node_methods = {NODE_NAME, create};

int
bifang_current_row_add_column(Query *q)
{
	const RangeTblRef *from = q->setOperations == NULL ? linitial(q->jointree->fromlist) : NULL;
	const RangeTblEntry *rte = from != NULL ? rt_fetch(from->rtindex, q->rtable) : NULL;
	Var *ctid;

	if (rte == NULL || rte->relkind != RELKIND_RELATION || has_subclass(rte->relid) ||
		q->rowMarks != NIL)
		return 0;
	ctid = makeVar(from->rtindex, SelfItemPointerAttributeNumber, TIDOID, -1, InvalidOid, 0);
	q->targetList = lappend(
		q->targetList, makeTargetEntry((Expr *) ctid, (AttrNumber) (list_length(q->targetList) + 1),
									   pstrdup(COLUMN_NAME), true));
	return from->rtindex;
}

Plan *
bifang_current_row_over(Plan *plan, int table)
{
	CustomScan *scan = makeNode(CustomScan);

	bifang_custom_cover(scan, plan, &node_methods);
	scan->scan.plan.initPlan = NIL;
	scan->flags = ExecSupportsBackwardScan(plan) ? CUSTOMPATH_SUPPORT_BACKWARD_SCAN : 0;
	scan->custom_private =
		list_make2_int(table, ExecFindJunkAttributeInTlist(plan->targetlist, COLUMN_NAME));
	return &scan->scan.plan;
}

Plan **
bifang_top_of_plan(PlannedStmt *stmt)
{
	Plan *top = stmt->planTree;

	return IsA(top, CustomScan) && ((CustomScan *) top)->methods == &node_methods ? &top->lefttree
																				  : &stmt->planTree;
}
