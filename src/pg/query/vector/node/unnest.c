/*
 * pg/query/vector/node/unnest.c: one set-returning function among the results (ProjectSet) or in
 * FROM (a NestLoop over a FunctionScan), or a LATERAL list of VALUES.
 *
 * The operator gives each row once for each element of an array, a JSON array or a JSON object, or
 * as often as a count says. A series and a list of VALUES are functions of the element's number.
 */
#include "pg/query/vector/node/internal.h"

#include "catalog/pg_proc.h"
#include "mb/pg_wchar.h"
#include "utils/acl.h"
#include "utils/array.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"

#include "engine/operator/unnest.h"
#include "json/walk.h"
#include "pg/expr/json/use.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"
#include "pg/server/walkers.h"

#define NO_UNNEST "vectors do not have this set-returning function, or not beside another"
#define VALUES_ROWS_MAX 32

typedef enum Source
{
	SOURCE_NONE,
	SOURCE_ARRAY,
	SOURCE_JSON_ELEMENTS,
	SOURCE_JSON_KEYS,
	SOURCE_SERIES,
	SOURCE_VALUES
} Source;

/* The node in terms of its first input. The element and its number follow that one's columns. */
typedef struct Unnesting
{
	const Plan *plan;
	const Scan *scan; /* NULL for a ProjectSet */
	Source source;
	const FuncExpr *call; /* NULL for VALUES */
	int64 step;			  /* of a series */
} Unnesting;

/* Returns the function that makes an array of the same values; InvalidOid if there is none. */
static Oid
array_function(const FuncExpr *call)
{
	return call->funcid == F_STRING_TO_TABLE_TEXT_TEXT		  ? F_STRING_TO_ARRAY_TEXT_TEXT
		   : call->funcid == F_STRING_TO_TABLE_TEXT_TEXT_TEXT ? F_STRING_TO_ARRAY_TEXT_TEXT_TEXT
															  : InvalidOid;
}

static Source
source_of_call(const FuncExpr *call, int64 *step)
{
	const bool has_json = GetDatabaseEncoding() == PG_UTF8;

	*step = 1;
	switch (call->funcid)
	{
		case F_UNNEST_ANYARRAY: return SOURCE_ARRAY;
		case F_JSONB_OBJECT_KEYS: return has_json ? SOURCE_JSON_KEYS : SOURCE_NONE;
		case F_GENERATE_SERIES_INT4_INT4:
		case F_GENERATE_SERIES_INT8_INT8: return SOURCE_SERIES;
		case F_GENERATE_SERIES_INT4_INT4_INT4:
			return bifang_integer_of(lthird(call->args), step) && *step != 0 ? SOURCE_SERIES
																			 : SOURCE_NONE;
		default: break;
	}
	if (has_json && bifang_json_is_elements((const Expr *) call))
		return SOURCE_JSON_ELEMENTS;
	return OidIsValid(array_function(call)) ? SOURCE_ARRAY : SOURCE_NONE;
}

static List *
rows_of(const Unnesting *u)
{
	return ((const ValuesScan *) u->scan)->values_lists;
}

static Unnesting
unnesting_of(const Plan *plan)
{
	const Plan *inner = plan->righttree != NULL && IsA(plan->righttree, Memoize)
							? plan->righttree->lefttree
							: plan->righttree;
	const bool has_function = inner != NULL && IsA(inner, FunctionScan);
	Unnesting u = {plan};
	List *calls = NIL;

	if (has_function || (inner != NULL && IsA(inner, ValuesScan)))
		u.scan = (const Scan *) inner;
	if (u.scan != NULL && !has_function && list_length(rows_of(&u)) <= VALUES_ROWS_MAX)
		u.source = SOURCE_VALUES;
	bifang_foreach_node (RangeTblFunction, function,
						 has_function ? ((const FunctionScan *) inner)->functions : NIL)
		calls = lappend(calls, function->funcexpr);
	bifang_foreach_node (TargetEntry, target, IsA(plan, ProjectSet) ? plan->targetlist : NIL)
		if (expression_returns_set((Node *) target->expr))
			calls = lappend(calls, target->expr);
	if (list_length(calls) == 1 && IsA(linitial(calls), FuncExpr))
	{
		u.call = linitial(calls);
		u.source = source_of_call(u.call, &u.step);
	}
	return u;
}

