/*
 * pg/query/vector/node/join_range.c: finds the bounds of a range join in its conditions; see
 * internal.h.
 *
 * A bound is an inequality between an expression of each side, which a condition implies. It only
 * chooses the pairs that the conditions then test. So a bound may admit too much, and a row for
 * which its expression fails is paired with all rows: the conditions decide whether that is an
 * error.
 */
#include "pg/query/vector/node/internal.h"

#include "access/transam.h"
#include "utils/fmgroids.h"

#include "pg/query/subquery/subquery.h"
#include "pg/query/vector/fragment/keys.h"
#include "pg/server/built_in.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/walkers.h"

typedef struct Bound
{
	Expr *operands[2]; /* by side */
	int lesser;		   /* the side */
	bool strict;
	bool null_admits; /* the condition may hold where an operand is NULL */
	Oid collation;
} Bound;

/* Inequalities -------------------------------------------------------------------------------- */

/* Returns -1 unless the expression has columns of exactly one side. */
static int
side_of(const Expr *e)
{
	const bool has_first = !bms_is_empty(bifang_columns_of(e, OUTER_VAR, NULL));
	const bool has_second = !bms_is_empty(bifang_columns_of(e, INNER_VAR, NULL));

	return has_first == has_second ? -1 : has_second;
}

static BifangForm
form_of(const Expr *e)
{
	return bifang_field_of((const Node *) e).form;
}

/* The operators compare two of these types in the later one. Returns 0 for other types. */
static int
precision_of_time(Oid type)
{
	return type == DATEOID ? 1 : type == TIMESTAMPOID ? 2 : type == TIMESTAMPTZOID ? 3 : 0;
}

static bool
has_order(const BifangForm *f, Oid collation)
{
	if (f->type == TEXTOID || f->type == BPCHAROID)
		return OidIsValid(collation);
	return f->type == NUMERICOID || f->type == INTERVALOID || bifang_form_is_network(f) ||
		   bifang_form_orders(f, collation);
}

/* Gives two operands lanes that compare as they do. Returns false if there are none. */
static bool
make_comparable(Expr **operands, Oid collation)
{
	const BifangForm a = form_of(operands[0]);
	const BifangForm b = form_of(operands[1]);

	if (a.type != b.type && precision_of_time(a.type) > 0 && precision_of_time(b.type) > 0)
	{
		const int narrow = precision_of_time(b.type) < precision_of_time(a.type);

		operands[narrow] = bifang_cast(operands[narrow], narrow == 0 ? b.type : a.type);
		return operands[narrow] != NULL;
	}
	return has_order(&a, collation) &&
		   (a.type == b.type || (bifang_is_integer(a.type) && bifang_is_integer(b.type)) ||
			(a.kind == BF_LANE_FLOAT && b.kind == BF_LANE_FLOAT) ||
			(bifang_form_is_network(&a) && bifang_form_is_network(&b)));
}

/* A bound is computed for all rows, even if a condition would have guarded its expression. */
static bool
is_harmless(Expr *e)
{
	return bifang_may_defer_errors((Node *) e) ||
		   (!bifang_wants_guard((Node *) e, NULL) && !bifang_fails_by_parameter((Node *) e, NULL));
}

/* `b` has the other members. */
static List *
add_inequality(List *bounds, Expr *less, Expr *greater, Bound b)
{
	b.lesser = side_of(less);
	if (b.lesser < 0 || side_of(greater) != !b.lesser || !is_harmless(less) ||
		!is_harmless(greater))
		return bounds;
	b.operands[b.lesser] = less;
	b.operands[!b.lesser] = greater;
	return make_comparable(b.operands, b.collation)
			   ? lappend(bounds, bifang_copy_bytes(&b, sizeof b))
			   : bounds;
}

/* Conditions ---------------------------------------------------------------------------------- */

static List *
add_comparison(List *bounds, const OpExpr *op, bool null_admits)
{
	const char *name =
		IsA(op, OpExpr) && op->opno < FirstGenbkiObjectId && list_length(op->args) == 2
			? get_opname(op->opno)
			: "";
	const bool is_greater = name[0] == '>';

	if ((name[0] != '<' && !is_greater) || (name[1] != '\0' && strcmp(name + 1, "=") != 0))
		return bounds;
	return add_inequality(bounds, list_nth(op->args, is_greater), list_nth(op->args, !is_greater),
						  (Bound){.strict = name[1] == '\0', null_admits, op->inputcollid});
}

