/*
 * pg/aggregate/variances.c: variances and deviations as expressions of other aggregates; see
 * internal.h.
 */
#include "pg/aggregate/internal.h"

#include "catalog/pg_aggregate.h"
#include "catalog/pg_collation.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/optimizer.h"
#include "parser/parse_coerce.h"
#include "utils/fmgroids.h"

#include "pg/server/host.h"

static bool
is_of_sample(const BifangAggregateFunction *f)
{
	return strstr(f->name, "_pop") == NULL;
}

static bool
is_deviation(const BifangAggregateFunction *f)
{
	return strstr(f->name, "stddev") != NULL;
}

static Aggref *
aggregate(Oid function, Oid type, Oid state_type, List *args)
{
	Aggref *a = makeNode(Aggref);
	ListCell *lc;

	a->aggfnoid = function;
	a->aggtype = type;
	a->aggtranstype = state_type;
	a->aggkind = AGGKIND_NORMAL;
	a->aggno = a->aggtransno = a->location = -1;
	foreach (lc, args)
	{
		a->aggargtypes = lappend_oid(a->aggargtypes, exprType(lfirst(lc)));
		a->args =
			lappend(a->args, makeTargetEntry(lfirst(lc), (AttrNumber) list_length(a->aggargtypes),
											 NULL, false));
	}
	return a;
}

/* Of a function whose result has the type of its first argument. */
static Node *
op(Oid function, Node *a, Node *b)
{
	return bifang_call_of(function, exprType(a), b == NULL ? list_make1(a) : list_make2(a, b));
}

static Node *
int_constant(int32 value)
{
	return (Node *) makeConst(INT4OID, -1, InvalidOid, 4, Int32GetDatum(value), false, true);
}

static Node *
either(Node *condition, Node *then, Node *otherwise)
{
	CaseExpr *e = makeNode(CaseExpr);
	CaseWhen *when = makeNode(CaseWhen);

	when->expr = (Expr *) condition;
	when->result = (Expr *) then;
	e->casetype = exprType(otherwise);
	e->args = list_make1(when);
	e->defresult = (Expr *) otherwise;
	return (Node *) e;
}

/* Floats -------------------------------------------------------------------------------------- */

static Node *
element(Expr *state, int32 number)
{
	SubscriptingRef *e = makeNode(SubscriptingRef);

	e->refcontainertype = FLOAT8ARRAYOID;
	e->refelemtype = e->refrestype = FLOAT8OID;
	e->reftypmod = -1;
	e->refupperindexpr = list_make1(int_constant(number));
	e->refexpr = state;
	return (Node *) e;
}

static Node *
float_sum(Node *value)
{
	return (Node *) aggregate(F_SUM_FLOAT8, FLOAT8OID, FLOAT8OID, list_make1(value));
}

static Node *
codeviations(Node *y, Node *x)
{
	return (Node *) aggregate(F_REGR_SXY, FLOAT8OID, FLOAT8ARRAYOID, list_make2(y, x));
}

/* A part has n values with the sum s and the mean m, and all parts have the mean M. The squared
 * deviations between the parts are sum(n * (m - M)^2) = regr_sxy(s, m) - M * regr_sxy(n, m). That
 * is exactly 0 for one part, and does not subtract large squares. */
Node *
bifang_variance_of_states(const BifangAggregateFunction *f, Expr *state)
{
	static const Oid finals[2][2] = {{F_FLOAT8_VAR_POP, F_FLOAT8_VAR_SAMP},
									 {F_FLOAT8_STDDEV_POP, F_FLOAT8_STDDEV_SAMP}};
	Node *n = element(state, 1);
	Node *sum = element(state, 2);
	Node *mean = bifang_call_of(F_FLOAT8_AVG, FLOAT8OID, list_make1(state));
	Node *total_mean = op(F_FLOAT8DIV, float_sum(sum), float_sum(n));
	Node *between =
		op(F_FLOAT8MI, codeviations(sum, mean), op(F_FLOAT8MUL, total_mean, codeviations(n, mean)));
	Node *deviations = op(F_FLOAT8PL, float_sum(element(state, 3)),
						  op(F_FLOAT8LARGER, between, bifang_float_constant(0)));
	Node *result = bifang_call_of(
		finals[is_deviation(f)][is_of_sample(f)], FLOAT8OID,
		list_make1(bifang_array_of(FLOAT8ARRAYOID, FLOAT8OID,
								   list_make3(float_sum(n), float_sum(sum), deviations))));

	return either(
		bifang_call_of(F_FLOAT8GT, BOOLOID, list_make2(float_sum(n), bifang_float_constant(0))),
		result, (Node *) makeNullConst(FLOAT8OID, -1, InvalidOid));
}

