/*
 * pg/expr/json/use.c: see use.h.
 */
#include "pg/expr/json/use.h"

#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "optimizer/optimizer.h"
#include "utils/array.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/jsonb.h"

#include "pg/expr/json/tests.h"
#include "pg/expr/nodes.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"
#include "pg/server/walkers.h"

/* ---- steps ---- */

static List *
append_step(List *steps, BfJsonStep step)
{
	return lappend(steps, memcpy(palloc(sizeof step), &step, sizeof step));
}

static bool
append_name(List **steps, const char *name)
{
	BfJsonStep step;

	if (!bf_json_step_of_name(name, &step))
		return false;
	*steps = append_step(*steps, step);
	return true;
}

/* Sets the elements of a constant array as C strings. Returns false if one is NULL. */
static bool
names_of(const Const *array, List **names)
{
	Datum *texts;
	int n;

	if (array_contains_nulls(DatumGetArrayTypeP(array->constvalue)))
		return false;
	deconstruct_array(DatumGetArrayTypeP(array->constvalue), TEXTOID, -1, false, TYPALIGN_INT,
					  &texts, NULL, &n);
	for (int i = 0; i < n; i++)
		*names = lappend(*names, TextDatumGetCString(texts[i]));
	return true;
}

/* The right side of ->, ->>, #> or #>>. */
static bool
append_operand(List **steps, const Const *k)
{
	const char *key =
		k != NULL && k->consttype == TEXTOID ? TextDatumGetCString(k->constvalue) : NULL;
	List *names = NIL;

	if (k == NULL || (k->consttype == TEXTARRAYOID && !names_of(k, &names)))
		return false;
	if (key != NULL)
		*steps =
			append_step(*steps, (BfJsonStep){.has_key = true,
											 .key = {(const uint8 *) key, (uint32) strlen(key)}});
	else if (k->consttype == INT4OID)
		*steps = append_step(
			*steps, (BfJsonStep){.has_position = true, .position = DatumGetInt32(k->constvalue)});
	bifang_foreach (const char, name, names)
		if (!append_name(steps, name))
			return false;
	return true;
}

/* A subscript is a name of #>, also if it is an integer. */
static bool
append_subscripts(List **steps, const SubscriptingRef *ref)
{
	bifang_foreach (Expr, index, ref->refupperindexpr)
	{
		const Const *k = bifang_constant(index);

		if (k == NULL || (k->consttype != INT4OID && k->consttype != TEXTOID) ||
			!append_name(steps, k->consttype == INT4OID
									? psprintf("%d", DatumGetInt32(k->constvalue))
									: TextDatumGetCString(k->constvalue)))
			return false;
	}
	return true;
}

static bool
gives_value(Oid function)
{
	return function == F_JSON_OBJECT_FIELD || function == F_JSON_ARRAY_ELEMENT ||
		   function == F_JSON_EXTRACT_PATH || function == F_JSONB_OBJECT_FIELD ||
		   function == F_JSONB_ARRAY_ELEMENT || function == F_JSONB_EXTRACT_PATH;
}

static bool
gives_text(Oid function)
{
	return function == F_JSON_OBJECT_FIELD_TEXT || function == F_JSON_ARRAY_ELEMENT_TEXT ||
		   function == F_JSON_EXTRACT_PATH_TEXT || function == F_JSONB_OBJECT_FIELD_TEXT ||
		   function == F_JSONB_ARRAY_ELEMENT_TEXT || function == F_JSONB_EXTRACT_PATH_TEXT;
}

/* If the expression takes steps, sets them, and returns the value from which it does. */
static Expr *
last_steps(Expr *e, List **steps)
{
	const SubscriptingRef *ref = (const SubscriptingRef *) e;
	const Oid function = bifang_function_of(e);
	List *args = bifang_arguments_of(e);

	*steps = NIL;
	if (IsA(e, SubscriptingRef) && ref->refcontainertype == JSONBOID && ref->refassgnexpr == NULL)
		return append_subscripts(steps, ref) ? ref->refexpr : NULL;
	if ((!gives_value(function) && !gives_text(function)) ||
		!append_operand(steps, bifang_constant(lsecond(args))))
		return NULL;
	return *steps != NIL || exprType(linitial(args)) == JSONBOID ? linitial(args) : NULL;
}