/* Returns the comparison in `x IS NULL OR y < x`, where NULL is an open end; else NULL. */
static const OpExpr *
open_comparison(const Expr *e)
{
	const List *arms = is_orclause(e) ? ((const BoolExpr *) e)->args : NIL;

	for (int i = 0; i < 2 && list_length(arms) == 2; i++)
	{
		const OpExpr *op = list_nth(arms, i);
		const NullTest *test = list_nth(arms, 1 - i);

		if (!IsA(op, OpExpr) || !IsA(test, NullTest) || test->nulltesttype != IS_NULL ||
			test->argisrow)
			continue;
		bifang_foreach (Expr, arg, op->args)
			if (equal(bifang_strip_relabel(arg), bifang_strip_relabel(test->arg)))
				return op;
	}
	return NULL;
}

/* The least and the greatest value of a point, a range, a period or a network. */
typedef struct Extent
{
	Expr *low;
	Expr *high;
} Extent;

static Extent
extent_of_point(Expr *e)
{
	return (Extent){e, e};
}

static Expr *
call_of(Oid function, Oid type, List *args)
{
	return (Expr *) makeFuncExpr(function, type, args, InvalidOid, InvalidOid,
								 COERCE_EXPLICIT_CALL);
}

/* An open end is the type's extreme, so that NULL stands only for a range without values. */
static Expr *
end_of_range(Expr *range, bool is_upper)
{
	const Oid type = get_range_subtype(form_of(range).type);
	const char *extreme = type == INT4OID ? (is_upper ? "2147483647" : "-2147483648")
						  : type == INT8OID
							  ? (is_upper ? "9223372036854775807" : "-9223372036854775808")
						  : !is_upper		   ? "-infinity"
						  : type == NUMERICOID ? "NaN"
											   : "infinity";

	return bifang_case_when(
		call_of(is_upper ? F_UPPER_INF_ANYRANGE : F_LOWER_INF_ANYRANGE, BOOLOID, list_make1(range)),
		bifang_cast((Expr *) makeConst(UNKNOWNOID, -1, InvalidOid, -2, CStringGetDatum(extreme),
									   false, false),
					type),
		call_of(is_upper ? F_UPPER_ANYRANGE : F_LOWER_ANYRANGE, type, list_make1(range)));
}

static Extent
extent_of_range(Expr *range)
{
	return (Extent){end_of_range(range, false), end_of_range(range, true)};
}

/* The server's own index scans have these bounds. */
static Extent
extent_of_network(Expr *network)
{
	Expr *last = call_of(F_BROADCAST, INETOID, list_make1(network));

	return (Extent){
		call_of(F_NETWORK, CIDROID, list_make1(network)),
		call_of(F_SET_MASKLEN_INET_INT4, INETOID, list_make2(last, bifang_number(INT4OID, -1)))};
}

static Expr *
extreme_of(MinMaxOp which, List *args)
{
	MinMaxExpr *e = makeNode(MinMaxExpr);

	e->minmaxtype = form_of(linitial(args)).type;
	e->op = which;
	e->args = args;
	e->location = -1;
	return (Expr *) e;
}

/* OVERLAPS takes the ends of a period in either order. */
static Extent
extent_of_period(const List *args, int first)
{
	List *ends = list_make2(list_nth(args, first), list_nth(args, first + 1));

	return (Extent){extreme_of(IS_LEAST, ends), extreme_of(IS_GREATEST, ends)};
}

static List *
add_overlap(List *bounds, Extent a, Extent b)
{
	bounds = add_inequality(bounds, a.low, b.high, (Bound){});
	return add_inequality(bounds, b.low, a.high, (Bound){});
}

/* A user's range type may have an order of its own. */
static bool
is_built_in_range(const Expr *e)
{
	return form_of(e).type < FirstGenbkiObjectId;
}

