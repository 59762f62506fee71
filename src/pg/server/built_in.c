/*
 * pg/server/built_in.c: see built_in.h.
 */
#include "pg/server/built_in.h"

#include "access/transam.h"
#include "common/string.h"
#include "fmgr.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/typcache.h"

#include "pg/server/encoding.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"
#include "pg/server/walkers.h"

static bool
is_users_function(Oid function, void *context)
{
	return function >= FirstGenbkiObjectId;
}

/* With `parameters`, also those whose subquery may run when they are read. */
static bool
runs_other_code(Node *node, bool *parameters)
{
	if (node == NULL)
		return false;
	return IsA(node, CoerceToDomain) ||
		   (*parameters && IsA(node, Param) && ((Param *) node)->paramkind == PARAM_EXEC) ||
		   check_functions_in_node(node, is_users_function, NULL) ||
		   expression_tree_walker(node, runs_other_code, parameters);
}

bool
bifang_is_built_in(const Node *e)
{
	return !runs_other_code(unconstify(Node *, e), &(bool){false});
}

bool
bifang_may_defer_errors(const Node *e)
{
	return !runs_other_code(unconstify(Node *, e), &(bool){true});
}

static bool
function_wants_guard(Oid function, void *context)
{
	static const char *const endings[] = {"div",	 "mod",		  "ln",			 "log",
										  "log10",	 "sqrt",	  "pow",		 "power",
										  "to_date", "to_number", "to_timestamp"};
	const char *name = get_func_name(function);

	for (size_t i = 0; i < lengthof(endings); i++)
		if (pg_str_endswith(name, endings[i]))
			return true;
	return function >= FirstGenbkiObjectId;
}

/* Is it a built-in division or remainder whose divisor is a constant other than zero? */
static bool
has_safe_divisor(const Node *node)
{
	const OpExpr *op = (const OpExpr *) node;
	const Const *divisor =
		IsA(node, OpExpr) && op->opno < FirstGenbkiObjectId ? llast(op->args) : NULL;

	if (divisor == NULL || !IsA(divisor, Const) || divisor->constisnull ||
		strpbrk(get_opname(op->opno), "/%") == NULL)
		return false;
	return strpbrk(OidOutputFunctionCall(bifang_output_function(divisor->consttype),
										 divisor->constvalue),
				   "123456789") != NULL;
}

bool
bifang_is_often_guarded(Node *node)
{
	return IsA(node, CoerceViaIO) || IsA(node, CoerceToDomain) ||
		   (check_functions_in_node(node, function_wants_guard, NULL) && !has_safe_divisor(node));
}

bool
bifang_is_generator(Oid function)
{
	return function == F_CLOCK_TIMESTAMP || function == F_NEXTVAL ||
		   function == F_GEN_RANDOM_UUID || function == BIFANG_F_RANDOM;
}

List *
bifang_domain_checks_in(const Node *node)
{
	DomainConstraintRef *ref;
	List *checks = NIL;

	if (!IsA(node, CoerceToDomain))
		return NIL;
	ref = palloc(sizeof *ref);
	InitDomainConstraintRef(exprType(node), ref, CurrentMemoryContext, false);
	bifang_foreach (const DomainConstraintState, constraint, ref->constraints)
		checks = lappend(checks, constraint->check_expr);
	return checks;
}
