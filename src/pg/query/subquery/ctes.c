/*
 * pg/query/subquery/ctes.c: lets a CTE with several readers skip the rows that none of them wants.
 *
 * The server computes such a CTE in full. If each reader compares a column with constants, the CTE
 * gets the OR of those conditions, which the planner then pushes down to its tables:
 *
 *   WITH y AS (SELECT year, sum(x) FROM t GROUP BY year)
 *   SELECT ... FROM y a, y b WHERE a.year = 2001 AND b.year = 2002
 *
 *   WITH y AS (SELECT * FROM (SELECT ...) y WHERE year = 2001 OR year = 2002) ...
 *
 * The comparisons are strict, so a row that an outer join makes up for a skipped one fails too.
 */
#include "pg/query/subquery/internal.h"

#include "access/transam.h"
#include "catalog/pg_proc.h"
#include "miscadmin.h"
#include "optimizer/clauses.h"
#include "parser/parsetree.h"
#include "utils/lsyscache.h"

#include "pg/server/built_in.h"
#include "pg/server/columns.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"
#include "pg/server/walkers.h"

typedef struct Readers
{
	const CommonTableExpr *cte;
	Index levels; /* between the query that is being searched and the CTE's */
	int n;
	List **wanted; /* by column: a condition of each reader that has one */
} Readers;

/* Returns the column of a leakproof comparison with constants, or NULL. */
static Var *
compared_column(Node *condition)
{
	const ScalarArrayOpExpr *any = (const ScalarArrayOpExpr *) condition;
	List *args = IsA(condition, OpExpr)							   ? ((OpExpr *) condition)->args
				 : IsA(condition, ScalarArrayOpExpr) && any->useOr ? any->args
																   : NIL;
	const int at = list_length(args) == 2 && IsA(condition, OpExpr) && IsA(linitial(args), Const);
	Node *column =
		list_length(args) == 2 && IsA(list_nth(args, !at), Const) ? list_nth(args, at) : NULL;
	Oid function;

	if (column != NULL && IsA(column, RelabelType))
		column = (Node *) ((RelabelType *) column)->arg;
	if (column == NULL || !IsA(column, Var))
		return NULL;
	function = get_opcode(IsA(condition, OpExpr) ? ((OpExpr *) condition)->opno : any->opno);
	return func_strict(function) && get_func_leakproof(function) &&
				   func_volatile(function) == PROVOLATILE_IMMUTABLE
			   ? (Var *) column
			   : NULL;
}

/* Only a condition with one column is folded. The planner would fold it too. */
static List *
plain_conditions(Node *where)
{
	List *found = NIL;

	bifang_foreach (Node, clause, bifang_conjuncts(where, NIL))
		if (!checkExprHasSubLink(clause) && !contain_vars_of_level(clause, 1) &&
			list_length(pull_vars_of_level(clause, 0)) == 1)
			found = list_concat(found, make_ands_implicit((Expr *) eval_const_expressions(
										   NULL, copyObject(clause))));
	return found;
}

static void
add_reader(Readers *r, const Query *q, int rti)
{
	List **own = palloc0(sizeof(List *) * (Size) list_length(r->cte->ctecolnames));

	r->n++;
	bifang_foreach (Node, condition,
					q->commandType == CMD_SELECT ? plain_conditions(q->jointree->quals) : NIL)
	{
		Var *column = compared_column(condition);

		if (column == NULL || column->varno != rti || column->varlevelsup != 0 ||
			column->varattno <= 0)
			continue;
		*column =
			*makeVar(1, column->varattno, column->vartype, column->vartypmod, column->varcollid, 0);
		own[column->varattno - 1] = lappend(own[column->varattno - 1], condition);
	}
	for (int i = 0; i < list_length(r->cte->ctecolnames); i++)
		if (own[i] != NIL)
			r->wanted[i] = lappend(r->wanted[i], make_ands_explicit(own[i]));
}