/* Integers and numerics ----------------------------------------------------------------------- */

static Node *
as_numeric(Node *value)
{
	return coerce_to_target_type(NULL, value, exprType(value), NUMERICOID, -1, COERCION_IMPLICIT,
								 COERCE_EXPLICIT_CAST, -1);
}

static Node *
numeric_constant(int value)
{
	return (Node *) makeConst(NUMERICOID, -1, InvalidOid, -1, bifang_numeric_of(value, 0), false,
							  false);
}

static Node *
of_same_rows(Aggref *made, const Aggref *a)
{
	made->aggfilter = a->aggfilter;
	return (Node *) made;
}

/* Only operators are compiled. */
static Node *
square_of(Node *x)
{
	return bifang_operation("*", NUMERICOID, x, x);
}

/* The server rounds the root once, to the scale of the variance. sqrt() has a scale of its own, so
 * it gets so many digits that its rounding cannot reach the second one. */
static Node *
root_of(Node *variance)
{
	CoerceViaIO *text = makeNode(CoerceViaIO);
	CoalesceExpr *scale = makeNode(CoalesceExpr);
	Node *length;

	/* NaN has none. */
	scale->coalescetype = INT4OID;
	scale->args =
		list_make2(bifang_call_of(F_SCALE, INT4OID, list_make1(variance)), int_constant(0));
	text->arg = (Expr *) variance;
	text->resulttype = TEXTOID;
	text->resultcollid = C_COLLATION_OID;
	text->coerceformat = COERCE_EXPLICIT_CAST;
	length = bifang_call_of(F_OCTET_LENGTH_TEXT, INT4OID, list_make1(text));
	return op(F_ROUND_NUMERIC_INT4,
			  op(F_SQRT_NUMERIC,
				 op(F_ROUND_NUMERIC_INT4, variance, op(F_INT4MUL, length, int_constant(4))), NULL),
			  (Node *) scale);
}

/* (n * sum(x * x) - sum(x) * sum(x)) / (n * (n - 1)), as the server computes it. */
Node *
bifang_variance_of_sums(const BifangAggregateFunction *f, const Aggref *a)
{
	Node *x = as_numeric((Node *) linitial_node(TargetEntry, a->args)->expr);
	Node *n = as_numeric(of_same_rows(aggregate(F_COUNT_ANY, INT8OID, INT8OID, list_make1(x)), a));
	Node *sum = of_same_rows(aggregate(F_SUM_NUMERIC, NUMERICOID, INTERNALOID, list_make1(x)), a);
	Node *squares = of_same_rows(
		aggregate(F_SUM_NUMERIC, NUMERICOID, INTERNALOID, list_make1(square_of(x))), a);
	Node *dividend = op(F_NUMERIC_SUB, op(F_NUMERIC_MUL, n, squares), op(F_NUMERIC_MUL, sum, sum));
	Node *divisor = op(F_NUMERIC_MUL, n, op(F_NUMERIC_SUB, n, numeric_constant(is_of_sample(f))));
	Node *variance = op(F_NUMERIC_DIV, dividend, divisor);
	Node *zero = numeric_constant(0);
	BifangCompiler *c = bifang_compiler_new(NULL, true);
	const BifangTerm square = bifang_compile(c, (Expr *) square_of(x));

	bifang_arena_free(c->arena);
	if (square.expr == BF_EXPR_NONE || square.form.kind != BF_LANE_INT)
		return NULL;
	return either(bifang_call_of(F_NUMERIC_EQ, BOOLOID, list_make2(divisor, zero)),
				  (Node *) makeNullConst(NUMERICOID, -1, InvalidOid),
				  either(bifang_call_of(F_NUMERIC_EQ, BOOLOID, list_make2(dividend, zero)), zero,
						 is_deviation(f) ? root_of(variance) : variance));
}
