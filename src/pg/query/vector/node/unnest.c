/*
 * pg/query/vector/node/unnest.c: unnest() of one array, or jsonb_array_elements(), among the
 * results (ProjectSet) or in FROM (a NestLoop over a FunctionScan).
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

#define NO_UNNEST "it is no unnest() of one array"

/* The node in terms of its first input. The element and its number follow that one's columns. */
typedef struct Unnesting
{
	const Plan *plan;
	const FunctionScan *scan; /* NULL for a ProjectSet */
	const FuncExpr *call;
} Unnesting;

static Unnesting
unnesting_of(const Plan *plan)
{
	const Plan *inner = plan->righttree != NULL && IsA(plan->righttree, Memoize)
							? plan->righttree->lefttree
							: plan->righttree;
	Unnesting u = {plan,
				   inner != NULL && IsA(inner, FunctionScan) ? (const FunctionScan *) inner : NULL};
	List *calls = NIL;

	bifang_foreach_node (RangeTblFunction, function, u.scan != NULL ? u.scan->functions : NIL)
		calls = lappend(calls, function->funcexpr);
	bifang_foreach_node (TargetEntry, target, IsA(plan, ProjectSet) ? plan->targetlist : NIL)
		if (expression_returns_set((Node *) target->expr))
			calls = lappend(calls, target->expr);
	if (list_length(calls) == 1 && IsA(linitial(calls), FuncExpr) &&
		(linitial_node(FuncExpr, calls)->funcid == F_UNNEST_ANYARRAY ||
		 (bifang_json_is_elements(linitial(calls)) && GetDatabaseEncoding() == PG_UTF8)))
		u.call = linitial(calls);
	return u;
}

static Node *
element_column(const Unnesting *u, bool number)
{
	const AttrNumber column =
		(AttrNumber) (list_length(u->plan->lefttree->targetlist) + 1 + number);

	return (Node *) (number ? makeVar(OUTER_VAR, column, INT8OID, -1, InvalidOid, 0)
							: makeVar(OUTER_VAR, column, u->call->funcresulttype, -1,
									  u->call->funccollid, 0));
}

static Node *
over_input(Node *node, Unnesting *u)
{
	const Var *var = (const Var *) node;

	if (node == NULL)
		return NULL;
	if (equal(node, u->call))
		return element_column(u, false);
	if (IsA(node, Var) && var->varno == INNER_VAR)
		return over_input(
			(Node *) list_nth_node(TargetEntry, u->scan->scan.plan.targetlist, var->varattno - 1)
				->expr,
			u);
	if (IsA(node, Var) && var->varno != OUTER_VAR)
		return var->varattno > 0 ? element_column(u, var->varattno > 1) : node;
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
			   : list_concat_copy(u->scan->scan.plan.qual, ((const Join *) u->plan)->joinqual);
}

static bool
keeps_empty(const Unnesting *u)
{
	return u->scan != NULL && ((const Join *) u->plan)->jointype == JOIN_LEFT;
}

static bool
is_plain_join(const Unnesting *u)
{
	if (u->scan->scan.plan.initPlan != NIL || u->plan->righttree->initPlan != NIL)
		return false;
	bifang_foreach_node (TargetEntry, target, keeps_empty(u) ? u->scan->scan.plan.targetlist : NIL)
		if (!IsA(target->expr, Var))
			return false;
	return keeps_empty(u) ? join_conditions(u) == NIL
						  : ((const Join *) u->plan)->jointype == JOIN_INNER;
}

List *
bifang_unnest_exprs(const Plan *plan)
{
	Unnesting u = unnesting_of(plan);
	List *all = list_make4(u.call->args, join_conditions(&u), plan->qual, plan->targetlist);

	all = lappend(lappend(all, bifang_number(INT8OID, u.call->funcid)),
				  bifang_number(INT8OID, keeps_empty(&u)));
	return (List *) over_input((Node *) all, &u);
}

/* The function that takes a whole JSON element; see append_json_element. */
static Oid
element_function(const FuncExpr *call)
{
	return call->funcresulttype == JSONBOID ? F_JSONB_EXTRACT_PATH : F_JSONB_EXTRACT_PATH_TEXT;
}

static const char *
accept_node(BifangSubstitute *s)
{
	Unnesting u = unnesting_of(bifang_replaced_node(s));

	if (u.call == NULL || type_is_rowtype(u.call->funcresulttype) ||
		!bifang_may_execute(u.call->funcid) ||
		(bifang_json_is_elements((const Expr *) u.call) &&
		 !bifang_may_execute(element_function(u.call))) ||
		(u.scan != NULL &&
		 (!is_plain_join(&u) ||
		  bifang_columns_with_effects(s->place.statement, &u.scan->scan.plan) != NULL)))
		return NO_UNNEST;
	s->n_inputs = 1;
	if (u.scan != NULL)
		s->scan.custom_relids = bms_make_singleton((int) u.scan->scan.scanrelid);
	return bifang_expression_refusal(bifang_unnest_exprs(u.plan), &s->place, false);
}

/* JSON ---------------------------------------------------------------------------------------- */

/* This is the server's own error. */
static void
raise_no_array(BfView value)
{
	ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
					bf_json_kind(value) == BF_JSON_OBJECT
						? errmsg("cannot extract elements from an object")
						: errmsg("cannot extract elements from a scalar")));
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

static BifangFragment *
build(BifangNode *n, Bitmapset *columns)
{
	static BfFunction refusal = {refuse_json};
	Unnesting u = unnesting_of(bifang_replaced_node(n->substitute));
	const bool of_json = bifang_json_is_elements((const Expr *) u.call);
	const int n_columns = list_length(u.plan->lefttree->targetlist);
	List *array = (List *) over_input((Node *) u.call->args, &u);
	List *conditions =
		(List *) over_input((Node *) list_concat_copy(join_conditions(&u), u.plan->qual), &u);
	List *targets = (List *) over_input((Node *) bifang_targets(u.plan, columns), &u);
	Bitmapset *kept = bms_int_members(bifang_columns_of(list_make2(conditions, targets), 0, NULL),
									  bifang_all_columns(u.plan->lefttree));
	BifangFragment *f = bifang_input(n, 0, bifang_columns_of(array, 0, kept));
	BfUnnesting how = {.layout = bifang_array_layout(u.call->funcresulttype),
					   .refuse_json = of_json ? &refusal : NULL,
					   .keeps_empty = keeps_empty(&u)};
	BifangField element = bifang_field_of(element_column(&u, false));
	Expr *number;

	array = bifang_fragment_resolve(f, array);
	if (of_json)
		array = list_make1(bifang_fragment_extend_as_text(f, linitial(array)));
	bifang_fragment_drop_others(f, kept, n_columns);
	how.lane = bifang_fragment_field(f, linitial(bifang_fragment_compute_all(f, array)))->lane;
	how.n_kept = bifang_fragment_trim_fields(f);
	BIFANG_CALL(bf_unnest_new, f->op, how, &f->op);
	element.form = bifang_form(element.form.type, -1);
	number = bifang_fragment_append(f, bifang_field_of(element_column(&u, true)));
	f->outputs = lappend(lappend(f->outputs, of_json ? append_json_element(f, u.call)
													 : bifang_fragment_append(f, element)),
						 number);
	return bifang_finish(n, f, conditions, targets);
}

const BifangNodeKind bifang_unnest_kind = {"Vector Unnest", true, accept_node, build};