/* Expressions --------------------------------------------------------------------------------- */

static Node *over_input(Node *node, Unnesting *u);

static Expr *
number_column(const Unnesting *u)
{
	return (Expr *) makeVar(OUTER_VAR,
							(AttrNumber) (list_length(u->plan->lefttree->targetlist) + 2), INT8OID,
							-1, InvalidOid, 0);
}

static Expr *
bound_of_series(Unnesting *u, int which)
{
	return bifang_cast((Expr *) over_input(list_nth(u->call->args, which), u), INT8OID);
}

static Expr *
length_of_series(Unnesting *u)
{
	Expr *low = bound_of_series(u, u->step < 0);
	Expr *high = bound_of_series(u, u->step > 0);
	Expr *steps = bifang_operation("/", bifang_operation("-", high, low),
								   bifang_number(INT8OID, u->step < 0 ? -u->step : u->step));

	return bifang_case_when(bifang_operation("<=", low, high),
							bifang_operation("+", steps, bifang_number(INT8OID, 1)), NULL);
}

static Expr *
element_of_series(Unnesting *u)
{
	Expr *steps = bifang_operation("-", number_column(u), bifang_number(INT8OID, 1));

	return bifang_cast(
		bifang_operation("+", bound_of_series(u, 0),
						 bifang_operation("*", steps, bifang_number(INT8OID, u->step))),
		u->call->funcresulttype);
}

static Expr *
column_of_values(Unnesting *u, AttrNumber column)
{
	Expr *value = NULL;

	for (int row = list_length(rows_of(u)); row > 0; row--)
		value = bifang_case_when(
			value == NULL ? NULL
						  : bifang_operation("=", number_column(u), bifang_number(INT8OID, row)),
			(Expr *) over_input(list_nth(list_nth(rows_of(u), row - 1), column - 1), u), value);
	return value;
}

/* The second column of a function is its ordinality. */
static Expr *
inner_column(Unnesting *u, AttrNumber column)
{
	if (u->source == SOURCE_VALUES)
		return column_of_values(u, column);
	if (column > 1)
		return number_column(u);
	if (u->source == SOURCE_SERIES)
		return element_of_series(u);
	return (Expr *) makeVar(OUTER_VAR,
							(AttrNumber) (list_length(u->plan->lefttree->targetlist) + 1),
							u->call->funcresulttype, -1, u->call->funccollid, 0);
}

/* Returns the array, the document or the count. */
static Expr *
source_of(Unnesting *u)
{
	FuncExpr *array;

	if (u->source == SOURCE_VALUES)
		return bifang_number(INT8OID, list_length(rows_of(u)));
	if (u->source == SOURCE_SERIES)
		return length_of_series(u);
	if (!OidIsValid(array_function(u->call)))
		return (Expr *) over_input(linitial(u->call->args), u);
	array = makeFuncExpr(array_function(u->call), TEXTARRAYOID,
						 (List *) over_input((Node *) u->call->args, u), u->call->funccollid,
						 u->call->inputcollid, COERCE_EXPLICIT_CALL);
	return (Expr *) array;
}

static Node *
over_input(Node *node, Unnesting *u)
{
	const Var *var = (const Var *) node;

	if (node == NULL)
		return NULL;
	if (equal(node, u->call))
		return (Node *) inner_column(u, 1);
	if (IsA(node, Var) && var->varno == INNER_VAR)
		return over_input(
			(Node *) list_nth_node(TargetEntry, u->scan->plan.targetlist, var->varattno - 1)->expr,
			u);
	if (IsA(node, Var) && var->varno != OUTER_VAR)
		return var->varattno > 0 ? (Node *) inner_column(u, var->varattno) : node;
	bifang_foreach_node (NestLoopParam, param,
						 u->scan != NULL && IsA(node, Param) &&
								 ((Param *) node)->paramkind == PARAM_EXEC
							 ? ((const NestLoop *) u->plan)->nestParams
							 : NIL)
		if (param->paramno == ((Param *) node)->paramid)
			return (Node *) param->paramval;
	return expression_tree_mutator(node, over_input, u);
}

