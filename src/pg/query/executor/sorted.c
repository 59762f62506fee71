/*
 * pg/query/executor/sorted.c: ORDER BY without sorting, where the rows are stored in that order.
 *
 *   Custom Scan (Stored Order)
 *     Sort                       passed by, if the order is proved
 *       Foreign Scan
 *
 * The order is a property of the scan, which proves and checks it (bifang_scan_order_by). This node
 * only chooses between the scan and the Sort, which the plan has for the case that the proof fails.
 * For columns that are INT in lanes and have no NULL, and that ANALYZE has found in order.
 */
#include "pg/query/hooks.h"

#include "postgres.h"

#include "nodes/extensible.h"
#include "optimizer/optimizer.h"
#include "optimizer/paths.h"

#include "pg/query/planner/cost.h"
#include "pg/query/executor/internal.h"
#include "pg/query/planner/plan.h"
#include "pg/query/planner/top.h"
#include "pg/server/cursor.h"
#include "pg/server/custom.h"
#include "pg/server/settings.h"

#define NODE_NAME "Stored Order"
#define CORRELATION_MIN 0.9999
/* Fewer rows are sorted before a second scan has begun. */
#define ROWS_MIN 10000

typedef struct State
{
	CustomScanState css;
	bool is_cursor;
	bool tried;
	bool proved;
} State;

/* ---- the node ---- */

static void
begin(CustomScanState *node, EState *estate, int eflags)
{
	((State *) node)->is_cursor = bifang_starts_cursor();
	outerPlanState(node) = ExecInitNode(outerPlan(node->ss.ps.plan), estate, eflags);
	Assert(IsA(outerPlanState(node), SortState) &&
		   (eflags & (EXEC_FLAG_BACKWARD | EXEC_FLAG_MARK)) == 0);
}

/* A sort reads all rows before a setting can change, and a scan in stored order cannot resume. */
static bool
put_in_order(CustomScanState *node, PlanState *ps)
{
	List *private = ((CustomScan *) node->ss.ps.plan)->custom_private;

	return bifang_scan_of(ps) != NULL &&
		   !bifang_node_expects_changes((ForeignScanState *) ps, ((State *) node)->is_cursor) &&
		   bifang_scan_order_by(bifang_scan_of(ps), ((ScanState *) ps)->ss_currentRelation,
								ps->state->es_snapshot, linitial(private),
								boolVal(lsecond(private)), ps->plan->plan_rows);
}

static TupleTableSlot *
exec(CustomScanState *node)
{
	State *s = (State *) node;
	PlanState *sort = outerPlanState(node);

	if (!s->tried)
	{
		MemoryContext old = MemoryContextSwitchTo(node->ss.ps.state->es_query_cxt);

		s->tried = true;
		s->proved = put_in_order(node, outerPlanState(sort));
		MemoryContextSwitchTo(old);
	}
	return bifang_custom_pass(node, ExecProcNode(s->proved ? outerPlanState(sort) : sort));
}

static void
end(CustomScanState *node)
{
	ExecEndNode(outerPlanState(node));
}

/* A sort that has not run takes its input for unread. */
static void
rescan(CustomScanState *node)
{
	ExecReScan(outerPlanState(node));
	if (((State *) node)->proved)
		ExecReScan(outerPlanState(outerPlanState(node)));
	((State *) node)->proved = false;
}

static Node *
create(CustomScan *plan)
{
	static const CustomExecMethods methods = {NODE_NAME, begin, exec, end, rescan};
	State *s = (State *) newNode(sizeof *s, T_CustomScanState);

	s->css.methods = &methods;
	return (Node *) s;
}

static const CustomScanMethods node_methods = {NODE_NAME, create};

bool
bifang_plan_is_stored_order(const Plan *plan)
{
	return IsA(plan, CustomScan) && ((const CustomScan *) plan)->methods == &node_methods;
}

/* ---- planning ---- */

static Plan *
make_plan(PlannerInfo *root, RelOptInfo *rel, CustomPath *path, List *tlist, List *clauses,
		  List *children)
{
	return bifang_custom_over(linitial(children), tlist, path->custom_private, &node_methods);
}

/* A sort reads all rows before it gives one; without it, that must make no difference. */
static bool
only_sorts(PlannerInfo *root, RelOptInfo *rel)
{
	const Query *q = root->parse;

	return root->sort_pathkeys != NIL && root->query_pathkeys == root->sort_pathkeys &&
		   q->commandType == CMD_SELECT && q->rowMarks == NIL && !q->hasAggs &&
		   !root->hasPseudoConstantQuals && bms_membership(root->all_baserels) == BMS_SINGLETON &&
		   rel->lateral_relids == NULL &&
		   !contain_volatile_functions((Node *) rel->baserestrictinfo) &&
		   bifang_top_plan(root, rel) == NIL;
}

void
bifang_add_sorted_path(PlannerInfo *root, RelOptInfo *rel, const RangeTblEntry *rte)
{
	static const CustomPathMethods methods = {"bifang", make_plan};
	CustomPath *custom;
	Var *column;
	Path *scan;
	Path *sort;
	bool descending;

	if (!bifang_stored_order || rte->inh || !bifang_plan_is_ours(rel) || rel->rows < ROWS_MIN ||
		!only_sorts(root, rel))
		return;
	column = bifang_order_column(root, rel, &descending);
	if (column == NULL ||
		bifang_correlation(rte->relid, column->varattno) * (descending ? -1 : 1) <
			CORRELATION_MIN ||
		find_ec_member_matching_expr(linitial_node(PathKey, root->sort_pathkeys)->pk_eclass,
									 (Expr *) column, rel->relids) == NULL)
		return;
	scan = bifang_plan_scan(root, rel);
	sort =
		(Path *) create_sort_path(root, rel, scan, list_make1(linitial(root->sort_pathkeys)), -1);
	custom = bifang_custom_path_over(sort, &methods);
	custom->path.startup_cost = scan->startup_cost + rel->rows * cpu_operator_cost;
	custom->path.total_cost = scan->total_cost + rel->rows * cpu_operator_cost;
	custom->custom_private = list_make2(column, makeBoolean(descending));
	add_path(rel, &custom->path);
}

void
bifang_sorted_init(void)
{
	RegisterCustomScanMethods(&node_methods);
}
