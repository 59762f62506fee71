/*
 * pg/query/vector/node/calls.c: the aggregates and window functions that vectors have; see calls.h.
 */
#include "pg/query/vector/node/calls.h"

#include "access/transam.h"
#include "catalog/pg_aggregate.h"
#include "catalog/pg_proc.h"
#include "optimizer/optimizer.h"
#include "utils/acl.h"
#include "utils/array.h"
#include "utils/lsyscache.h"
#include "utils/regproc.h"

#include "engine/build/functions.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"
#include "pg/server/walkers.h"

#define FRACTIONS_MAX 100

/* The server raises the error for a function that the user may not call. */
static const BfNamedFunction *
function_of(Oid oid, bool is_aggregate)
{
	return oid < FirstGenbkiObjectId && bifang_may_execute(oid)
			   ? bf_function_named(get_func_name(oid), is_aggregate)
			   : NULL;
}

static BifangForm
form_of(const BifangCall *call)
{
	return bifang_field_of(linitial(call->args)).form;
}

bool
bifang_call_adds_floats(const BifangCall *call)
{
	return (call->kind == BF_CALL_SUM || call->kind == BF_CALL_VARIANCE ||
			call->kind == BF_CALL_REGRESSION) &&
		   form_of(call).kind == BF_LANE_FLOAT;
}

bool
bifang_call_sorts(const BifangCall *call)
{
	return call->distinct || call->kind >= BF_CALL_SORTED_PERCENTILE;
}

/* The square of such a numeric may need more digits than the type has. The server's sum has more.
 */
static bool
has_unbounded_column(Node *node, void *context)
{
	if (node != NULL && IsA(node, Var))
		return exprType(node) == NUMERICOID && exprTypmod(node) < 0;
	return expression_tree_walker(node, has_unbounded_column, NULL);
}

static bool
takes_its_type(const BifangCall *call)
{
	const BifangForm form = call->args == NIL ? (BifangForm){0} : form_of(call);

	switch (call->kind)
	{
		case BF_CALL_SUM:
		case BF_CALL_VARIANCE:
			return bifang_is_integer(form.type) || form.kind == BF_LANE_FLOAT ||
				   (form.type == NUMERICOID && (call->kind == BF_CALL_SUM ||
												!has_unbounded_column(linitial(call->args), NULL)));
		case BF_CALL_REGRESSION:
			return call->formula == NULL || !BIFANG_REGRESSIONS_NOTICE_CONSTANTS;
		case BF_CALL_MIN:
		case BF_CALL_MAX:
			return form.type == NUMERICOID || form.type == INTERVALOID ||
				   bifang_form_is_plain(&form, call->collation) || form.type == INETOID ||
				   (form.type == BPCHAROID &&
					bifang_equal_by_bits(&form, linitial(call->args), call->collation));
		case BF_CALL_BIT_AND:
		case BF_CALL_BIT_OR:
		case BF_CALL_BIT_XOR: return bifang_is_integer(form.type);
		case BF_CALL_MODE:
			return form.kind != BF_LANE_FLOAT && form.type != INTERVALOID &&
				   (form.type != NUMERICOID || exprTypmod(linitial(call->args)) >= 0);
		case BF_CALL_JSON_ARRAY: return form.type == JSONOID;
		case BF_CALL_ARRAY:
			return get_element_type(call->type) == bifang_type_of(linitial(call->args)) &&
				   form.length != -2;
		default: return true;
	}
}

static BifangCall *
new_call(const BfNamedFunction *f, Oid function, Oid type, Oid collation, List *args, Expr *filter)
{
	BifangCall *call = palloc0(sizeof *call);

	*call =
		(BifangCall){f->kind,
					 f->exact_formula != NULL && type == NUMERICOID ? f->exact_formula : f->formula,
					 type,
					 collation,
					 args,
					 filter,
					 .function = function};
	return takes_its_type(call) ? call : NULL;
}

/* Aggregates ---------------------------------------------------------------------------------- */

static List *
keys_of(const Aggref *a, const List *clauses, bool equalities)
{
	List *keys = NIL;

	bifang_foreach (SortGroupClause, clause, clauses)
	{
		Node *e = get_sortgroupclause_expr(clause, a->args);

		keys =
			lappend(keys, bifang_row_key_new((Expr *) e, equalities ? clause->eqop : clause->sortop,
											 exprCollation(e), clause->nulls_first));
	}
	return keys;
}

