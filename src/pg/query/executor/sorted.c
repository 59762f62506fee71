/*
 * pg/query/executor/sorted.c: ORDER BY without sorting, where the rows are stored in that order.
 *
 *   Custom Scan (Stored Order)
 *     Sort                       passed by, if the order is proved
 *       Foreign Scan
 *
 * What files say of their order is no proof, logs say nothing, and a plan outlives both. So the
 * column itself is read first, which costs a small part of a sort and stops at the first row out of
 * place. If each unit is in order and no two overlap, the scan reads them one after the other.
 * For columns that are INT in lanes and have no NULL, and that ANALYZE has found in order.
 */
#include "pg/query/hooks.h"

#include "postgres.h"

#include "nodes/extensible.h"
#include "optimizer/cost.h"
#include "optimizer/optimizer.h"
#include "optimizer/paths.h"

#include "pg/query/planner/cost.h"
#include "pg/scan/read/internal.h"
#include "pg/scan/read/lanes.h"
#include "pg/query/executor/node.h"
#include "pg/query/planner/plan.h"
#include "pg/query/planner/top.h"
#include "pg/server/custom.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"

#define NODE_NAME "Stored Order"
#define CORRELATION_MIN 0.9999
/* Fewer rows are sorted before a second scan has begun. */
#define ROWS_MIN 10000
/* So many values are read in the time that it takes to sort a row. */
#define VALUES_PER_ROW 20

typedef struct State
{
	CustomScanState css;
	Var *column;
	BifangForm form;
	int64 flip; /* a value XOR this is its rank, and ranks ascend */
	int64 rank; /* of the last row */
	bool tried;
	bool proved;
} State;

/* Ranks; first > last: the unit has no rows. */
typedef struct Span
{
	int64 first;
	int64 last;
	BfScanUnit unit;
} Span;

/* ---- the proof ---- */

static bool
extend(Span *span, const BfFeed *f, int64 flip)
{
	const BfLane *l = f->lanes;
	bool in_order = true;
	int64 last = span->last;

	Assert(f->n_inputs == 1 && l->kind == BF_LANE_INT);
	BF_EACH_ROW(f->rows, f->n, {
		in_order &= bf_valid(l->valid, i) && (l->data.ints[i] ^ flip) >= last;
		last = l->data.ints[i] ^ flip;
	});
	span->first = Min(span->first, l->data.ints[bf_bits_next(f->rows, f->n, 0)] ^ flip);
	span->last = last;
	return in_order;
}

/* By a scan of the column alone, over the same work list. NULL: a unit is not in order. */
static Span *
find_spans(const State *s, ForeignScanState *node, BifangScan *of)
{
	const BfScanList *l = &of->work->list;
	BifangScan *scan = bifang_scan_new(of->cxt, node->ss.ss_currentRelation,
									   list_make1_int(s->column->varattno), NULL, &of->options);
	BifangCompiler *c = bifang_compiler_new(&node->ss, false);
	Span *spans = palloc_extended(l->n_units * sizeof *spans, MCXT_ALLOC_HUGE);
	bool in_order = bifang_compile(c, (Expr *) s->column).expr != BF_EXPR_NONE;
	BifangLanes *lanes;

	for (int32 i = 0; i < l->n_units; i++)
		spans[i] = (Span){PG_INT64_MAX, PG_INT64_MIN, l->units[i]};
	scan->work = of->work;
	scan->planned = true;
	bifang_scan_bind_columns(scan);
	lanes = bifang_lanes_new(scan, c);
	while (in_order && bifang_scan_next_batch(scan, NULL))
	{
		const BfFeed *f = bifang_lanes_load(lanes);

		in_order = f != NULL && extend(&spans[scan->open.unit - l->units], f, s->flip);
	}
	bifang_scan_stop(scan);
	bifang_counters_add(&of->count,
						&(BifangCounters){.io = scan->count.io, .deletes = scan->count.deletes});
	return in_order ? spans : NULL;
}

static int
compare_spans(const void *x, const void *y)
{
	const Span *a = x;
	const Span *b = y;

	return a->first != b->first ? (a->first < b->first ? -1 : 1)
								: (a->last > b->last) - (a->last < b->last);
}

static bool
put_in_order(const State *s, PlanState *ps)
{
	BifangScan *scan = bifang_node_of(ps) == NULL ? NULL : bifang_node_of(ps)->scan;
	BfScanList *l;
	Span *spans;

	if (scan == NULL || scan->again)
		return false;
	Assert(scan->count.units_read == 0 && scan->turn.shared == NULL);
	l = &bifang_scan_work(scan, ps->state->es_snapshot)->list;
	spans = ps->plan->plan_rows * VALUES_PER_ROW < l->totals.rows
				? NULL
				: find_spans(s, (ForeignScanState *) ps, scan);
	if (spans == NULL)
		return false;
	qsort(spans, l->n_units, sizeof *spans, compare_spans);
	for (int32 i = 1; i < l->n_units; i++)
		if (spans[i - 1].last > spans[i].first)
			return false;
	for (int32 i = 0; i < l->n_units; i++)
		l->units[i] = spans[i].unit;
	return true;
}

/* ---- the node ---- */

static void
begin(CustomScanState *node, EState *estate, int eflags)
{
	State *s = (State *) node;
	List *private = ((CustomScan *) node->ss.ps.plan)->custom_private;

	outerPlanState(node) = ExecInitNode(outerPlan(node->ss.ps.plan), estate, eflags);
	Assert(IsA(outerPlanState(node), SortState) &&
		   (eflags & (EXEC_FLAG_BACKWARD | EXEC_FLAG_MARK)) == 0);
	s->column = linitial(private);
	s->form = bifang_form(s->column->vartype, s->column->vartypmod);
	s->flip = boolVal(lsecond(private)) ? -1 : 0;
	s->rank = PG_INT64_MIN;
}

/* Somebody may replace a plain file between the two passes. */
static void
check_order(State *s, const BifangScan *scan)
{
	MemoryContext old = MemoryContextSwitchTo(s->css.ss.ps.ps_ExprContext->ecxt_per_tuple_memory);
	const BifangColumn *c = bifang_scan_column(scan, s->column->varattno);
	NullableDatum d = {c->values[scan->slice.row - 1], c->isnull[scan->slice.row - 1]};
	BfCell cell;

	if (d.isnull || !bifang_form_cell(&s->form, d, &cell) || (cell.v.i ^ s->flip) < s->rank)
		ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
						errmsg("files of \"%s\" have changed while they were read", scan->relname),
						errhint("Run the query again.")));
	s->rank = cell.v.i ^ s->flip;
	MemoryContextSwitchTo(old);
}

static TupleTableSlot *
exec(CustomScanState *node)
{
	State *s = (State *) node;
	PlanState *sort = outerPlanState(node);
	TupleTableSlot *row;

	if (!s->tried)
	{
		MemoryContext old = MemoryContextSwitchTo(node->ss.ps.state->es_query_cxt);

		s->tried = true;
		s->proved = put_in_order(s, outerPlanState(sort));
		MemoryContextSwitchTo(old);
	}
	row = ExecProcNode(s->proved ? outerPlanState(sort) : sort);
	if (s->proved && !TupIsNull(row))
		check_order(s, bifang_node_of(outerPlanState(sort))->scan);
	return bifang_custom_pass(node, row);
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
