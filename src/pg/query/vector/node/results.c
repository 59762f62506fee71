/*
 * pg/query/vector/node/results.c: the core's calls for a BifangCall, and its value; see calls.h.
 */
#include "pg/query/vector/node/calls.h"

#include "access/htup_details.h"
#include "catalog/pg_aggregate.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"

#include "pg/server/lists.h"

/* The square of a number with more digits may not fit 64 bits. */
#define SQUARE_DIGITS_MAX 9
/* No formula overflows or underflows if its floats are 0, or lie between this and its inverse. */
#define MODERATE_FLOAT_MAX 1e70
/* The server's state of an average: the count, the sum and the squared deviations. */
#define STATE_FLOATS_MIN 3

/* Arguments ----------------------------------------------------------------------------------- */

static Expr *
general(Expr *numeric)
{
	return bifang_function_call(F_NUMERIC_UPLUS, list_make1(numeric));
}

static Expr *
square_of(Expr *e)
{
	const BifangField field = bifang_field_of((Node *) e);
	const bool is_short =
		field.form.type == NUMERICOID
			? field.typmod >= VARHDRSZ && (field.typmod - VARHDRSZ) >> 16 <= SQUARE_DIGITS_MAX
			: field.form.type != INT8OID;

	e = bifang_cast(e, NUMERICOID);
	return bifang_operation("*", is_short ? e : general(e), e);
}

/* Integers take less room than the floats that are made of them, and have the same order. */
static Expr *
without_float_cast(Expr *e)
{
	const FuncExpr *cast = (const FuncExpr *) e;

	return IsA(e, FuncExpr) && (cast->funcid == F_FLOAT8_INT2 || cast->funcid == F_FLOAT8_INT4 ||
								cast->funcid == F_FLOAT8_INT8)
			   ? linitial(cast->args)
			   : e;
}

static List *
unfiltered_arguments(const BifangCall *call)
{
	Expr *x = call->args == NIL ? NULL : linitial(call->args);
	Expr *marker = bifang_number(INT8OID, 1);

	if (x == NULL)
		return call->filter != NULL ? list_make1(marker) : NIL;
	if ((call->kind == BF_CALL_MODE || call->kind == BF_CALL_ARRAY) &&
		getBaseType(bifang_type_of(x)) == NUMERICOID)
		x = general(x);
	if (call->kind == BF_CALL_ARRAY || call->kind == BF_CALL_JSON_ARRAY || call->otherwise != NULL)
		return list_make2(x, marker);
	if (call->kind == BF_CALL_FIRST)
		return list_concat(list_make2(x, marker), bifang_row_key_exprs(call->order));
	if (call->kind == BF_CALL_REGRESSION)
		return list_make2(lsecond(call->args), x);
	if (call->formula != NULL && call->type == FLOAT8OID)
		return list_make1(bifang_cast(x, FLOAT8OID));
	if (call->kind == BF_CALL_VARIANCE)
		return list_make2(x, square_of(x));
	return lcons(call->continuous ? without_float_cast(x) : x, list_copy_tail(call->args, 1));
}

List *
bifang_call_arguments(const BifangCall *call)
{
	List *args = unfiltered_arguments(call);
	ListCell *lc;

	foreach (lc, args)
		lfirst(lc) = bifang_case_when(call->filter, lfirst(lc), NULL);
	return args;
}

/* Calls --------------------------------------------------------------------------------------- */

/* Returns the lane of its first result. */
static int32
add_call(BifangCalls *all, BfCall call)
{
	BfLaneKind kinds[BF_CALL_LANES_MAX];
	const int32 first = all->n_lanes;

	all->n_lanes += bf_call_results(&call, all->input->op->shape, kinds);
	all->list = lappend(all->list, memcpy(palloc(sizeof call), &call, sizeof call));
	return first;
}

const BfCall *
bifang_calls_array(const BifangCalls *all)
{
	BfCall *calls = palloc(list_length(all->list) * sizeof *calls);

	for (int i = 0; i < list_length(all->list); i++)
		calls[i] = *(const BfCall *) list_nth(all->list, i);
	return calls;
}

static Expr *
result_like(BifangCalls *all, BifangField field, int32 lane)
{
	field.lane = lane;
	return bifang_fragment_add(all->results, field);
}