/* The conditions that decide which elements a row has. */
static List *
join_conditions(const Unnesting *u)
{
	return u->scan == NULL
			   ? NIL
			   : list_concat_copy(u->scan->plan.qual, ((const Join *) u->plan)->joinqual);
}

static bool
keeps_empty(const Unnesting *u)
{
	return u->scan != NULL && ((const Join *) u->plan)->jointype == JOIN_LEFT;
}

static bool
is_plain_join(const Unnesting *u)
{
	if (u->scan->plan.initPlan != NIL || u->plan->righttree->initPlan != NIL)
		return false;
	bifang_foreach_node (TargetEntry, target, keeps_empty(u) ? u->scan->plan.targetlist : NIL)
		if (!IsA(target->expr, Var))
			return false;
	return keeps_empty(u) ? join_conditions(u) == NIL
						  : ((const Join *) u->plan)->jointype == JOIN_INNER;
}

List *
bifang_unnest_exprs(const Plan *plan)
{
	Unnesting u = unnesting_of(plan);
	List *all = list_make4(u.call != NULL ? u.call->args : rows_of(&u), join_conditions(&u),
						   plan->qual, plan->targetlist);

	all = lappend(lappend(all, bifang_number(INT8OID, u.call != NULL ? u.call->funcid : 0)),
				  bifang_number(INT8OID, keeps_empty(&u)));
	return (List *) over_input((Node *) all, &u);
}

/* The function that takes a whole JSON element; see append_json_element. */
static Oid
element_function(const FuncExpr *call)
{
	return call->funcresulttype == JSONBOID ? F_JSONB_EXTRACT_PATH : F_JSONB_EXTRACT_PATH_TEXT;
}

static bool
is_of_json(const Unnesting *u)
{
	return u->source == SOURCE_JSON_ELEMENTS || u->source == SOURCE_JSON_KEYS;
}

/* A series of bigints may be too long to be counted, and still end under a LIMIT. */
static bool
takes_call(const Unnesting *u, const BifangNodeDemands *place)
{
	return !type_is_rowtype(u->call->funcresulttype) && bifang_may_execute(u->call->funcid) &&
		   (!is_of_json(u) || bifang_may_execute(element_function(u->call))) &&
		   (!OidIsValid(array_function(u->call)) || bifang_may_execute(array_function(u->call))) &&
		   (u->call->funcid != F_GENERATE_SERIES_INT8_INT8 || !place->stops_early);
}

static const char *
accept_node(BifangSubstitute *s)
{
	Unnesting u = unnesting_of(bifang_replaced_node(s));

	if (u.source == SOURCE_NONE || (u.call != NULL && !takes_call(&u, &s->place)) ||
		(u.scan != NULL && (!is_plain_join(&u) || bifang_columns_with_effects(
													  s->place.statement, &u.scan->plan) != NULL)))
		return NO_UNNEST;
	s->n_inputs = 1;
	if (u.scan != NULL)
		s->scan.custom_relids = bms_make_singleton((int) u.scan->scanrelid);
	return bifang_expression_refusal(bifang_unnest_exprs(u.plan), &s->place, false);
}

/* JSON ---------------------------------------------------------------------------------------- */

/* These are the server's own errors. */
static void
raise_no_array(BfView value)
{
	ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
					bf_json_kind(value) == BF_JSON_OBJECT
						? errmsg("cannot extract elements from an object")
						: errmsg("cannot extract elements from a scalar")));
}