BifangJsonUse
bifang_json_use_of_value(Expr *jsonb, BfJsonFunction function)
{
	BifangJsonUse use = {jsonb,
						 .call = {function, .keeps_text = exprType((Node *) jsonb) == JSONOID}};
	List *steps;

	for (Expr *inner; list_length(use.steps) < BF_JSON_DEPTH_MAX &&
					  (inner = last_steps(use.source, &steps)) != NULL;
		 use.source = inner)
		use.steps = list_concat(steps, use.steps);
	return use;
}

/* ---- functions ---- */

/* Sets the function that gives a value of the type. */
static bool
converts_to(Oid type, BfJsonFunction *out)
{
	switch (type)
	{
		case INT2OID:
		case INT4OID:
		case INT8OID: *out = BF_JSON_AS_INT; return true;
		case NUMERICOID: *out = BF_JSON_AS_NUMERIC; return true;
		case FLOAT4OID: *out = BF_JSON_AS_REAL; return true;
		case FLOAT8OID: *out = BF_JSON_AS_DOUBLE; return true;
		case UUIDOID: *out = BF_JSON_AS_UUID; return true;
		case BOOLOID: *out = BF_JSON_AS_BOOLEAN; return true;
		default: return false;
	}
}

/* The functions that build a jsonb are stable only for the sake of other types than these. */
static bool
is_built_of_constants(const Node *node)
{
	const Oid function = bifang_function_of((const Expr *) node);
	const List *args = bifang_arguments_of((const Expr *) node);
	const Const *k = bifang_constant((const Expr *) node);
	const bool is_object = function == F_JSONB_BUILD_OBJECT_ANY;

	if (k != NULL)
		return k->consttype == TEXTOID || k->consttype == UNKNOWNOID ||
			   k->consttype == VARCHAROID || k->consttype == INT4OID || k->consttype == INT8OID ||
			   k->consttype == INT2OID || k->consttype == NUMERICOID || k->consttype == BOOLOID ||
			   k->consttype == JSONBOID;
	if ((!is_object && function != F_JSONB_BUILD_ARRAY_ANY && function != F_TO_JSONB) ||
		(is_object && list_length(args) % 2 != 0))
		return false;
	check_stack_depth();
	bifang_foreach (Node, argument, args)
		if (!is_built_of_constants(argument) ||
			(is_object && foreach_current_index(argument) % 2 == 0 &&
			 exprType(argument) == JSONBOID))
			return false;
	return true;
}

/* `args` are those of a function of two or more arguments. */
static const BfJsonTest *
test_of(Oid function, const List *args, int constant)
{
	Expr *operand = list_nth(args, constant);
	const Const *k = bifang_constant(operand);
	List *keys = NIL;

	if (k == NULL && (function == F_JSONB_CONTAINS || function == F_JSONB_EQ) &&
		is_built_of_constants((Node *) operand))
		k = bifang_constant(evaluate_expr(operand, JSONBOID, -1, InvalidOid));
	/* Variables are not taken, and their argument may be an error. */
	if (k == NULL || (list_length(args) == 4 && (bifang_constant(lthird(args)) == NULL ||
												 bifang_constant(lfourth(args)) == NULL)))
		return NULL;
	if (function == F_JSONB_EQ || function == F_JSONB_NE)
		return bifang_test_equals(k->constvalue, function == F_JSONB_NE);
	if (function == (constant == 0 ? F_JSONB_CONTAINED : F_JSONB_CONTAINS))
		return bifang_test_contains(k->constvalue);
	switch (constant == 0 ? InvalidOid : function)
	{
		case F_JSONB_EXISTS:
			return bifang_test_keys(list_make1(TextDatumGetCString(k->constvalue)), true);
		case F_JSONB_EXISTS_ANY:
		case F_JSONB_EXISTS_ALL:
			return names_of(k, &keys) ? bifang_test_keys(keys, function == F_JSONB_EXISTS_ALL)
									  : NULL;
		case F_JSONB_PATH_EXISTS:
		case F_JSONB_PATH_MATCH:
			if (list_length(args) != 4 ||
				!JB_ROOT_IS_OBJECT(DatumGetJsonbP(lthird_node(Const, args)->constvalue)))
				return NULL;
			return bifang_test_path(k->constvalue, function == F_JSONB_PATH_MATCH);
		case F_JSONB_PATH_EXISTS_OPR:
		case F_JSONB_PATH_MATCH_OPR:
			return bifang_test_path(k->constvalue, function == F_JSONB_PATH_MATCH_OPR);
		default: return NULL;
	}
}

