/*
 * pg/query/subquery/plan.c: visits the queries of a statement, and plans its forms; see subquery.h.
 */
#include "pg/query/subquery/subquery.h"

#include "pg/query/hooks.h"
#include "pg/query/subquery/internal.h"

#include "miscadmin.h"
#include "optimizer/planner.h"
#include "utils/acl.h"

#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"
#include "pg/server/walkers.h"

typedef struct Visit
{
	BifangRewritePass *pass;
	const BifangScope *scope;
	bool limited;  /* by the queries around */
	bool repeated; /* likewise */
	bool tested;   /* by EXISTS, which drops its order */
} Visit;

static bool
runs_subqueries(const Query *q)
{
	return bifang_has_lateral_subquery(q) || q->hasSubLinks;
}

static bool
has_subqueries(Node *node, void *context)
{
	if (node == NULL || !IsA(node, Query))
		return node != NULL && expression_tree_walker(node, has_subqueries, NULL);
	return runs_subqueries((Query *) node) || ((Query *) node)->cteList != NIL ||
		   bifang_wants_first_documents((Query *) node) ||
		   query_tree_walker((Query *) node, has_subqueries, NULL, 0);
}

/* Inner queries come first, so that each is final when it moves into a join. */
static bool
visit(Node *node, const Visit *around)
{
	Query *q = (Query *) node;
	const BifangScope scope = {q, around->scope};
	Visit within = {around->pass, &scope};

	if (node != NULL && IsA(node, CommonTableExpr) && ((CommonTableExpr *) node)->cterecursive)
		return visit(((CommonTableExpr *) node)->ctequery,
					 &(Visit){around->pass, around->scope, .repeated = true});
	if (node != NULL && IsA(node, SubLink) && ((SubLink *) node)->subLinkType == EXISTS_SUBLINK)
		return visit(
			((SubLink *) node)->subselect,
			&(Visit){around->pass, around->scope, around->limited, around->repeated, true});
	if (node == NULL || !IsA(node, Query))
		return node != NULL && expression_tree_walker(node, visit, (void *) around);
	within.limited = (around->limited || q->limitCount != NULL) && bifang_query_streams(q) &&
					 q->sortClause == NIL;
	within.repeated = around->repeated || (around->scope != NULL && runs_subqueries(q) &&
										   contain_vars_of_level(node, 1));
	bifang_filter_ctes(&scope, around->pass);
	bifang_drop_unused_results(q);
	query_tree_walker(q, visit, &within, 0);
	if (runs_subqueries(q) && (q->commandType == CMD_SELECT || bifang_query_changes_ours(q)) &&
		q->rowMarks == NIL && !contain_volatile_functions((Node *) q->jointree))
		bifang_rewrite_subqueries(&scope, around->pass, around->limited || q->limitCount != NULL,
								  within.repeated);
	if (!around->tested)
		bifang_find_first_documents(q, around->pass);
	return false;
}

typedef struct Planning
{
	Query *query;
	BifangPlanner planner;
	BifangPlanTest is_refused;
	BifangDependence late; /* see settings.c */
} Planning;

/* The planner changes its query, so the original is planned only if no other form can follow. */
static PlannedStmt *
plan_form(const Planning *p, BifangRewritePass *pass)
{
	Query *copy = copyObjectImpl(p->query);
	PlannedStmt *stmt;

	visit((Node *) copy, &(Visit){pass});
	stmt = bifang_plan_with_nulls(&p->planner, pass->changed ? copy : p->query);
	stmt->dependsOnRole |= pass->changed; /* another role may lack the privileges of the joins */
	if (pass->changed)
		bifang_note_joined_settings(stmt, p->late);
	if (!pass->has_candidates || !p->is_refused(stmt))
		return stmt;
	*pass = (BifangRewritePass){pass->dares, .keeps_loops = true};
	return plan_form(p, pass);
}

static bool
may_select(const BifangNeededPrivileges *p)
{
	const Oid user = OidIsValid(p->checkAsUser) ? p->checkAsUser : GetUserId();
	const int whole_row = -FirstLowInvalidHeapAttributeNumber;
	const AclMaskHow how = bms_is_member(whole_row, p->selectedCols) ? ACLMASK_ALL : ACLMASK_ANY;

	if ((p->requiredPerms & ACL_SELECT) == 0 ||
		pg_class_aclcheck(p->relid, user, ACL_SELECT) == ACLCHECK_OK)
		return true;
	for (int c = -1; (c = bms_next_member(p->selectedCols, c)) >= 0;)
		if (c != whole_row && pg_attribute_aclcheck(p->relid, (AttrNumber) (c - whole_row), user,
													ACL_SELECT) != ACLCHECK_OK)
			return false;
	return pg_attribute_aclcheck_all(p->relid, user, ACL_SELECT, how) == ACLCHECK_OK;
}

bool
bifang_may_select_all(const PlannedStmt *stmt)
{
	bifang_foreach (BifangNeededPrivileges, needed, bifang_needed_privileges(stmt))
		if (!may_select(needed))
			return false;
	return true;
}

PlannedStmt *
bifang_plan_subqueries(Query *q, const BifangPlanner *planner, BifangPlanTest is_refused,
					   bool *has_joined)
{
	Planning p = {q, *planner, is_refused};
	BifangRewritePass all = {.dares = true};
	PlannedStmt *joined;
	PlannedStmt *plain;

	*has_joined = false;
	if (!bifang_subquery_joins || !has_subqueries((Node *) q, NULL) ||
		!bifang_sources_of(&(BifangScope){q}, true).ours)
		return bifang_plan_with_nulls(planner, q);
	p.late = bifang_late_subquery_work(q);
	if (bifang_joins_outlive_settings(q, p.late))
		return bifang_plan_with_nulls(planner, q);
	joined = plan_form(&p, &all);
	*has_joined = all.changed;
	/* A join needs privileges also where the server would drop its subquery as unused. */
	if (all.changed && !bifang_may_select_all(joined))
		return bifang_plan_with_nulls(planner, q);
	if (all.factor == 0)
		return joined;
	plain = plan_form(&p, &(BifangRewritePass){.dares = false});
	return joined->planTree->total_cost < plain->planTree->total_cost * all.factor ? joined : plain;
}