static void
raise_no_object(BfView value)
{
	ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
					errmsg("cannot call jsonb_object_keys on %s",
						   bf_json_kind(value) == BF_JSON_ARRAY ? "an array" : "a scalar")));
}

static BfStatus
refuse_keys(BfFunction *f, const BfCell *args, BfCell *out, BfError *err)
{
	volatile BfStatus status = BF_OK;

	BIFANG_GUARDED_BY(bifang_defer_error, status, raise_no_object(args->v.view), err);
	return status;
}

static BfStatus
refuse_json(BfFunction *f, const BfCell *args, BfCell *out, BfError *err)
{
	volatile BfStatus status = BF_OK;

	BIFANG_GUARDED_BY(bifang_defer_error, status, raise_no_array(args->v.view), err);
	return status;
}

/* Adds the field of the elements, which has their texts. The result takes the empty path of that
 * field, so that no operator meets a text where it expects a jsonb. */
static Expr *
append_json_element(BifangFragment *f, const FuncExpr *call)
{
	BifangField field = {JSONBOID, -1, InvalidOid, bifang_form(JSONBOID, -1)};
	Const *path = makeConst(TEXTARRAYOID, -1, InvalidOid, -1,
							PointerGetDatum(construct_empty_array(TEXTOID)), false, false);

	field.form.as_text = true;
	return (Expr *) makeFuncExpr(element_function(call), call->funcresulttype,
								 list_make2(bifang_fragment_append(f, field), path),
								 call->funccollid, InvalidOid, COERCE_EXPLICIT_CALL);
}

/* The node ------------------------------------------------------------------------------------ */

/* Returns NULL if the operator only counts. */
static Expr *
append_element(BifangFragment *f, Unnesting *u)
{
	BifangField element;

	if (u->source != SOURCE_ARRAY)
		return is_of_json(u) ? append_json_element(f, u->call) : NULL;
	element = bifang_field_of((Node *) inner_column(u, 1));
	element.form = bifang_form(element.form.type, -1);
	return bifang_fragment_append(f, element);
}

static BifangFragment *
build(BifangNode *n, Bitmapset *columns)
{
	static BfFunction refusals[] = {{refuse_json}, {refuse_keys}};
	Unnesting u = unnesting_of(bifang_replaced_node(n->substitute));
	const int n_columns = list_length(u.plan->lefttree->targetlist);
	List *source = list_make1(source_of(&u));
	List *conditions =
		(List *) over_input((Node *) list_concat_copy(join_conditions(&u), u.plan->qual), &u);
	List *targets = (List *) over_input((Node *) bifang_targets(u.plan, columns), &u);
	Bitmapset *kept = bms_int_members(bifang_columns_of(list_make2(conditions, targets), 0, NULL),
									  bifang_all_columns(u.plan->lefttree));
	BifangFragment *f = bifang_input(n, 0, bifang_columns_of(source, 0, kept));
	BfUnnesting how = {.of_keys = u.source == SOURCE_JSON_KEYS, .keeps_empty = keeps_empty(&u)};
	Expr *number;

	if (u.call != NULL)
		how.layout = bifang_array_layout(u.call->funcresulttype);
	source = bifang_fragment_resolve(f, source);
	if (is_of_json(&u))
	{
		how.refuse_json = &refusals[how.of_keys];
		source = list_make1(bifang_fragment_extend_as_text(f, linitial(source)));
	}
	bifang_fragment_drop_others(f, kept, n_columns);
	how.lane = bifang_fragment_field(f, linitial(bifang_fragment_compute_all(f, source)))->lane;
	how.n_kept = bifang_fragment_trim_fields(f);
	BIFANG_CALL(bf_unnest_new, f->op, how, &f->op);
	number = bifang_fragment_append(f, bifang_field_of((Node *) number_column(&u)));
	f->outputs = lappend(lappend(f->outputs, append_element(f, &u)), number);
	return bifang_finish(n, f, conditions, targets);
}

const BifangNodeKind bifang_unnest_kind = {"Vector Unnest", true, accept_node, build};
