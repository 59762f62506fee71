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
#include "pg/server/lists.h"
#include "pg/server/walkers.h"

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

static bool
has_whole_row(Node *node, void *context)
{
	if (node == NULL || IsA(node, Var))
		return node != NULL && ((const Var *) node)->varattno == InvalidAttrNumber;
	return IsA(node, Query) ? query_tree_walker((Query *) node, has_whole_row, NULL, 0)
							: expression_tree_walker(node, has_whole_row, NULL);
}

/* Hidden columns stand behind the others. Returns the new column's number. */
static AttrNumber
add_result(Query *q, Var *ctid, bool is_hidden)
{
	const int at = ExecCleanTargetListLength(q->targetList);

	q->targetList = list_insert_nth(
		q->targetList, at, makeTargetEntry((Expr *) ctid, 0, pstrdup(COLUMN_NAME), is_hidden));
	bifang_foreach_node (TargetEntry, target, q->targetList)
		target->resno = (AttrNumber) (foreach_current_index(target) + 1);
	return (AttrNumber) (at + 1);
}

/* Returns the ctid of the query's table, which each view on the way gets as a further column. */
static Var *
ctid_in(Query *q, Oid *table)
{
	const RangeTblRef *from = q->setOperations == NULL ? linitial(q->jointree->fromlist) : NULL;
	RangeTblEntry *rte = from != NULL ? rt_fetch(from->rtindex, q->rtable) : NULL;
	Var *inner;

	check_stack_depth();
	if (rte == NULL || q->rowMarks != NIL)
		return NULL;
	if (rte->relkind == RELKIND_RELATION && !has_subclass(rte->relid))
	{
		*table = rte->relid;
		return makeVar(from->rtindex, SelfItemPointerAttributeNumber, TIDOID, -1, InvalidOid, 0);
	}
	inner = rte->rtekind == RTE_SUBQUERY && !has_whole_row((Node *) q, NULL)
				? ctid_in(rte->subquery, table)
				: NULL;
	if (inner == NULL)
		return NULL;
	rte->eref->colnames = lappend(rte->eref->colnames, makeString(pstrdup(COLUMN_NAME)));
	return makeVar(from->rtindex, add_result(rte->subquery, inner, false), TIDOID, -1, InvalidOid,
				   0);
}

Oid
bifang_current_row_add_column(Query *q)
{
	Oid table = InvalidOid;
	Var *ctid = ctid_in(q, &table);

	if (ctid != NULL)
		(void) add_result(q, ctid, true);
	return table;
}

void
bifang_current_row_add_node(PlannedStmt *stmt, Oid table)
{
	CustomScan *scan = makeNode(CustomScan);
	Plan *plan = stmt->planTree;

	bifang_custom_cover(scan, plan, &node_methods);
	scan->scan.plan.initPlan = NIL;
	scan->flags = ExecSupportsBackwardScan(plan) ? CUSTOMPATH_SUPPORT_BACKWARD_SCAN : 0;
	bifang_foreach_node (RangeTblEntry, rte, stmt->rtable)
		if (rte->relid == table)
		{
			scan->custom_private =
				list_make2_int(foreach_current_index(rte) + 1,
							   ExecFindJunkAttributeInTlist(plan->targetlist, COLUMN_NAME));
			stmt->planTree = &scan->scan.plan;
			return;
		}
}

Plan **
bifang_top_of_plan(PlannedStmt *stmt)
{
	Plan *top = stmt->planTree;

	return IsA(top, CustomScan) && ((CustomScan *) top)->methods == &node_methods ? &top->lefttree
																				  : &stmt->planTree;
}
