/*
 * pg/aggregate/twice.c: aggregates as aggregates of finished ones; see aggregate.h.
 *
 *   count(x)   coalesce(sum(count(x))::bigint, 0)
 *   sum(x)     sum(sum(x))
 *   avg(x)     sum(sum(x)) / sum(count(x)), which is how the server ends an average
 *   min(x)     min(min(x)), and so all others whose state is a value
 *
 * Where all DISTINCT aggregates are count(DISTINCT x) of one column, the node below may hold every
 * x of a group once, and then gives their number instead of them:
 *
 *   count(DISTINCT x)   count(DISTINCT x) + coalesce(sum(count(DISTINCT x))::bigint, 0)
 *
 * A percentile is the percentile of percentiles. The node below gives either one row for a group,
 * or each of its values.
 *
 * Nodes further up look for the query's own expressions. A node that does nothing presents the
 * columns as those.
 */
#include "pg/aggregate/internal.h"

#include "pg/server/custom.h"
#include "pg/server/version.h"

#include "access/htup_details.h"
#include "catalog/pg_proc.h"
#include "catalog/pg_type.h"
#include "executor/executor.h"
#include "nodes/makefuncs.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"
#include "optimizer/tlist.h"
#include "utils/fmgroids.h"
#include "utils/syscache.h"

#define NODE_NAME "Regrouped"

typedef struct Rewrite
{
	PathTarget *below;
	List *outer;	 /* Aggref *, by the numbers that they get */
	bool one_column; /* all DISTINCT aggregates count one column, which is no key */
	bool has_distinct;
	bool has_percentile;
	bool failed;
} Rewrite;

/* ---- expressions ---- */

Aggref *
bifang_aggregate_finished(const Aggref *a)
{
	Aggref *copy = copyObjectImpl(a);

	copy->aggno = copy->aggtransno = -1;
	bifang_aggref_unsorted(copy);
	return copy;
}

/* The executor wants numbers without gaps. */
static Node *
numbered(Rewrite *r, Aggref *a)
{
	a->aggno = a->aggtransno = 0;
	while (a->aggno < list_length(r->outer) && !equal(a, list_nth(r->outer, a->aggno)))
		a->aggtransno = ++a->aggno;
	if (a->aggno == list_length(r->outer))
		r->outer = lappend(r->outer, a);
	return (Node *) a;
}

/* `function` of the arguments of `a`, computed below; and above the same again, or the sum. */
static Node *
twice(Rewrite *r, const Aggref *a, Oid function, Oid type, bool summed)
{
	Aggref *inner = bifang_aggregate_finished(a);
	Aggref *outer = bifang_aggregate_finished(a);

	inner->aggfnoid = function;
	inner->aggtype = type;
	add_new_column_to_pathtarget(r->below, (Expr *) inner);
	outer->args = list_make1(makeTargetEntry((Expr *) inner, 1, NULL, false));
	outer->aggargtypes = list_make1_oid(type);
	if (a->aggdirectargs != NIL)
	{
		outer->aggargtypes = a->aggargtypes;
		linitial_node(TargetEntry, outer->args)->ressortgroupref =
			linitial_node(SortGroupClause, a->aggorder)->tleSortGroupRef;
	}
	outer->aggfilter = NULL;
	outer->aggstar = false;
	outer->aggdistinct = NIL;
	if (summed)
	{
		Assert(type == INT8OID || type == NUMERICOID);
		outer->aggfnoid = type == INT8OID ? F_SUM_INT8 : F_SUM_NUMERIC;
		outer->aggtype = NUMERICOID;
		outer->aggtranstype = INTERNALOID;
	}
	return numbered(r, outer);
}

static Node *
call(Oid function, Oid type, List *args)
{
	return (Node *) makeFuncExpr(function, type, args, InvalidOid, InvalidOid,
								 COERCE_EXPLICIT_CALL);
}

static Node *
count_twice(Rewrite *r, const Aggref *a)
{
	CoalesceExpr *e = makeNode(CoalesceExpr);

	e->coalescetype = INT8OID;
	e->args = list_make2(
		call(F_INT8_NUMERIC, INT8OID, list_make1(twice(r, a, a->aggfnoid, INT8OID, true))),
		makeConst(INT8OID, -1, InvalidOid, 8, Int64GetDatum(0), false, true));
	e->location = -1;
	return (Node *) e;
}

static Node *
average_twice(Rewrite *r, const Aggref *a, Oid sum, Oid type)
{
	Node *dividend = twice(r, a, sum, type, true);

	return call(F_NUMERIC_DIV, NUMERICOID,
				list_make2(dividend, twice(r, a, F_COUNT_ANY, INT8OID, true)));
}

/* To one with DISTINCT a row that comes twice makes no difference: its columns are keys below. */
static Node *
once(Rewrite *r, Aggref *a)
{
	r->failed |= contain_volatile_functions((Node *) a) || contain_subplans((Node *) a);
	add_new_columns_to_pathtarget(
		r->below, pull_var_clause((Node *) a, PVC_RECURSE_AGGREGATES | PVC_INCLUDE_PLACEHOLDERS));
	r->has_distinct = true;
	return numbered(r, r->one_column ? bifang_aggregate_finished(a) : copyObject(a));
}

static Node *
distinct(Rewrite *r, Aggref *a)
{
	Node *of_rows = once(r, a);

	if (!r->one_column || !bifang_counts_column(a))
		return of_rows;
	return call(F_INT8PL, INT8OID, list_make2(of_rows, count_twice(r, a)));
}