static Expr *
result_of_type(BifangCalls *all, Oid type, Oid collation, int32 lane)
{
	return result_like(all, (BifangField){type, -1, collation, bifang_form(type, -1)}, lane);
}

static BfCall
over_lanes(BfCall call, const BifangField *field, int32 n_lanes)
{
	for (call.n_lanes = 0; call.n_lanes < n_lanes; call.n_lanes++)
		call.lanes[call.n_lanes] = field->lane + call.n_lanes;
	return call;
}

static BfCall
over_fields(const BifangCalls *all, BfCall call, const List *vars)
{
	for (call.n_lanes = 0; call.n_lanes < list_length(vars); call.n_lanes++)
		call.lanes[call.n_lanes] =
			bifang_fragment_field(all->input, list_nth(vars, call.n_lanes))->lane;
	return call;
}

/* BF_CALL_ANY and BF_CALL_FIRST take one lane at a time, and so does a window that takes members
 * from another row.
 */
Expr *
bifang_calls_pick(BifangCalls *all, BfCall how, const Expr *var)
{
	const BifangField *field = bifang_fragment_field(all->input, var);
	const int32 n =
		how.kind == BF_CALL_ANY || how.kind == BF_CALL_FIRST || field->form.members != NULL
			? 1
			: bifang_field_lanes(field);
	const int32 first = all->n_lanes;

	for (BifangField part = *field; part.lane < field->lane + bifang_field_lanes(field);
		 part.lane += n)
		(void) add_call(all, over_lanes(how, &part, n));
	return result_like(all, *field, first);
}

static Expr *
add_count(BifangCalls *all, const List *vars)
{
	return result_of_type(all, INT8OID, InvalidOid,
						  add_call(all, over_fields(all, (BfCall){BF_CALL_COUNT}, vars)));
}

/* A sum shows as many digits as the longest of its terms. */
static Expr *
add_sum(BifangCalls *all, const Expr *var)
{
	BifangField field = *bifang_fragment_field(all->input, var);
	const BfCall sum = {BF_CALL_SUM, .scale = field.form.scale,
						.single = field.form.type == FLOAT4OID};
	const int32 lane =
		add_call(all, over_lanes(sum, &field, 1 + bifang_form_is_scaled(&field.form)));

	if (field.ragged)
		(void) add_call(all, (BfCall){BF_CALL_MAX, 1, {field.lane + 2}});
	if (field.form.type == INT2OID || field.form.type == INT4OID)
		return result_of_type(all, INT8OID, InvalidOid, lane);
	field.form = field.form.type == INT8OID ? bifang_form_numeric(0) : field.form;
	return result_like(
		all, (BifangField){field.form.type, -1, InvalidOid, field.form, field.ragged}, lane);
}

/* Without a collation, the order of texts does not matter. */
static Expr *
add_extreme(BifangCalls *all, const BifangCall *call, Expr *var)
{
	const BifangField *field;
	BfCall how = {call->kind};

	if (bifang_fragment_field(all->input, var)->ragged)
		var = bifang_fragment_extend(all->input, general(var));
	field = bifang_fragment_field(all->input, var);
	if (OidIsValid(call->collation) || field->form.type == NUMERICOID ||
		field->form.type == INTERVALOID || bifang_form_is_network(&field->form))
		how.collation = bifang_collation_of(field, call->collation);
	how.descending = call->kind == BF_CALL_MODE && bifang_row_key_descends(linitial(call->order));
	return bifang_calls_pick(all, how, var);
}

/* A numeric in two lanes is counted as a row would be, and so NULL is too. */
static Expr *
add_distinct_count(BifangCalls *all, List *vars)
{
	BfCall call = {BF_CALL_COUNT_DISTINCT};
	List *lanes = NIL;
	Expr *count;

	bifang_foreach (Expr, var, vars)
		lanes = bifang_equality_lanes(all->input, var, lanes);
	bifang_foreach_int (lane, lanes)
		call.lanes[call.n_lanes++] = lane;
	count = result_of_type(all, INT8OID, InvalidOid, add_call(all, call));
	if (list_length(vars) > 1 || call.n_lanes == 1)
		return count;
	return bifang_case_when(bifang_operation("<", add_count(all, vars), add_count(all, NIL)),
							bifang_operation("-", count, bifang_number(INT8OID, 1)), count);
}