static bool
use_of_test(Oid function, const List *args, BifangJsonUse *out)
{
	for (int constant = 1; constant >= 0 && list_length(args) >= 2; constant--)
	{
		const BfJsonTest *test = test_of(function, args, constant);

		if (test == NULL)
			continue;
		*out = bifang_json_use_of_value(list_nth(args, 1 - constant), BF_JSON_TEST);
		out->call.test = test;
		return true;
	}
	return false;
}

static bool
use_of_function(Expr *e, BifangJsonUse *out)
{
	const Oid function = bifang_function_of(e);
	const List *args = bifang_arguments_of(e);

	switch (function)
	{
		case F_JSON_TYPEOF:
		case F_JSONB_TYPEOF: *out = bifang_json_use_of_value(linitial(args), BF_JSON_TYPEOF); break;
		case F_JSON_ARRAY_LENGTH:
		case F_JSONB_ARRAY_LENGTH:
			*out = bifang_json_use_of_value(linitial(args), BF_JSON_LENGTH);
			break;
		case F_INT2_JSONB:
		case F_INT4_JSONB:
		case F_INT8_JSONB:
		case F_NUMERIC_JSONB:
		case F_FLOAT4_JSONB:
		case F_FLOAT8_JSONB:
		case F_BOOL_JSONB:
			*out = bifang_json_use_of_value(linitial(args), BF_JSON_VALUE);
			out->call.conversion = BIFANG_JSON_NULL_CASTS ? BF_JSON_BY_NULL_CAST : BF_JSON_BY_CAST;
			return converts_to(exprType((Node *) e), &out->call.function);
		default: return use_of_test(function, args, out);
	}
	return true;
}

/* JSON_VALUE and JSON_EXISTS. The server computes each row that has an error. */
static bool
use_of_query(const BifangJsonQuery *q, Oid type, BifangJsonUse *out)
{
	const Const *path = bifang_constant(q->path);

	if (path == NULL || exprType((Node *) q->document) != JSONBOID)
		return false;
	*out = bifang_json_use_of_value(q->document, q->is_exists ? BF_JSON_TEST : BF_JSON_AS_TEXT);
	if (q->is_exists)
		return type == BOOLOID &&
			   (out->call.test = bifang_test_path(path->constvalue, false)) != NULL;
	out->call.is_lax = true;
	return q->is_null_on_empty && bifang_steps_of_path(path->constvalue, &out->steps) &&
		   (type == TEXTOID || converts_to(type, &out->call.function));
}

static bool
use_of(Expr *e, BifangJsonUse *out)
{
	const CoerceViaIO *cast = (const CoerceViaIO *) e;
	BifangJsonQuery query = {0};
	List *steps;

	check_stack_depth();
	if (last_steps(e, &steps) != NULL)
	{
		*out = bifang_json_use_of_value(e, gives_text(bifang_function_of(e)) ? BF_JSON_AS_TEXT
																			 : BF_JSON_VALUE);
		out->call.keeps_text = exprType((Node *) out->source) == JSONOID;
		return true;
	}
	if (IsA(e, CoerceViaIO))
		return use_of(cast->arg, out) && out->call.function == BF_JSON_AS_TEXT &&
			   converts_to(cast->resulttype, &out->call.function);
	if (bifang_json_query_of(e, &query))
		return use_of_query(&query, exprType((Node *) e), out);
	return use_of_function(e, out);
}