static bool
find_readers(Node *node, Readers *r)
{
	if (node == NULL || !IsA(node, Query))
		return expression_tree_walker(node, find_readers, r);
	bifang_foreach (const RangeTblEntry, rte, ((Query *) node)->rtable)
		if (rte->rtekind == RTE_CTE && rte->ctelevelsup == r->levels &&
			strcmp(rte->ctename, r->cte->ctename) == 0)
			add_reader(r, (Query *) node, foreach_current_index(rte) + 1);
	r->levels++;
	(void) query_tree_walker((Query *) node, find_readers, r, 0);
	r->levels--;
	return false;
}

static Query *
filtered(const CommonTableExpr *cte, List *conditions)
{
	Query *q;

	IncrementVarSublevelsUp(cte->ctequery, 1, 1);
	q = bifang_query_over(bifang_subquery_entry((Query *) cte->ctequery, cte->ctename));
	q->jointree->quals = bifang_conjunction(conditions);
	bifang_foreach (TargetEntry, target, ((Query *) cte->ctequery)->targetList)
		if (!target->resjunk)
			q->targetList =
				lappend(q->targetList, makeTargetEntry((Expr *) makeVarFromTargetEntry(1, target),
													   target->resno, target->resname, false));
	return q;
}

static bool takes_conditions(const BifangScope *scope, AttrNumber column, List **seen);

/* Values that are equal under another collation or type can differ for a condition. */
static bool
equals_alike(const Var *var)
{
	const Oid type = getBaseType(var->vartype);

	return (type < FirstGenbkiObjectId || type_is_enum(type)) &&
		   (!OidIsValid(var->varcollid) || get_collation_isdeterministic(var->varcollid));
}

/* The expressions for which the columns of a join, or of the groups, stand. */
static const List *
aliases_of(const Query *q, const RangeTblEntry *rte)
{
	List **keys = bifang_group_expressions(q);

	if (keys != NULL && rte->rtekind > RTE_RESULT)
		return *keys;
	return rte->rtekind == RTE_JOIN ? rte->joinaliasvars : NIL;
}

/* The planner also puts in a single row of VALUES, the body of a user's function, and the
 * expression of a virtual column. */
static bool
hides_failing_expression(const RangeTblEntry *rte, AttrNumber column)
{
	if (rte->rtekind == RTE_RELATION)
		return bifang_is_virtual(get_attgenerated(rte->relid, column));
	return bifang_may_fail((Node *) rte->values_lists, NULL) ||
		   !bifang_is_built_in((Node *) rte->functions);
}

static bool
expression_takes_conditions(const BifangScope *scope, Node *e, List **seen)
{
	check_stack_depth();
	if (bifang_may_fail(e, NULL) || checkExprHasSubLink(e))
		return false;
	bifang_foreach (const Var, var,
					pull_var_clause(e, PVC_RECURSE_AGGREGATES | PVC_RECURSE_WINDOWFUNCS))
	{
		const RangeTblEntry *rte = rt_fetch(var->varno, scope->query->rtable);
		const List *aliased = aliases_of(scope->query, rte);
		BifangScope inner;

		if (var->varattno <= 0 || !equals_alike(var) ||
			hides_failing_expression(rte, var->varattno) ||
			(aliased != NIL &&
			 !expression_takes_conditions(scope, list_nth(aliased, var->varattno - 1), seen)) ||
			(bifang_entry_scope(rte, scope, &inner) &&
			 !takes_conditions(&inner, var->varattno, seen)))
			return false;
	}
	return true;
}

/* The planner puts a column's expression in its place, and may test the condition before the
 * query's own conditions and joins, and before its groups are made. `seen` has the columns that
 * were asked, because a chain of subqueries can use each one many times. */