static Expr *
add_percentile(BifangCalls *all, const BifangCall *call, List *vars, const Const *fraction)
{
	const Oid element = get_element_type(call->type);
	BfCall how = {call->kind, .fraction = DatumGetFloat8(fraction->constvalue)};

	if (call->kind == BF_CALL_SORTED_PERCENTILE)
		return bifang_calls_pick(all, how, linitial(vars));
	how.descending = bifang_row_key_descends(linitial(call->order));
	how.continuous = call->continuous;
	return result_of_type(all, OidIsValid(element) ? element : call->type, InvalidOid,
						  add_call(all, over_fields(all, how, vars)));
}

static Expr *
add_percentiles(BifangCalls *all, const BifangCall *call, List *vars)
{
	ArrayExpr *array = makeNode(ArrayExpr);

	bifang_foreach (const Const, fraction, call->fractions)
		array->elements = lappend(array->elements, add_percentile(all, call, vars, fraction));
	if (!OidIsValid(get_element_type(call->type)))
		return linitial(array->elements);
	array->array_typeid = call->type;
	array->element_typeid = get_element_type(call->type);
	array->array_collid = call->collation;
	array->location = -1;
	return bifang_case_when(bifang_null_check(linitial(array->elements), IS_NOT_NULL),
							(Expr *) array, NULL);
}

static Expr *
add_of_other_row(BifangCalls *all, const BifangCall *call, List *vars)
{
	const BfCall how = {call->kind, .number = call->number};
	Expr *value = bifang_calls_pick(all, how, linitial(vars));
	if (call->otherwise == NULL)
		return value;
	return bifang_case_when(
		bifang_null_check(bifang_calls_pick(all, how, lsecond(vars)), IS_NOT_NULL), value,
		call->otherwise);
}

/* `vars` are the value, the marker of the rows that count, and the keys. */
static Expr *
add_first(BifangCalls *all, const BifangCall *call, List *vars)
{
	const int32 marker = bifang_fragment_field(all->input, lsecond(vars))->lane;
	List *order = NIL;

	bifang_foreach (BifangRowKey, key, call->order)
		order = bifang_order_lanes(all->input, list_nth(vars, foreach_current_index(key) + 2), key,
								   order);
	bifang_foreach (const BfSortKey, key, order)
		(void) add_call(all, (BfCall){BF_CALL_FIRST_KEY,
									  1 + (foreach_current_index(key) == 0),
									  {key->lane, marker},
									  .descending = key->descending,
									  .nulls_first = key->nulls_first,
									  .collation = key->collation});
	return bifang_calls_pick(all, (BfCall){BF_CALL_FIRST}, linitial(vars));
}

/* Formulas ------------------------------------------------------------------------------------ */

static Expr *
apply(char symbol, Expr *x, Expr *y)
{
	const char name[] = {symbol, '\0'};

	if (symbol == '?')
		return bifang_case_when(bifang_operation("<>", y, bifang_number(bifang_type_of(y), 0)), x,
								NULL);
	return symbol == '|' ? bifang_coalesce(x, y) : bifang_operation(name, x, y);
}

static Expr *
value_of_formula(const BifangCall *call, const List *results)
{
	List *stack = NIL;

	for (const char *p = call->formula; *p != '\0'; p++)
	{
		if (*p >= 'A' && *p <= 'F')
			stack = lcons(bifang_cast(list_nth(results, *p - 'A'), call->type), stack);
		else if (*p == '0' || *p == '1')
			stack = lcons(bifang_number(call->type, *p - '0'), stack);
		else if (*p == 'r')
			linitial(stack) =
				call->type == NUMERICOID
					? bifang_root_of(linitial(stack))
					: bifang_function_call(F_SQRT_FLOAT8, list_make1(linitial(stack)));
		else if (*p != ' ')
		{
			lsecond(stack) = apply(*p, lsecond(stack), linitial(stack));
			stack = list_delete_first(stack);
		}
	}
	return linitial(stack);
}

static Expr *
float_of(double value)
{
	return (Expr *) makeConst(FLOAT8OID, -1, InvalidOid, sizeof value, Float8GetDatum(value), false,
							  true);
}

