/*
 * pg/query/planner/ctid_use.c: see ctid_use.h.
 */
#include "pg/query/planner/ctid_use.h"

#include "access/sysattr.h"
#include "catalog/pg_type.h"
#include "nodes/execnodes.h"
#include "optimizer/optimizer.h"
#include "parser/parsetree.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"

#include "pg/facade/ctid_ranges.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"
#include "pg/server/walkers.h"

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
has_tid_type(const Node *node)
{
	switch (nodeTag(node))
	{
		case T_Aggref:
		case T_ArrayCoerceExpr:
		case T_ArrayExpr:
		case T_CaseExpr:
		case T_CoalesceExpr:
		case T_CoerceViaIO:
		case T_Const:
		case T_FieldSelect:
		case T_FuncExpr:
		case T_MinMaxExpr:
		case T_Param:
		case T_PlaceHolderVar:
		case T_RelabelType:
		case T_SubLink:
		case T_SubPlan:
		case T_SubscriptingRef:
		case T_Var:
		case T_WindowFunc: return exprType(node) == TIDOID || exprType(node) == TIDARRAYOID;
		default: return false;
	}
}

/* Does the expression use a ctid without revealing it? It may compare it, count it, or give a
 * ctid. */
static bool
keeps_tid_inside(const Node *node)
{
	switch (nodeTag(node))
	{
		case T_DistinctExpr:
		case T_NullTest:
		case T_RowCompareExpr:
		case T_ScalarArrayOpExpr:
		case T_SubLink:
		case T_SubPlan: return true;
		case T_OpExpr: return exprType(node) == BOOLOID;
		case T_Aggref: return exprType(node) == INT8OID || has_tid_type(node);
		default: return has_tid_type(node);
	}
}

typedef struct Walk
{
	const Query *query;
	const Node *parent; /* the nearest expression above; NULL: none */
} Walk;

/* Is a tid turned into another type, or does one come from a constant, a parameter, a column or
 * another type? */
static bool
has_outside_tid(Node *node, void *context)
{
	const Walk *w = context;
	Walk below = {w->query, node};

	if (node == NULL)
		return false;
	if (IsA(node, List) || IsA(node, TargetEntry) || IsA(node, CaseWhen))
		return expression_tree_walker(node, has_outside_tid, context);
	if (!has_tid_type(node))
		return expression_tree_walker(node, has_outside_tid, &below);
	if (IsA(node, Const))
		return ((Const *) node)->location >= 0 || ((Const *) node)->constisnull ||
			   ItemPointerIsValid((ItemPointer) DatumGetPointer(((Const *) node)->constvalue));
	if (IsA(node, CoerceViaIO) || IsA(node, FuncExpr) ||
		(IsA(node, Param) && ((Param *) node)->paramkind == PARAM_EXTERN))
		return true;
	if (IsA(node, Var) && ((Var *) node)->varattno > 0 && ((Var *) node)->varlevelsup == 0 &&
		!IS_SPECIAL_VARNO(((Var *) node)->varno) &&
		rt_fetch(((Var *) node)->varno, w->query->rtable)->rtekind == RTE_RELATION)
		return true;
	return (w->parent != NULL && !keeps_tid_inside(w->parent)) ||
		   expression_tree_walker(node, has_outside_tid, &below);
}

static bool
query_has_outside_tid(const Query *query, List *clauses)
{
	Walk w = {query, NULL};

	return has_outside_tid((Node *) list_make5(clauses, query->targetList, query->returningList,
											   query->jointree, query->havingQual),
						   &w);
}

static bool
puts_out_tid(const List *targets)
{
	bifang_foreach_node (TargetEntry, target, targets)
		if (!target->resjunk && has_tid_type((Node *) target->expr))
			return true;
	return false;
}

/* Is the target a sort key only of windows in which any order is as good as that of the ctids? */
static bool
only_orders_windows(const Query *query, const TargetEntry *target)
{
	const Index ref = target->ressortgroupref;
	bool elsewhere = get_sortgroupref_clause_noerr(ref, query->sortClause) != NULL ||
					 get_sortgroupref_clause_noerr(ref, query->groupClause) != NULL ||
					 get_sortgroupref_clause_noerr(ref, query->distinctClause) != NULL;

	bifang_foreach_node (WindowClause, window, query->windowClause)
		elsewhere |= get_sortgroupref_clause_noerr(ref, window->partitionClause) != NULL;
	return target->resjunk && ref != 0 && IsA(target->expr, Var) && !elsewhere;
}

/* count(ctid) and row_number() OVER (ORDER BY ctid) are right even if all rows have the same ctid.
 */