bool
bifang_json_use(Expr *e, BifangJsonUse *out)
{
	if (!use_of(e, out))
		return false;
	out->type = exprType((Node *) e);
	return true;
}

bool
bifang_json_use_of_path(Expr *e, BifangJsonUse *out)
{
	const List *args = bifang_arguments_of(e);

	switch (bifang_function_of(e))
	{
		case F_JSONB_PATH_EXISTS:
		case F_JSONB_PATH_EXISTS_OPR:
		case F_JSONB_PATH_QUERY:
		case F_JSONB_PATH_QUERY_ARRAY:
		case F_JSONB_PATH_QUERY_FIRST: break;
		default: return false;
	}
	for (int i = 1; i < list_length(args); i++)
		if (bifang_constant(list_nth(args, i)) == NULL)
			return false;
	*out = bifang_json_use_of_value(linitial(args), BF_JSON_VALUE);
	out->steps =
		list_concat(out->steps, bifang_prefix_of_path(lsecond_node(Const, args)->constvalue));
	return true;
}

static bool
has_use(Node *node, BifangJsonUse *use)
{
	return node != NULL &&
		   (use_of((Expr *) node, use) || expression_tree_walker(node, has_use, use));
}

bool
bifang_json_is_used(const Node *e)
{
	return has_use(unconstify(Node *, e), &(BifangJsonUse){0});
}

bool
bifang_json_is_time(const Node *e)
{
	const CoerceViaIO *cast = (const CoerceViaIO *) e;
	BifangJsonUse use;

	return IsA(e, CoerceViaIO) &&
		   (cast->resulttype == DATEOID || cast->resulttype == TIMESTAMPOID ||
			cast->resulttype == TIMESTAMPTZOID) &&
		   use_of(cast->arg, &use) && use.call.function == BF_JSON_AS_TEXT;
}

static bool
has_time(Node *node, void *context)
{
	return node != NULL &&
		   (bifang_json_is_time(node) || expression_tree_walker(node, has_time, NULL));
}

bool
bifang_json_has_time(const Node *e)
{
	return has_time(unconstify(Node *, e), NULL);
}

bool
bifang_json_is_elements(const Expr *e)
{
	return bifang_function_of(e) == F_JSONB_ARRAY_ELEMENTS ||
		   bifang_function_of(e) == F_JSONB_ARRAY_ELEMENTS_TEXT;
}

/* ---- paths ---- */

static List *
longer(const List *path, BfView key)
{
	return lappend(list_copy(path), makeString(pnstrdup((const char *) key.ptr, key.len)));
}

static List *
shallow(const List *path)
{
	return lappend(list_copy(path), makeBoolean(true));
}

List *
bifang_json_path_of_text(void)
{
	return list_make1(makeBoolean(false));
}

/* The elements of an array need no path, since an array is always whole. */
static List *
paths_of_test(const BfJsonTest *t, const List *path)
{
	if (t->kind == BF_JSON_TEST_KEY)
		return paths_of_test(t->x, longer(path, t->text));
	if (t->x == NULL || t->kind == BF_JSON_TEST_ELEMENTS)
		return list_make1(shallow(path));
	return list_concat(paths_of_test(t->x, path), t->y == NULL ? NIL : paths_of_test(t->y, path));
}

/* A lax path takes an object for an array that has only it. An error of a text's cast shows it. */
List *
bifang_json_paths(const BifangJsonUse *use)
{
	const BfJsonCall *call = &use->call;
	List *path = NIL;

	bifang_foreach (const BfJsonStep, step, use->steps)
	{
		if (step->has_position || list_length(path) == BF_JSON_DEPTH_MAX)
			return list_make1(step->has_key || call->is_lax ? path : shallow(path));
		path = longer(path, step->key);
	}
	if (call->function == BF_JSON_TEST)
		return paths_of_test(call->test, path);
	return list_make1(call->function == BF_JSON_TYPEOF || call->function == BF_JSON_LENGTH ||
							  call->conversion != BF_JSON_BY_TEXT
						  ? shallow(path)
						  : path);
}