static Expr *
is_extreme(Expr *x)
{
	Expr *size = bifang_function_call(F_ABS_FLOAT8, list_make1(x));

	return make_andclause(list_make2(
		bifang_operation("<>", x, float_of(0)),
		make_orclause(list_make2(bifang_operation("<", size, float_of(1 / MODERATE_FLOAT_MAX)),
								 bifang_operation(">", size, float_of(MODERATE_FLOAT_MAX))))));
}

static Oid
final_function_of(Oid aggregate)
{
	HeapTuple tuple = SearchSysCache1(AGGFNOID, ObjectIdGetDatum(aggregate));
	Oid function;

	if (!HeapTupleIsValid(tuple))
		elog(ERROR, "cache lookup failed for aggregate %u", aggregate);
	function = ((Form_pg_aggregate) GETSTRUCT(tuple))->aggfinalfn;
	ReleaseSysCache(tuple);
	return function;
}

/* The operators of a formula raise errors for overflow and underflow, and the server's final
 * functions do not. So groups with extreme floats get the final function's value. */
static Expr *
value_of_floats(const BifangCall *call, const List *results)
{
	ArrayExpr *state = makeNode(ArrayExpr);
	List *tests = NIL;

	state->array_typeid = FLOAT8ARRAYOID;
	state->element_typeid = FLOAT8OID;
	state->location = -1;
	bifang_foreach (Expr, result, results)
	{
		state->elements = lappend(state->elements, bifang_cast(result, FLOAT8OID));
		if (foreach_current_index(result) > 0)
			tests = lappend(tests, is_extreme(llast(state->elements)));
	}
	while (list_length(state->elements) < STATE_FLOATS_MIN)
		state->elements = lappend(state->elements, float_of(0));
	return bifang_case_when(
		list_length(tests) == 1 ? linitial(tests) : make_orclause(tests),
		bifang_function_call(final_function_of(call->function), list_make1(state)),
		value_of_formula(call, results));
}

/* Returns the results that the call's formula is over. */
static List *
add_moments(BifangCalls *all, const BifangCall *call, List *vars)
{
	List *results = NIL;
	int32 lane;

	if (call->kind == BF_CALL_SUM || call->type == NUMERICOID)
	{
		for (int i = 0; i < list_length(vars); i++)
			results = lappend(results, add_sum(all, list_nth(vars, i)));
		return lcons(add_count(all, list_make1(linitial(vars))), results);
	}
	for (lane = add_call(all, over_fields(all, (BfCall){call->kind}, vars)); lane < all->n_lanes;
		 lane++)
		results = lappend(
			results, result_of_type(all, results == NIL ? INT8OID : FLOAT8OID, InvalidOid, lane));
	return results;
}

static Expr *
add_value(BifangCalls *all, const BifangCall *call, List *vars)
{
	BfCall plain = {call->kind, .number = call->number};

	if (call->formula != NULL)
		return (call->type == FLOAT8OID ? value_of_floats
										: value_of_formula)(call, add_moments(all, call, vars));
	switch (call->kind)
	{
		case BF_CALL_SUM: return add_sum(all, linitial(vars));
		case BF_CALL_MIN:
		case BF_CALL_MAX:
		case BF_CALL_MODE: return add_extreme(all, call, linitial(vars));
		case BF_CALL_COUNT_DISTINCT: return add_distinct_count(all, vars);
		case BF_CALL_FIRST: return add_first(all, call, vars);
		case BF_CALL_SORTED_PERCENTILE:
		case BF_CALL_PERCENTILE: return add_percentiles(all, call, vars);
		case BF_CALL_LEAD_LAG:
		case BF_CALL_NTH:
		case BF_CALL_LAST: return add_of_other_row(all, call, vars);
		case BF_CALL_ARRAY: plain.array = bifang_array_layout(get_element_type(call->type)); break;
		default: break;
	}
	return result_of_type(all, call->type, call->collation,
						  add_call(all, over_fields(all, plain, vars)));
}

/* The value may have the type of an argument that is only compatible with the function's. */
Expr *
bifang_calls_add(BifangCalls *all, const BifangCall *call, List *vars)
{
	Expr *value = add_value(all, call, vars);

	return bifang_type_of(value) == call->type
			   ? value
			   : (Expr *) makeRelabelType(value, call->type, -1, exprCollation((Node *) value),
										  COERCE_IMPLICIT_CAST);
}