static Node *
rewrite(Node *node, Rewrite *r)
{
	Aggref *a = (Aggref *) node;
	const BifangAggregateFunction *f;

	if (node == NULL || !IsA(node, Aggref))
		return expression_tree_mutator(node, rewrite, r);
	if (a->aggdistinct != NIL)
		return distinct(r, a);
	f = bifang_aggregate_function(a);
	if (f != NULL && f->fold == BF_FOLD_PERCENTILE)
	{
		r->has_percentile = true;
		return twice(r, a, a->aggfnoid, a->aggtype, false);
	}
	switch (f == NULL ? InvalidOid : a->aggfnoid)
	{
		case F_COUNT_:
		case F_COUNT_ANY: return count_twice(r, a);
		case F_SUM_INT2:
		case F_SUM_INT4:
			return call(F_INT8_NUMERIC, INT8OID,
						list_make1(twice(r, a, a->aggfnoid, INT8OID, true)));
		case F_SUM_INT8:
		case F_SUM_NUMERIC: return twice(r, a, a->aggfnoid, NUMERICOID, true);
		case F_AVG_INT2: return average_twice(r, a, F_SUM_INT2, INT8OID);
		case F_AVG_INT4: return average_twice(r, a, F_SUM_INT4, INT8OID);
		case F_AVG_INT8: return average_twice(r, a, F_SUM_INT8, NUMERICOID);
		case F_AVG_NUMERIC: return average_twice(r, a, F_SUM_NUMERIC, NUMERICOID);
		default: break;
	}
	/* Results of floats depend on the order of rows. */
	r->failed |= f == NULL || f->state != BIFANG_STATE_VALUE || a->aggtype == FLOAT4OID ||
				 a->aggtype == FLOAT8OID;
	return twice(r, a, a->aggfnoid, a->aggtype, false);
}

static bool
has_privileges(Oid function, void *context)
{
	HeapTuple tuple;
	bool has;

	if (function >= FirstGenbkiObjectId)
		return false;
	tuple = SearchSysCache1(PROCOID, ObjectIdGetDatum(function));
	Assert(HeapTupleIsValid(tuple));
	has = !heap_attisnull(tuple, Anum_pg_proc_proacl, NULL);
	ReleaseSysCache(tuple);
	return has;
}

/* The executor asks who may call the functions that it sees, not those of the query. */
static bool
is_restricted(Node *node, void *context)
{
	return node != NULL && (check_functions_in_node(node, has_privileges, NULL) ||
							expression_tree_walker(node, is_restricted, NULL));
}

static bool
count_one_column(Node *exprs, const PathTarget *below)
{
	const Expr *column = NULL;
	ListCell *lc;

	foreach (lc, pull_var_clause(exprs, PVC_INCLUDE_AGGREGATES | PVC_RECURSE_WINDOWFUNCS |
											PVC_INCLUDE_PLACEHOLDERS))
	{
		const Aggref *a = lfirst(lc);

		if (!IsA(a, Aggref) || a->aggdistinct == NIL)
			continue;
		if (!bifang_counts_column(a) ||
			(column != NULL && !equal(column, linitial_node(TargetEntry, a->args)->expr)))
			return false;
		column = linitial_node(TargetEntry, a->args)->expr;
	}
	return !list_member(below->exprs, column);
}

bool
bifang_aggregate_twice(List **exprs, List **having, bool sets, PathTarget *below)
{
	Rewrite r = {below, .failed = is_restricted((Node *) list_make2(*exprs, *having), NULL)};

	r.one_column = !sets && count_one_column((Node *) list_make2(*exprs, *having), below);
	*exprs = (List *) rewrite((Node *) *exprs, &r);
	*having = (List *) rewrite((Node *) *having, &r);
	r.failed |= r.has_percentile && (sets || r.has_distinct);
	return !r.failed && !is_restricted((Node *) list_make2(*exprs, *having), NULL);
}

/* ---- the node ---- */

static void
begin(CustomScanState *node, EState *estate, int eflags)
{
	outerPlanState(node) = ExecInitNode(outerPlan(node->ss.ps.plan), estate, eflags);
}

static TupleTableSlot *
exec(CustomScanState *node)
{
	return bifang_custom_pass(node, ExecProcNode(outerPlanState(node)));
}

static void
end(CustomScanState *node)
{
	ExecEndNode(outerPlanState(node));
}

static void
rescan(CustomScanState *node)
{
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

const CustomScanMethods *
bifang_regrouped_node(void)
{
	static const CustomScanMethods methods = {NODE_NAME, create};

	return &methods;
}

static Plan *
make_plan(PlannerInfo *root, RelOptInfo *rel, CustomPath *path, List *tlist, List *clauses,
		  List *children)
{
	return bifang_custom_over(linitial(children), tlist, NIL, bifang_regrouped_node());
}

static const CustomPathMethods path_methods = {"bifang", make_plan};

bool
bifang_path_regroups(const Path *p)
{
	return IsA(p, CustomPath) && ((const CustomPath *) p)->methods == &path_methods;
}

Path *
bifang_regrouped_path(Path *top)
{
	Path *p = &bifang_custom_path_over(top, &path_methods)->path;

	Assert(list_length(top->pathtarget->exprs) == list_length(top->parent->reltarget->exprs));
	p->pathtarget = top->parent->reltarget;
	return equal(top->pathtarget->exprs, p->pathtarget->exprs) ? top : p;
}
