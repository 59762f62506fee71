/*
 * pg/aggregate/twice.c: aggregates as aggregates of finished ones; see aggregate.h.
 *
 *   count(x)   coalesce(sum(count(x))::bigint, 0)
 *   sum(x)     sum(sum(x))
 *   avg(x)     sum(sum(x)) / sum(count(x)), which is how the server ends an average
 *   var_pop(x) an expression of sums (variances.c), and so all its relatives
 *   min(x)     min(min(x)), and so all others whose state is a value
 *
 * Where all DISTINCT aggregates are counts, the node below has two columns for each. It gives
 * either the number of a group's values, or the values:
 *
 *   count(DISTINCT x)   count(DISTINCT values of x) + coalesce(sum(count(DISTINCT x))::bigint, 0)
 *
 * A percentile is the percentile of percentiles, and likewise a mode. The node below gives either
 * one row for a group, or each of its values. An array of percentiles is made of single ones.
 *
 * In all these cases the node adds the floats of a group in the order of their rows. With grouping
 * sets or with other DISTINCT aggregates it would not, so floats are refused there.
 */
#include "pg/aggregate/internal.h"

#include "pg/server/version.h"

#include "access/htup_details.h"
#include "catalog/pg_proc.h"
#include "catalog/pg_type.h"
#include "nodes/makefuncs.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"
#include "optimizer/tlist.h"
#include "utils/array.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"

#define FRACTIONS_MAX 128

