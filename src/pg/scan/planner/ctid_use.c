/*
 * pg/scan/planner/ctid_use.c: see ctid_use.h.
 */
#include "pg/scan/planner/ctid_use.h"

#include "access/sysattr.h"
#include "catalog/pg_type.h"
#include "nodes/nodeFuncs.h"
#include "optimizer/optimizer.h"
#include "parser/parsetree.h"
#include "utils/lsyscache.h"

#include "pg/server/version.h"

#define CTID_MEMBER (SelfItemPointerAttributeNumber - FirstLowInvalidHeapAttributeNumber)

/* The planner itself adds a ctid for UPDATE, DELETE and FOR UPDATE, which asks for no privilege. */
static bool
is_mentioned(PlannerInfo *root, RelOptInfo *rel, List *clauses)
{
	Index named = rel->relid;
	Bitmapset *used = NULL;

	pull_varattnos((Node *) list_make2(rel->reltarget->exprs, clauses), rel->relid, &used);
	if (!bms_is_member(CTID_MEMBER, used))
		return false;
	while (root->append_rel_array != NULL && root->append_rel_array[named] != NULL &&
		   OidIsValid(root->append_rel_array[named]->parent_reloid))
		named = root->append_rel_array[named]->parent_relid;
	return bms_is_member(CTID_MEMBER, bifang_selected_columns(root, named));
}

static bool
has_tid_type(const Node *expression)
{
	return exprType(expression) == TIDOID || exprType(expression) == TIDARRAYOID;
}

static bool
has_outside_tid(Node *node, void *context)
{
	if (node == NULL)
		return false;
	if (IsA(node, Const) || (IsA(node, Param) && ((Param *) node)->paramkind == PARAM_EXTERN))
		return has_tid_type(node);
	return expression_tree_walker(node, has_outside_tid, context);
}

static bool
puts_out_tid(const List *targets)
{
	ListCell *lc;

	foreach (lc, targets)
		if (!lfirst_node(TargetEntry, lc)->resjunk &&
			has_tid_type((Node *) lfirst_node(TargetEntry, lc)->expr))
			return true;
	return false;
}

void
bifang_check_ctid_use(PlannerInfo *root, RelOptInfo *rel, const BifangOptions *o, List *clauses)
{
	const PlannerInfo *top = root;
	const Query *query;

	if (!is_mentioned(root, rel, clauses))
		return;
	while (top->parent_root != NULL)
		top = top->parent_root;
	query = top->parse;
	if (bifang_options_own(o) &&
		(query->commandType == CMD_UPDATE || query->commandType == CMD_DELETE ||
		 query->hasModifyingCTE) &&
		!puts_out_tid(query->targetList) && !puts_out_tid(query->returningList) &&
		!has_outside_tid((Node *) clauses, NULL))
		return;
	ereport(ERROR,
			(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
			 errmsg("rows of foreign table \"%s\" have no lasting ctid", get_rel_name(o->relid)),
			 errdetail("A ctid can only be compared with others inside one UPDATE or DELETE of a "
					   "lake table."),
			 errhint("Identify rows by a key column.")));
}