/* The members of a row such as (a, b) are keys by themselves. */
static bool
counts_distinct(BifangCall *call, const Aggref *a)
{
	const RowExpr *row = linitial(call->args);
	List *keys = keys_of(a, a->aggdistinct, true);

	call->kind = BF_CALL_COUNT_DISTINCT;
	if (!IsA(row, RowExpr) || row->row_typeid != RECORDOID || list_length(row->args) < 2 ||
		call->filter != NULL)
		return bifang_equality_refusal(keys, BF_CALL_LANES_MAX) == NULL;
	call->args = row->args;
	keys = NIL;
	bifang_foreach (Expr, argument, row->args)
		keys = lappend(keys, bifang_row_key_new(argument, InvalidOid,
												exprCollation((Node *) argument), false));
	return bifang_equality_refusal(keys, BF_CALL_LANES_MAX) == NULL;
}

static List *
fractions_of(const Const *k)
{
	Datum *values = &unconstify(Const *, k)->constvalue;
	List *fractions = NIL;
	int n = 1;

	if (!IsA(k, Const) || k->constisnull)
		return NIL;
	if (k->consttype == FLOAT8ARRAYOID)
	{
		ArrayType *array = DatumGetArrayTypeP(k->constvalue);

		if (ARR_NDIM(array) != 1 || ARR_LBOUND(array)[0] != 1 ||
			ARR_DIMS(array)[0] > FRACTIONS_MAX || array_contains_nulls(array))
			return NIL;
		deconstruct_array(array, FLOAT8OID, sizeof(float8), true, TYPALIGN_DOUBLE, &values, NULL,
						  &n);
	}
	for (int i = 0; i < n; i++)
	{
		if (!(DatumGetFloat8(values[i]) >= 0 && DatumGetFloat8(values[i]) <= 1))
			return NIL;
		fractions = lappend(fractions, makeConst(FLOAT8OID, -1, InvalidOid, sizeof(float8),
												 values[i], false, true));
	}
	return fractions;
}

/* Numbers of one lane are found by selection, and other values by a sort. */
static bool
takes_percentile(BifangCall *call, const Aggref *a)
{
	const BifangForm form = form_of(call);

	call->continuous = strcmp(get_func_name(a->aggfnoid), "percentile_cont") == 0;
	call->fractions = fractions_of(linitial(a->aggdirectargs));
	if (form.kind == BF_LANE_BYTES || form.type == NUMERICOID)
		call->kind = BF_CALL_SORTED_PERCENTILE;
	return call->fractions != NIL && (call->kind == BF_CALL_PERCENTILE || !call->continuous);
}

static BifangCall *
call_of_aggregate(const Aggref *a)
{
	const BfNamedFunction *f =
		a->aggsplit == AGGSPLIT_SIMPLE && !a->aggvariadic ? function_of(a->aggfnoid, true) : NULL;
	BifangCall *call;
	List *args = NIL;

	bifang_foreach (TargetEntry, target, a->args)
		if (!target->resjunk)
			args = lappend(args, target->expr);
	call =
		f == NULL ? NULL : new_call(f, a->aggfnoid, a->aggtype, a->inputcollid, args, a->aggfilter);
	if (call == NULL || call->kind == BF_CALL_MIN || call->kind == BF_CALL_MAX)
		return call;
	if (call->kind == BF_CALL_COUNT)
		return a->aggdistinct == NIL || counts_distinct(call, a) ? call : NULL;
	call->distinct = a->aggdistinct != NIL;
	call->order = keys_of(a, call->distinct ? a->aggdistinct : a->aggorder, false);
	if (bifang_order_refusal(call->order) != NULL ||
		(a->aggkind != AGGKIND_NORMAL && type_is_enum(form_of(call).type)) ||
		(a->aggorder != NIL && bifang_call_adds_floats(call)) ||
		(a->aggkind != AGGKIND_NORMAL && !bifang_vector_groups))
		return NULL;
	return call->kind != BF_CALL_PERCENTILE || takes_percentile(call, a) ? call : NULL;
}

bool
bifang_aggregate_is_supported(Aggref *a)
{
	return call_of_aggregate(a) != NULL;
}