typedef struct Rewrite
{
	PathTarget *below;
	List *outer;	   /* Aggref *, by the numbers that they get */
	bool whole_groups; /* the node below has the query's own groups */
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
	if (a->aggorder != NIL)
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
count_twice(Rewrite *r, const Aggref *a)
{
	CoalesceExpr *e = makeNode(CoalesceExpr);

	e->coalescetype = INT8OID;
	e->args = list_make2(bifang_call_of(F_INT8_NUMERIC, INT8OID,
										list_make1(twice(r, a, a->aggfnoid, INT8OID, true))),
						 makeConst(INT8OID, -1, InvalidOid, 8, Int64GetDatum(0), false, true));
	e->location = -1;
	return (Node *) e;
}

static Node *
average_twice(Rewrite *r, const Aggref *a, Oid sum, Oid type)
{
	Node *dividend = twice(r, a, sum, type, true);

	return bifang_call_of(F_NUMERIC_DIV, NUMERICOID,
						  list_make2(dividend, twice(r, a, F_COUNT_ANY, INT8OID, true)));
}

/* The server's own final function gets the count and the sum, which begins with 0. */
static Node *
float_average_twice(Rewrite *r, const Aggref *a)
{
	Aggref *sum = bifang_aggregate_finished(a);
	TargetEntry *value = linitial(sum->args);
	Aggref *count = bifang_aggregate_finished(a);
	CoalesceExpr *total = makeNode(CoalesceExpr);

	count->aggfnoid = F_COUNT_ANY;
	if (a->aggfnoid == F_AVG_FLOAT4)
		value->expr = (Expr *) makeFuncExpr(F_FLOAT8_FLOAT4, FLOAT8OID, list_make1(value->expr),
											InvalidOid, InvalidOid, COERCE_EXPLICIT_CAST);
	sum->aggfnoid = F_SUM_FLOAT8;
	sum->aggtranstype = FLOAT8OID;
	sum->aggargtypes = list_make1_oid(FLOAT8OID);
	total->coalescetype = FLOAT8OID;
	total->args =
		list_make2(twice(r, sum, F_SUM_FLOAT8, FLOAT8OID, false), bifang_float_constant(0));
	total->location = -1;
	return bifang_call_of(
		F_FLOAT8_AVG, FLOAT8OID,
		list_make1(bifang_array_of(
			FLOAT8ARRAYOID, FLOAT8OID,
			list_make3(
				bifang_call_of(F_FLOAT8_INT8, FLOAT8OID, list_make1(count_twice(r, count))),
				bifang_call_of(F_FLOAT8PL, FLOAT8OID, list_make2(bifang_float_constant(0), total)),
				bifang_float_constant(0)))));
}

/* To one with DISTINCT a row that comes twice makes no difference: its columns are keys below. */
static Node *
once(Rewrite *r, Aggref *a)
{
	r->failed |= contain_volatile_functions((Node *) a) || contain_subplans((Node *) a);
	add_new_columns_to_pathtarget(
		r->below, pull_var_clause((Node *) a, PVC_RECURSE_AGGREGATES | PVC_INCLUDE_PLACEHOLDERS));
	return numbered(r, bifang_aggregate_finished(a));
}

static Node *
distinct_count(Rewrite *r, const Aggref *a)
{
	Aggref *values = bifang_aggregate_finished(a);
	Aggref *outer = bifang_aggregate_finished(a);
	TargetEntry *value = linitial(outer->args);
	Node *of_values;

	values->aggsplit = AGGSPLIT_INITIAL_SERIAL;
	values->aggtype = exprType((Node *) value->expr);
	values->aggcollid = exprCollation((Node *) value->expr);
	add_new_column_to_pathtarget(r->below, (Expr *) values);
	value->expr = (Expr *) values;
	outer->aggfilter = NULL;
	of_values = numbered(r, outer);
	return bifang_call_of(F_INT8PL, INT8OID, list_make2(of_values, count_twice(r, a)));
}

static Node *rewrite(Node *node, Rewrite *r);

/* All its elements are NULL or none is, and in the first case the array is NULL itself. */
static Node *
percentiles(Rewrite *r, const Aggref *a)
{
	const Const *given = linitial(a->aggdirectargs);
	ArrayType *fractions =
		IsA(given, Const) && !given->constisnull ? DatumGetArrayTypeP(given->constvalue) : NULL;
	const Oid type = exprType((Node *) linitial_node(TargetEntry, a->args)->expr);
	CaseExpr *e = makeNode(CaseExpr);
	CaseWhen *when = makeNode(CaseWhen);
	NullTest *any = makeNode(NullTest);
	List *elements = NIL;

	if (fractions == NULL || ARR_NDIM(fractions) != 1 || ARR_LBOUND(fractions)[0] != 1 ||
		ARR_DIMS(fractions)[0] > FRACTIONS_MAX || array_contains_nulls(fractions) ||
		get_array_type(type) != a->aggtype)
	{
		r->failed = true;
		return (Node *) a;
	}
	for (int i = 0; i < ARR_DIMS(fractions)[0]; i++)
	{
		Aggref *one = copyObjectImpl(a);

		one->aggfnoid = a->aggfnoid == F_PERCENTILE_CONT__FLOAT8_FLOAT8
							? F_PERCENTILE_CONT_FLOAT8_FLOAT8
							: F_PERCENTILE_DISC_FLOAT8_ANYELEMENT;
		one->aggtype = type;
		one->aggargtypes = list_make2_oid(FLOAT8OID, type);
		one->aggdirectargs =
			list_make1(bifang_float_constant(((const double *) ARR_DATA_PTR(fractions))[i]));
		elements = lappend(elements, rewrite((Node *) one, r));
	}
	any->arg = linitial(elements);
	any->nulltesttype = IS_NOT_NULL;
	when->expr = (Expr *) any;
	when->result = (Expr *) bifang_array_of(a->aggtype, type, elements);
	e->casetype = a->aggtype;
	e->args = list_make1(when);
	e->defresult = (Expr *) makeNullConst(a->aggtype, -1, InvalidOid);
	return (Node *) e;
}

/* The aggregates in the expression have the node's columns in their arguments. */
static Node *
all_numbered(Node *node, Rewrite *r)
{
	if (node != NULL && IsA(node, Aggref))
		return numbered(r, copyObject((Aggref *) node));
	return expression_tree_mutator(node, all_numbered, r);
}

static Node *
variance_twice(Rewrite *r, const Aggref *a, const BifangAggregateFunction *f)
{
	Aggref *state = bifang_aggregate_finished(a);
	Node *of_sums;

	if (f->fold == BF_FOLD_SPREAD)
	{
		state->aggtype = FLOAT8ARRAYOID;
		add_new_column_to_pathtarget(r->below, (Expr *) state);
		return all_numbered(bifang_variance_of_states(f, (Expr *) state), r);
	}
	of_sums = bifang_variance_of_sums(f, a);
	r->failed |= of_sums == NULL;
	return of_sums == NULL ? (Node *) state : rewrite(of_sums, r);
}

static Node *
rewrite(Node *node, Rewrite *r)
{
	Aggref *a = (Aggref *) node;
	const BifangAggregateFunction *f;

	if (node == NULL || !IsA(node, Aggref))
		return expression_tree_mutator(node, rewrite, r);
	if (a->aggdistinct != NIL)
		return r->whole_groups ? distinct_count(r, a) : once(r, a);
	if (a->aggfnoid == F_PERCENTILE_CONT__FLOAT8_FLOAT8 ||
		a->aggfnoid == F_PERCENTILE_DISC__FLOAT8_ANYELEMENT)
		return percentiles(r, a);
	f = bifang_aggregate_function(a);
	r->failed |= !r->whole_groups &&
				 (a->aggorder != NIL || a->aggtype == FLOAT4OID || a->aggtype == FLOAT8OID);
	if (f != NULL && (f->squares || f->fold == BF_FOLD_SPREAD))
		return variance_twice(r, a, f);
	switch (f == NULL ? InvalidOid : a->aggfnoid)
	{
		case F_COUNT_:
		case F_COUNT_ANY: return count_twice(r, a);
		case F_SUM_INT2:
		case F_SUM_INT4:
			return bifang_call_of(F_INT8_NUMERIC, INT8OID,
								  list_make1(twice(r, a, a->aggfnoid, INT8OID, true)));
		case F_SUM_INT8:
		case F_SUM_NUMERIC: return twice(r, a, a->aggfnoid, NUMERICOID, true);
		case F_AVG_INT2: return average_twice(r, a, F_SUM_INT2, INT8OID);
		case F_AVG_INT4: return average_twice(r, a, F_SUM_INT4, INT8OID);
		case F_AVG_INT8: return average_twice(r, a, F_SUM_INT8, NUMERICOID);
		case F_AVG_NUMERIC: return average_twice(r, a, F_SUM_NUMERIC, NUMERICOID);
		case F_AVG_FLOAT4:
		case F_AVG_FLOAT8: return float_average_twice(r, a);
		default: break;
	}
	r->failed |= f == NULL || f->state != BIFANG_STATE_VALUE;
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
has_other_distinct(Node *node, void *context)
{
	if (node != NULL && IsA(node, Aggref))
		return ((Aggref *) node)->aggdistinct != NIL && !bifang_counts_values((Aggref *) node);
	return node != NULL && expression_tree_walker(node, has_other_distinct, NULL);
}

bool
bifang_aggregate_twice(List **exprs, List **having, BifangTwice how, PathTarget *below)
{
	Node *both = (Node *) list_make2(*exprs, *having);
	Rewrite r = {below,
				 .whole_groups = how == BIFANG_TWICE_OF_ROWS && !has_other_distinct(both, NULL),
				 .failed = is_restricted(both, NULL)};

	*exprs = (List *) rewrite((Node *) *exprs, &r);
	*having = (List *) rewrite((Node *) *having, &r);
	return !r.failed && !is_restricted((Node *) list_make2(*exprs, *having), NULL);
}
