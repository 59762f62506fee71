/*
 * pg/facade/ctid_ranges.c: see ctid_ranges.h.
 */
#include "pg/facade/ctid_ranges.h"

#include "catalog/pg_operator.h"
#include "optimizer/optimizer.h"
#include "optimizer/restrictinfo.h"

#include "pg/server/lists.h"
#include "pg/server/version.h"
#include "pg/server/walkers.h"

static bool
is_ctid(const Node *node)
{
	return IsA(node, Var) && ((const Var *) node)->varattno == SelfItemPointerAttributeNumber;
}

/* Is it an inequality between ctid and a value that is the same for all rows? */
static bool
is_bound(const Node *node)
{
	const OpExpr *op = (const OpExpr *) node;
	Node *value;

	if (!IsA(node, OpExpr) || (op->opno != TIDLessOperator && op->opno != TIDLessEqOperator &&
							   op->opno != TIDGreaterOperator && op->opno != TIDGreaterEqOperator))
		return false;
	value = is_ctid(linitial(op->args)) ? lsecond(op->args) : linitial(op->args);
	return (is_ctid(linitial(op->args)) || is_ctid(lsecond(op->args))) &&
		   !contain_var_clause(value) && !contain_volatile_functions(value);
}

static bool
has_bound(Node *node, void *context)
{
	return node != NULL && (is_bound(node) || expression_tree_walker(node, has_bound, context));
}

static Node *
at_first_ctid(Node *node, void *context)
{
	ItemPointer first;
	OpExpr *op;

	if (node == NULL || !is_bound(node))
		return expression_tree_mutator(node, at_first_ctid, context);
	first = palloc(sizeof *first);
	ItemPointerSet(first, 0, FirstOffsetNumber);
	op = copyObjectImpl(node);
	lfirst(list_nth_cell(op->args, is_ctid(linitial(op->args)) ? 0 : 1)) =
		makeConst(TIDOID, -1, InvalidOid, sizeof *first, PointerGetDatum(first), false, false);
	return (Node *) op;
}

/* A DELETE of the first pages must not take all rows. An INSERT may copy a table range by range. */
static bool
only_reads(const PlannerInfo *root)
{
	const Query *q = root->parse;

	return (q->commandType == CMD_SELECT || q->commandType == CMD_INSERT) && !q->hasModifyingCTE &&
		   q->rowMarks == NIL && (root->parent_root == NULL || only_reads(root->parent_root));
}

/* A condition without columns is tested once, above the scan, so an empty range reads nothing. */
static List *
add_resolved(PlannerInfo *root, List *conditions, const RestrictInfo *typed)
{
	Node *resolved = eval_const_expressions(root, at_first_ctid((Node *) typed->clause, NULL));

	bifang_foreach (Node, clause, make_ands_implicit((Expr *) resolved))
	{
		RestrictInfo *r = make_simple_restrictinfo(root, (Expr *) clause);

		r->security_level = typed->security_level;
		r->pseudoconstant = !contain_var_clause(clause) && !contain_volatile_functions(clause);
		root->hasPseudoConstantQuals |= r->pseudoconstant;
		conditions = lappend(conditions, r);
	}
	return conditions;
}

void
bifang_resolve_ctid_ranges(PlannerInfo *root, RelOptInfo *rel)
{
	List *conditions = NIL;

	if (!only_reads(root))
		return;
	bifang_foreach (RestrictInfo, r, rel->baserestrictinfo)
		conditions = has_bound((Node *) r->clause, NULL) ? add_resolved(root, conditions, r)
														 : lappend(conditions, r);
	rel->baserestrictinfo = conditions;
}

/* With LIMIT, a client would ask for the rows after its last ctid without end. */
bool
bifang_returns_ctid_range(const PlannerInfo *root)
{
	const Query *q = root->parse;

	return root->parent_root == NULL && q->commandType == CMD_SELECT && only_reads(root) &&
		   q->limitCount == NULL && q->limitOffset == NULL && q->groupClause == NIL &&
		   q->distinctClause == NIL && q->windowClause == NIL &&
		   bms_membership(root->all_baserels) == BMS_SINGLETON &&
		   has_bound((Node *) q->jointree, NULL);
}