/* Returns NULL unless the node is (array_agg(x ORDER BY y))[1], which needs no list. */
static BifangCall *
call_of_first(const Node *node)
{
	const SubscriptingRef *element = (const SubscriptingRef *) node;
	BifangCall *call;
	int64 at;

	if (!IsA(node, SubscriptingRef) || !IsA(element->refexpr, Aggref) ||
		element->reflowerindexpr != NIL || list_length(element->refupperindexpr) != 1 ||
		element->refassgnexpr != NULL ||
		!bifang_integer_of(linitial(element->refupperindexpr), &at) || at != 1)
		return NULL;
	call = call_of_aggregate((const Aggref *) element->refexpr);
	if (call == NULL || call->kind != BF_CALL_ARRAY || call->order == NIL || call->distinct)
		return NULL;
	call->kind = BF_CALL_FIRST;
	call->type = element->refrestype;
	return call;
}

/* Windows ------------------------------------------------------------------------------------- */

static BifangCall *
call_of_window(const WindowFunc *w)
{
	const BfNamedFunction *f = bifang_ignores_nulls(w) ? NULL : function_of(w->winfnoid, w->winagg);
	BifangCall *call =
		f == NULL ? NULL
				  : new_call(f, w->winfnoid, w->wintype, w->inputcollid, w->args, w->aggfilter);
	const int at = f != NULL && f->kind != BF_CALL_NTILE;

	if (call == NULL || w->winagg)
		return call != NULL && call->kind <= BF_CALL_VARIANCE ? call : NULL;
	call->number = 1;
	if (list_length(w->args) > at && !bifang_integer_of(list_nth(w->args, at), &call->number))
		return NULL;
	if (call->kind != BF_CALL_LEAD_LAG && call->number < 1)
		return NULL;
	call->number = call->kind == BF_CALL_NTH	 ? call->number - 1
				   : strcmp(f->name, "lag") == 0 ? -call->number
												 : call->number;
	call->otherwise = list_length(w->args) > 2 ? lthird(w->args) : NULL;
	call->args = list_truncate(list_copy(w->args), at);
	return call;
}

/* Both ---------------------------------------------------------------------------------------- */

BifangCall *
bifang_call_of(Node *node)
{
	return IsA(node, Aggref)	   ? call_of_aggregate((Aggref *) node)
		   : IsA(node, WindowFunc) ? call_of_window((WindowFunc *) node)
								   : call_of_first(node);
}

/* Equal aggregates have one number, which spares a wide pivot a million comparisons of trees. */
int
bifang_call_position(const List *nodes, const Node *node)
{
	for (int i = 0; i < list_length(nodes); i++)
	{
		const Aggref *other = list_nth(nodes, i);

		if (nodeTag(other) == nodeTag(node) &&
			(!IsA(node, Aggref) || other->aggno == ((const Aggref *) node)->aggno) &&
			equal(other, node))
			return i;
	}
	return -1;
}

typedef struct Search
{
	List *found;
	bool takes_firsts;
	bool has_ordered_list;
} Search;

static bool
find_calls(Node *node, Search *s)
{
	if (node == NULL || !(IsA(node, Aggref) || IsA(node, WindowFunc) ||
						  (s->takes_firsts && call_of_first(node) != NULL)))
		return expression_tree_walker(node, find_calls, s);
	if (bifang_call_position(s->found, node) < 0)
		s->found = lappend(s->found, node);
	s->has_ordered_list |= IsA(node, Aggref) && ((Aggref *) node)->aggkind == AGGKIND_NORMAL &&
						   ((Aggref *) node)->aggorder != NIL;
	return false;
}

/* Beside a list, a first element is taken from a list too, so that their ties agree. */
List *
bifang_find_calls(void *e, List *found)
{
	Search s = {list_copy(found), bifang_top_n};

	(void) find_calls(e, &s);
	if (!s.has_ordered_list)
		return s.found;
	s = (Search){found};
	(void) find_calls(e, &s);
	return s.found;
}

const char *
bifang_calls_refusal(const List *nodes)
{
	bifang_foreach (Node, node, nodes)
		if (bifang_call_of(node) == NULL)
			return format_procedure(IsA(node, Aggref) ? ((Aggref *) node)->aggfnoid
													  : ((WindowFunc *) node)->winfnoid);
	return NULL;
}