static bool
needs_tid_values(Node *node, void *query)
{
	if (node == NULL)
		return false;
	if (IsA(node, TargetEntry) && has_tid_type((Node *) ((TargetEntry *) node)->expr) &&
		only_orders_windows(query, (TargetEntry *) node))
		return false;
	if (IsA(node, Aggref) && ((Aggref *) node)->aggfnoid == F_COUNT_ANY &&
		((Aggref *) node)->aggdistinct == NIL &&
		IsA(linitial_node(TargetEntry, ((Aggref *) node)->args)->expr, Var))
		return needs_tid_values((Node *) ((Aggref *) node)->aggfilter, query);
	if (IsA(node, WindowFunc) && ((WindowFunc *) node)->winfnoid != F_ROW_NUMBER)
		return true;
	return has_tid_type(node) || expression_tree_walker(node, needs_tid_values, query);
}

/* Returns the targets that are more than a column, or a column as text. */
static List *
computed_targets(const Query *query)
{
	List *computed = NIL;

	bifang_foreach_node (TargetEntry, target, query->targetList)
	{
		const Expr *e = target->expr;

		if (!IsA(IsA(e, CoerceViaIO) ? ((const CoerceViaIO *) e)->arg : e, Var))
			computed = lappend(computed, target);
	}
	return computed;
}

static bool
query_needs_tid_values(const PlannerInfo *root, const RelOptInfo *rel, List *clauses)
{
	Query *query = root->parse;

	if (bifang_returns_ctid_range(root))
		return needs_tid_values(
			(Node *) list_make3(clauses, computed_targets(query), query->havingQual), query);
	/* A branch of UNION ALL computes expressions that the query does not have. */
	bifang_foreach (Node, expr, rel->reltarget->exprs)
		if (!IsA(expr, Var) && needs_tid_values(expr, query))
			return true;
	return query->commandType != CMD_SELECT || root->hasLateralRTEs ||
		   needs_tid_values(
			   (Node *) list_make4(clauses, query->targetList, query->jointree, query->havingQual),
			   query);
}

static void
refuse(Oid relid)
{
	ereport(ERROR,
			(errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
			 errmsg("rows of foreign table \"%s\" have no lasting ctid", get_rel_name(relid)),
			 errdetail("A ctid can only be compared with others inside one UPDATE or DELETE of a "
					   "lake table."),
			 errhint("Identify rows by a key column.")));
}

void
bifang_check_ctid_use(PlannerInfo *root, RelOptInfo *rel, const BifangOptions *o, List *clauses)
{
	const Query *top;

	if (!is_mentioned(root, rel, clauses) || !query_needs_tid_values(root, rel, clauses))
		return;
	if (!bifang_options_own(o) || query_has_outside_tid(root->parse, clauses))
		refuse(o->relid);
	while (root->parent_root != NULL)
		root = root->parent_root;
	top = root->parse;
	if ((top->commandType != CMD_UPDATE && top->commandType != CMD_DELETE &&
		 !top->hasModifyingCTE) ||
		puts_out_tid(top->targetList) || puts_out_tid(top->returningList))
		refuse(o->relid);
}

void
bifang_check_ctid_returned(PlannerInfo *root, Index result_relation)
{
	Bitmapset *used = NULL;

	pull_varattnos((Node *) root->parse->returningList, root->parse->resultRelation, &used);
	if (bms_is_member(CTID_MEMBER, used))
		refuse(planner_rt_fetch(result_relation, root)->relid);
}

/* In a finished plan, the columns of all relations but the target have a special varno. */
static bool
reads_header(Node *node, AttrNumber *except)
{
	const Var *var = (const Var *) node;

	if (node == NULL)
		return false;
	if (!IsA(node, Var))
		return expression_tree_walker(node, reads_header, except);
	return !IS_SPECIAL_VARNO(var->varno) && var->varattno < 0 &&
		   var->varattno != TableOidAttributeNumber && var->varattno != *except;
}

bool
bifang_reads_header(Node *returning, AttrNumber except)
{
	return reads_header(returning, &except);
}

void
bifang_check_header_returned(const ResultRelInfo *rri)
{
	if (bifang_reads_header((Node *) rri->ri_returningList,
							rri->ri_onConflict != NULL ? MaxTransactionIdAttributeNumber : 0))
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("cannot return a system column of foreign table \"%s\"",
							   RelationGetRelationName(rri->ri_RelationDesc)),
						errdetail("Its rows have no xmin, xmax, cmin, cmax or lasting ctid."),
						errhint("Keep a row's version in a column of its own.")));
}
