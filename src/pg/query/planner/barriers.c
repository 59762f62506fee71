/*
 * pg/query/planner/barriers.c: see barriers.h.
 *
 * Pruning inside a view must only remove rows of the view. It must never change a row or reveal
 * another one, because the role's functions may see that row before the clause rejects it. So a
 * clause passes no aggregate, window or LIMIT, and does not enter the nullable side of a join.
 */
#include "pg/query/planner/barriers.h"

#include "catalog/pg_operator.h"
#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "nodes/makefuncs.h"
#include "optimizer/appendinfo.h"
#include "optimizer/clauses.h"
#include "optimizer/optimizer.h"
#include "optimizer/restrictinfo.h"
#include "parser/parsetree.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"

#include "pg/server/lists.h"
#include "pg/server/walkers.h"

static bool
cast_names(Node *node, void *arg)
{
	OpExpr *op = (OpExpr *) node;
	ListCell *name;

	if (node == NULL || !IsA(node, OpExpr) ||
		(op->opfuncid != F_TEXTEQNAME && op->opfuncid != F_NAMEEQTEXT))
		return expression_tree_walker(node, cast_names, arg);
	name = list_nth_cell(op->args, op->opfuncid == F_TEXTEQNAME);
	lfirst(name) = makeFuncExpr(F_TEXT_NAME, TEXTOID, list_make1(lfirst(name)), op->inputcollid,
								op->inputcollid, COERCE_EXPLICIT_CAST);
	op->opno = TextEqualOperator;
	op->opfuncid = F_TEXTEQ;
	return false;
}

void
bifang_compare_names_as_texts(RestrictInfo *rinfo)
{
	(void) cast_names((Node *) rinfo->clause, NULL);
}

/* Of the types that pushdown.h compares, those of a fixed length have leakproof operators. */
static bool
has_leakproof_ranges(const RelOptInfo *rel, Node *clause)
{
	check_stack_depth();
	if (IsA(clause, BoolExpr))
	{
		bifang_foreach (Node, arg, ((BoolExpr *) clause)->args)
			if (!has_leakproof_ranges(rel, arg))
				return false;
		return true;
	}
	bifang_foreach (const Var, var, pull_var_clause(clause, PVC_RECURSE_PLACEHOLDERS))
		if (var->varno == (int) rel->relid && get_typlen(var->vartype) < 0)
			return !contain_leaked_vars(clause);
	return true;
}

bool
bifang_may_prune_early(RelOptInfo *rel, RestrictInfo *rinfo)
{
	return restriction_is_securely_promotable(rinfo, rel) ||
		   has_leakproof_ranges(rel, (Node *) rinfo->clause);
}

/* ---- views ---- */

/* The planner has turned a plain UNION ALL into a parent with children. */
static bool
has_independent_rows(const PlannerInfo *view)
{
	const Query *q = view->parse;

	return !q->hasAggs && q->groupClause == NIL && q->groupingSets == NIL && !view->hasHavingQual &&
		   !q->hasWindowFuncs && !q->hasTargetSRFs && !q->hasDistinctOn && q->limitCount == NULL &&
		   q->limitOffset == NULL && q->setOperations == NULL &&
		   !contain_volatile_functions((Node *) q->targetList);
}

static bool
is_nullable(const PlannerInfo *root, int relid)
{
	bifang_foreach (const SpecialJoinInfo, join, root->join_info_list)
		if (bms_is_member(relid, join->syn_righthand) ||
			(join->jointype == JOIN_FULL && bms_is_member(relid, join->syn_lefthand)))
			return true;
	return false;
}

/* Returns the relation of the clause's columns, or NULL unless all are plain columns of one. */
static RelOptInfo *
relation_of(const PlannerInfo *root, Node *clause)
{
	int relid = 0;

	bifang_foreach (const Var, var, pull_var_clause(clause, PVC_INCLUDE_PLACEHOLDERS))
	{
		if (!IsA(var, Var) || var->varattno <= 0 || (relid != 0 && var->varno != relid))
			return NULL;
		relid = var->varno;
	}
	return relid > 0 ? root->simple_rel_array[relid] : NULL;
}

static Node *
inline_columns(Node *node, List *targets)
{
	if (node != NULL && IsA(node, Var))
		return copyObjectImpl(get_tle_by_resno(targets, ((Var *) node)->varattno)->expr);
	return expression_tree_mutator(node, inline_columns, targets);
}

static void
descend(PlannerInfo *root, RelOptInfo *rel, Node *clause, BifangClauseVisit visit)
{
	check_stack_depth();
	if (rel == NULL || rel != relation_of(root, clause) || contain_subplans(clause) ||
		contain_volatile_functions(clause))
		return;
	if (root->simple_rte_array[rel->relid]->inh)
	{
		bifang_foreach (AppendRelInfo, link, root->append_rel_list)
			if (link->parent_relid == rel->relid)
				descend(root, root->simple_rel_array[link->child_relid],
						adjust_appendrel_attrs(root, clause, 1, &link), visit);
	}
	else if (rel->subroot != NULL && has_independent_rows(rel->subroot))
	{
		Node *inner = inline_columns(clause, rel->subroot->parse->targetList);
		RelOptInfo *source = relation_of(rel->subroot, inner);

		if (source != NULL && !is_nullable(rel->subroot, (int) source->relid))
			descend(rel->subroot, source, inner, visit);
	}
	else if (rel->rtekind == RTE_RELATION && has_leakproof_ranges(rel, clause) &&
			 (!rel->consider_parallel || is_parallel_safe(root, clause)))
		visit(rel, (Expr *) clause);
}

void
bifang_visit_barrier_clauses(PlannerInfo *root, RelOptInfo *view, BifangClauseVisit visit)
{
	bifang_foreach (const RestrictInfo, rinfo, view->baserestrictinfo)
		descend(root, view, (Node *) rinfo->clause, visit);
}