static List *
add_condition(List *bounds, const Expr *e)
{
	const Oid function = bifang_function_of(e);
	const List *args = bifang_arguments_of(e);
	const int outer = function == F_ELEM_CONTAINED_BY_RANGE || function == F_NETWORK_SUB ||
					  function == F_NETWORK_SUBEQ;

	switch (function)
	{
		case F_RANGE_CONTAINS_ELEM:
		case F_ELEM_CONTAINED_BY_RANGE:
			return is_built_in_range(list_nth(args, outer))
					   ? add_overlap(bounds, extent_of_range(list_nth(args, outer)),
									 extent_of_point(list_nth(args, !outer)))
					   : bounds;
		case F_RANGE_OVERLAPS:
			return is_built_in_range(linitial(args))
					   ? add_overlap(bounds, extent_of_range(linitial(args)),
									 extent_of_range(lsecond(args)))
					   : bounds;
		case F_NETWORK_SUB:
		case F_NETWORK_SUBEQ:
		case F_NETWORK_SUP:
		case F_NETWORK_SUPEQ:
			return add_overlap(bounds, extent_of_network(list_nth(args, outer)),
							   extent_of_point(list_nth(args, !outer)));
		case F_OVERLAPS_TIMESTAMP_TIMESTAMP_TIMESTAMP_TIMESTAMP:
		case F_OVERLAPS_TIMESTAMPTZ_TIMESTAMPTZ_TIMESTAMPTZ_TIMESTAMPTZ:
			return add_overlap(bounds, extent_of_period(args, 0), extent_of_period(args, 2));
		default:
			return open_comparison(e) != NULL ? add_comparison(bounds, open_comparison(e), true)
											  : add_comparison(bounds, (const OpExpr *) e, false);
	}
}

static List *
bounds_of(const List *conditions)
{
	List *bounds = NIL;

	bifang_foreach (const Expr, condition, conditions)
		bounds = add_condition(bounds, condition);
	return bounds;
}

List *
bifang_join_range_exprs(const List *conditions, int side)
{
	List *exprs = NIL;

	bifang_foreach (Bound, bound, bounds_of(conditions))
		exprs = lappend(exprs, bound->operands[side]);
	return exprs;
}

/* The choice ---------------------------------------------------------------------------------- */

static bool
is_range_or_network(const Node *e)
{
	return type_is_range(exprType(e)) || exprType(e) == INETOID || exprType(e) == CIDROID;
}

/* Making ranges and taking their ends counts as arithmetic. */
static bool
is_more_than_arithmetic(Node *e, void *context)
{
	const List *args = e != NULL && IsA(e, FuncExpr) ? ((FuncExpr *) e)->args : NIL;

	if (e != NULL &&
		(IsA(e, CaseExpr) || IsA(e, MinMaxExpr) || IsA(e, List) || IsA(e, RelabelType) ||
		 (args != NIL && (is_range_or_network(e) || is_range_or_network(linitial(args))))))
		return expression_tree_walker(e, is_more_than_arithmetic, context);
	return bifang_fails_within_range(e, NULL);
}

/* An equality spares the conditions most rows, which a bound would not. So a bound beside one must
 * be cheap, and fail only with errors that can be dropped. */
static List *
bounds_beside_keys(const List *bounds)
{
	List *cheap = NIL;

	bifang_foreach (Bound, bound, bounds)
	{
		Node *operands = (Node *) list_make2(bound->operands[0], bound->operands[1]);

		if (bifang_may_defer_errors(operands) && !is_more_than_arithmetic(operands, NULL))
			cheap = lappend(cheap, bound);
	}
	return cheap;
}

/* Two bounds on the same expression make a narrow range. Next best are two on the same columns. */
static int
affinity(const Bound *a, const Bound *b)
{
	int sum = 0;

	for (int side = 0; side < 2; side++)
		sum += 2 * equal(a->operands[side], b->operands[side]) +
			   bms_overlap(bifang_columns_of(a->operands[side], 0, NULL),
						   bifang_columns_of(b->operands[side], 0, NULL));
	return sum;
}

/* Sets chosen[side] to a bound in which that side is the lesser, or leaves it NULL. */
static void
choose_bounds(const List *bounds, Bound **chosen)
{
	bifang_foreach (Bound, bound, bounds)
		if (chosen[bound->lesser] == NULL)
			chosen[bound->lesser] = bound;
	bifang_foreach (Bound, a, bounds)
		bifang_foreach (Bound, b, a->lesser == 0 ? bounds : NIL)
			if (b->lesser == 1 && affinity(a, b) > affinity(chosen[0], chosen[1]))
			{
				chosen[0] = a;
				chosen[1] = b;
			}
}