static bool
takes_conditions(const BifangScope *scope, AttrNumber column, List **seen)
{
	const Query *q = scope->query;
	TargetEntry *target = get_tle_by_resno(q->targetList, column);

	if (list_member_ptr(*seen, target))
		return true;
	*seen = lappend(*seen, target);
	bifang_foreach (RangeTblEntry, rte, q->setOperations != NULL ? q->rtable : NIL)
	{
		Query *branch = rte->subquery;

		if (branch != NULL && !takes_conditions(&(BifangScope){branch, scope}, column, seen))
			return false;
	}
	return equals_alike(makeVarFromTargetEntry(1, target)) &&
		   (q->setOperations != NULL ||
			expression_takes_conditions(scope, (Node *) target->expr, seen));
}

static bool
is_constant(Node *e)
{
	return !contain_var_clause(e) && !contain_subplans(e);
}

/* Has a condition between columns an expression that wants a guard? */
static bool
relates_guarded(Node *node, void *context)
{
	if (node == NULL || IsA(node, RangeTblRef))
		return false;
	if (IsA(node, FromExpr) || IsA(node, JoinExpr) || IsA(node, List) || is_andclause(node))
		return expression_tree_walker(node, relates_guarded, NULL);
	if (IsA(node, OpExpr) && (is_constant(linitial(((OpExpr *) node)->args)) ||
							  is_constant(llast(((OpExpr *) node)->args))))
		return false;
	return bifang_wants_guard(node, NULL);
}

/* The planner also compares with the constant whatever a chain of equalities links with the column.
 * That can be an expression of a condition, or any column of a subquery. */
static bool
may_equate_guarded(const BifangScope *scope)
{
	const Query *q = scope->query;

	check_stack_depth();
	bifang_foreach_node (RangeTblEntry, rte, q->rtable)
	{
		Query *inner = rte->subquery;

		if (inner != NULL &&
			(q->setOperations != NULL ? may_equate_guarded(&(BifangScope){inner, scope})
									  : bifang_wants_guard((Node *) inner, NULL)))
			return true;
	}
	bifang_foreach_node (CommonTableExpr, cte, bifang_sources_of(scope, true).ctes)
		if (bifang_wants_guard(cte->ctequery, NULL))
			return true;
	return relates_guarded((Node *) list_make2(q->jointree, q->havingQual), NULL);
}

static bool
may_be_filtered(const BifangScope *scope, const CommonTableExpr *cte)
{
	Query *q = (Query *) cte->ctequery;

	return cte->cterefcount > 1 && cte->ctematerialized == CTEMaterializeDefault &&
		   !cte->cterecursive && q->commandType == CMD_SELECT && q->rowMarks == NIL &&
		   !contain_volatile_functions((Node *) q) &&
		   bifang_sources_of(&(BifangScope){q, scope}, true).ours &&
		   !may_equate_guarded(&(BifangScope){q, scope});
}

void
bifang_filter_ctes(const BifangScope *scope, BifangRewritePass *pass)
{
	bifang_foreach (CommonTableExpr, cte, scope->query->cteList)
	{
		Readers r = {cte, .wanted = palloc0(sizeof(List *) * (Size) list_length(cte->ctecolnames))};
		List *conditions = NIL;

		if (!may_be_filtered(scope, cte))
			continue;
		(void) find_readers((Node *) scope->query, &r);
		for (int i = 0; i < list_length(cte->ctecolnames); i++)
		{
			List *different = list_concat_unique(NIL, r.wanted[i]);

			if (r.n > 0 && list_length(r.wanted[i]) == r.n &&
				takes_conditions(&(BifangScope){(Query *) cte->ctequery, scope},
								 (AttrNumber) (i + 1), &(List *){NIL}))
				conditions =
					lappend(conditions, list_length(different) == 1 ? linitial(different)
																	: make_orclause(different));
		}
		if (conditions != NIL)
			cte->ctequery = (Node *) filtered(cte, conditions);
		pass->changed |= conditions != NIL;
	}
}
