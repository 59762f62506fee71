/*
 * pg/query/planner/members.c: of which members of a jsonb or composite column a query can take
 * notice.
 *
 * Where every mention of a column is the source of a use (pg/expr/json/use.h), or below the
 * selection of an attribute, a value with those members alone gives the same results. The plan
 * stays as it is: the scan makes smaller values, and reads less.
 */
#include "pg/query/planner/members.h"

#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "optimizer/optimizer.h"
#include "optimizer/restrictinfo.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"

#include "pg/expr/json/use.h"
#include "pg/expr/nodes.h"
#include "pg/server/walkers.h"

/* Names are looked for one by one. */
#define PATHS_MAX 256

typedef struct Uses
{
	int varno; /* 0: any */
	AttrNumber attno;
	List *paths;
} Uses;

static bool
is_column(const Uses *u, const Node *node)
{
	return IsA(node, Var) && (u->varno == 0 || ((const Var *) node)->varno == u->varno) &&
		   ((const Var *) node)->varattno == u->attno && ((const Var *) node)->varlevelsup == 0;
}

/* A test for NULL and jsonb_array_elements see as much of an object as jsonb_typeof does. */
static bool
note_use(Uses *u, Node *node)
{
	Expr *value = IsA(node, NullTest)					   ? ((NullTest *) node)->arg
				  : bifang_json_is_elements((Expr *) node) ? linitial(((FuncExpr *) node)->args)
														   : NULL;
	BifangJsonUse use;

	if (value != NULL && exprType((Node *) value) == JSONBOID)
		use = bifang_json_use_of_value(value, BF_JSON_TYPEOF);
	else if (IsA(node, NullTest) && bifang_json_use(value, &use) &&
			 use.call.function == BF_JSON_AS_TEXT)
		use.call.function = BF_JSON_TYPEOF;
	else if (!bifang_json_use((Expr *) node, &use) && !bifang_json_use_of_path((Expr *) node, &use))
		return false;
	if (!is_column(u, (Node *) use.source) || exprType((Node *) use.source) != JSONBOID)
		return false;
	u->paths = list_concat(u->paths, bifang_json_paths(&use));
	return true;
}

static bool
note_keys(Uses *u, Node *node)
{
	BifangJsonUse use;

	if (bifang_function_of((Expr *) node) != F_JSONB_OBJECT_KEYS)
		return false;
	use = bifang_json_use_of_value(linitial(((FuncExpr *) node)->args), BF_JSON_VALUE);
	if (!is_column(u, (Node *) use.source) || use.steps != NIL)
		return false;
	u->paths = lappend(u->paths, bifang_json_path_of_text());
	return true;
}

/* Not of a domain, whose constraints see all attributes. */
static bool
note_attribute(Uses *u, const FieldSelect *select)
{
	Oid relid = is_column(u, (Node *) select->arg)
					? get_typ_typrelid(exprType((Node *) select->arg))
					: InvalidOid;

	if (OidIsValid(relid))
		u->paths =
			lappend(u->paths, list_make1(makeString(get_attname(relid, select->fieldnum, false))));
	return OidIsValid(relid);
}

/* Subqueries in expressions are SubPlans by now, which have the column among their arguments. */
static bool
needs_all(Node *node, void *arg)
{
	Uses *u = arg;

	if (node == NULL || note_use(u, node) || note_keys(u, node) ||
		(IsA(node, FieldSelect) && note_attribute(u, (FieldSelect *) node)))
		return false;
	if (IsA(node, Query))
		return true;
	if (IsA(node, Var))
		return is_column(u, node) || ((u->varno == 0 || ((Var *) node)->varno == u->varno) &&
									  ((Var *) node)->varattno == 0);
	return expression_tree_walker(node, needs_all, u);
}

static bool is_needed_above(PlannerInfo *root, Uses *u);

/* The parent's columns are expressions of a partition's or of a branch of UNION ALL. */
static bool
is_needed_by_parent(PlannerInfo *root, Uses *u, const AppendRelInfo *child)
{
	ListCell *lc;

	foreach (lc, child->translated_vars)
	{
		Uses parent = {(int) child->parent_relid, (AttrNumber) (foreach_current_index(lc) + 1)};

		if (lfirst(lc) != NULL && is_column(u, lfirst(lc)) ? is_needed_above(root, &parent)
														   : needs_all(lfirst(lc), u))
			return true;
		u->paths = list_concat(u->paths, parent.paths);
	}
	return false;
}

/* Does anything above the scan need all of the column? */
static bool
is_needed_above(PlannerInfo *root, Uses *u)
{
	const AppendRelInfo *child =
		root->append_rel_array == NULL ? NULL : root->append_rel_array[u->varno];

	check_stack_depth();
	if (child != NULL)
		return is_needed_by_parent(root, u, child);
	return needs_all((Node *) root->processed_tlist, u) ||
		   query_tree_walker(root->parse, needs_all, u,
							 QTW_IGNORE_RC_SUBQUERIES | QTW_IGNORE_JOINALIASES);
}

static bool
query_needs_all(PlannerInfo *root, Uses *u)
{
	const Query *q = root->parse;

	/* The walk does not enter a subquery that was not merged into the query. */
	return (q->commandType != CMD_SELECT && q->commandType != CMD_INSERT) ||
		   root->rowMarks != NIL || bifang_has_lateral_subquery(q) || is_needed_above(root, u);
}

List *
bifang_members_plan(PlannerInfo *root, RelOptInfo *rel, List *attrs, List *clauses)
{
	Oid relid = planner_rt_fetch(rel->relid, root)->relid;
	List *result = NIL;
	ListCell *lc;

	foreach (lc, attrs)
	{
		Uses u = {(int) rel->relid, (AttrNumber) lfirst_int(lc)};
		Oid typid = get_atttype(relid, u.attno);
		bool all = (typid != JSONBOID && !type_is_rowtype(typid)) ||
				   needs_all((Node *) clauses, &u) || query_needs_all(root, &u);

		result = lappend(result, all || list_length(u.paths) > PATHS_MAX ? NIL : u.paths);
	}
	return result;
}

const BfMemberTree *
bifang_members_tested(const BifangColumn *c, List *conditions)
{
	Uses u = {0, c->attnum};

	if (c->tree != NULL || c->typid != JSONBOID || needs_all((Node *) conditions, &u) ||
		list_length(u.paths) > PATHS_MAX)
		return c->tree;
	return bifang_member_tree(u.paths);
}

bool
bifang_members_suffice(Node *e, const Var *column)
{
	return !needs_all(e, &(Uses){column->varno, column->varattno});
}