/* Lanes --------------------------------------------------------------------------------------- */

/* An operand as a field of its side. */
typedef struct Computed
{
	Expr *expr;
	Expr *var;
	int32 failed; /* see bifang_fragment_attempt; BF_JOIN_NO_LANE for a column */
} Computed;

/* `c` has the side's other operand, which is often the same. */
static void
compute(BifangFragment *f, Expr *e, Computed *c)
{
	Expr *over_fields = bifang_fragment_resolve(f, e);

	if (equal(e, c->expr))
		return;
	*c = (Computed){e, bifang_strip_relabel(over_fields), BF_JOIN_NO_LANE};
	if (!IsA(c->var, Var))
		c->var = bifang_fragment_attempt(f, over_fields, &c->failed);
}

/* Returns -1 for a numeric that does not stand as an integer. */
static int
scale_of(const BifangFragment *f, const Expr *var)
{
	const BifangForm *form = &bifang_fragment_field(f, var)->form;

	return bifang_form_is_scaled(form) ? form->scale : -1;
}

/* If one numeric stands as an integer, the other is rounded to its scale, which may make it equal.
 * Otherwise their keys are searched. */
static void
align_numerics(const BifangJoin *j, Expr **vars, Bound *b, BfJoinOperand *lanes)
{
	const int scales[] = {scale_of(j->sides[0], vars[0]), scale_of(j->sides[1], vars[1])};
	const int other = scales[1] < scales[0];
	BifangFragment *f = j->sides[other];

	if (scales[0] != scales[1])
	{
		List *args = list_make2(vars[other], bifang_number(INT4OID, scales[!other]));

		vars[other] = bifang_fragment_extend(f, call_of(F_ROUND_NUMERIC_INT4, NUMERICOID, args));
		lanes[other].lane = bifang_fragment_field(f, vars[other])->lane;
		b->strict = false;
	}
	if (scales[!other] >= 0 && scale_of(f, vars[other]) == scales[!other])
		return;
	for (int side = 0; side < 2; side++)
		lanes[side].lane =
			bifang_fragment_surrogate(j->sides[side], vars[side], BIFANG_SURROGATE_KEY);
}

static BfJoinBound
build_bound(const BifangJoin *j, Bound *b, Computed *computed)
{
	const BfCollation *collation = NULL;
	BfJoinOperand lanes[2];
	BifangField field;
	Expr *vars[2];

	if (b == NULL)
		return (BfJoinBound){.build.lane = BF_JOIN_NO_LANE};
	for (int side = 0; side < 2; side++)
	{
		compute(j->sides[side], b->operands[side], &computed[side]);
		vars[side] = computed[side].var;
		lanes[side] = (BfJoinOperand){bifang_fragment_field(j->sides[side], vars[side])->lane,
									  b->null_admits ? BF_JOIN_EVERY_NULL : computed[side].failed};
	}
	field = bifang_field_of((Node *) b->operands[0]);
	if (field.form.type == NUMERICOID)
		align_numerics(j, vars, b, lanes);
	else
		collation = bifang_collation_of(&field, b->collation);
	return (BfJoinBound){lanes[j->build], lanes[!j->build], b->strict, collation};
}

/* A join without an equality has one of constants. */
static bool
has_keys(const BifangJoin *j)
{
	bifang_foreach (const OpExpr, equality, j->equalities)
		if (side_of(linitial(equality->args)) >= 0)
			return true;
	return false;
}

const BfJoinRange *
bifang_join_range(const BifangJoin *j)
{
	Computed computed[2] = {};
	Bound *chosen[2] = {};
	const List *bounds = bounds_of(j->conditions);
	BfJoinRange *range;

	if (has_keys(j))
		bounds = bounds_beside_keys(bounds);
	if (bounds == NIL)
		return NULL;
	choose_bounds(bounds, chosen);
	range = palloc(sizeof *range);
	range->upper = build_bound(j, chosen[j->build], computed);
	range->lower = build_bound(j, chosen[!j->build], computed);
	return range;
}
