/*
 * pg/query/planner/members.c: of which members of a jsonb or composite column a query can take
 * notice.
 *
 * Where every mention of a column is below ->, ->>, #>, #>>, ?, @> or a subscript with constants,
 * or the selection of an attribute, a value with those members alone gives the same results. The
 * plan stays as it is: the scan makes smaller values, and of structs it reads less.
 */
#include "pg/query/planner/members.h"

#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "nodes/nodeFuncs.h"
#include "parser/parsetree.h"
#include "utils/array.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/jsonb.h"
#include "utils/lsyscache.h"

#include "base/json_pick.h"

/* Names are looked for one by one. */
#define PATHS_MAX 256

typedef struct Uses
{
	int varno;
	AttrNumber attno;
	List *paths;
} Uses;

static bool
is_constant(const Node *node, Oid typid)
{
	return IsA(node, Const) && ((const Const *) node)->consttype == typid &&
		   !((const Const *) node)->constisnull;
}

/* A text or an array of them onto the path. */
static bool
add_names(List **path, const Node *node)
{
	Datum *names;
	bool *nulls = NULL;
	int n = 1;

	if (is_constant(node, TEXTOID))
		names = &((Const *) node)->constvalue;
	else if (is_constant(node, TEXTARRAYOID))
		deconstruct_array(DatumGetArrayTypeP(((const Const *) node)->constvalue), TEXTOID, -1,
						  false, TYPALIGN_INT, &names, &nulls, &n);
	else
		return false;
	for (int i = 0; i < n; i++)
	{
		if ((nulls != NULL && nulls[i]) || list_length(*path) >= BF_JSON_DEPTH_MAX)
			return false;
		*path = lappend(*path, makeString(TextDatumGetCString(names[i])));
	}
	return true;
}

static bool
is_column(const Uses *u, const Node *node)
{
	return IsA(node, Var) && ((const Var *) node)->varno == u->varno &&
		   ((const Var *) node)->varattno == u->attno && ((const Var *) node)->varlevelsup == 0;
}

/* Does the expression depend on nothing but what the column has at one path? */
static bool
path_of(const Uses *u, Node *node, List **path)
{
	check_stack_depth();
	if (IsA(node, OpExpr))
	{
		const OpExpr *op = (OpExpr *) node;

		return (op->opfuncid == F_JSONB_OBJECT_FIELD || op->opfuncid == F_JSONB_OBJECT_FIELD_TEXT ||
				op->opfuncid == F_JSONB_EXTRACT_PATH || op->opfuncid == F_JSONB_EXTRACT_PATH_TEXT ||
				op->opfuncid == F_JSONB_EXISTS) &&
			   path_of(u, linitial(op->args), path) && add_names(path, lsecond(op->args));
	}
	if (IsA(node, SubscriptingRef))
	{
		const SubscriptingRef *ref = (SubscriptingRef *) node;
		bool is = ref->refassgnexpr == NULL && path_of(u, (Node *) ref->refexpr, path);

		for (int i = 0; is && i < list_length(ref->refupperindexpr); i++)
			is = add_names(path, list_nth(ref->refupperindexpr, i));
		return is;
	}
	*path = NIL;
	return is_column(u, node) && exprType(node) == JSONBOID;
}

/* `column @> '{...}'` asks for the members that the constant has. */
static bool
note_containment(Uses *u, const OpExpr *op)
{
	JsonbIteratorToken token;
	JsonbIterator *it;
	JsonbValue v;
	Jsonb *pattern;
	List *path;

	if (op->opfuncid != F_JSONB_CONTAINS || !is_constant(lsecond(op->args), JSONBOID) ||
		!path_of(u, linitial(op->args), &path))
		return false;
	pattern = DatumGetJsonbP(lsecond_node(Const, op->args)->constvalue);
	if (!JB_ROOT_IS_OBJECT(pattern) || JB_ROOT_COUNT(pattern) == 0)
		return false;
	it = JsonbIteratorInit(&pattern->root);
	while ((token = JsonbIteratorNext(&it, &v, true)) != WJB_DONE)
		if (token == WJB_KEY)
			u->paths = lappend(
				u->paths,
				lappend(list_copy(path), makeString(pnstrdup(v.val.string.val, v.val.string.len))));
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
	List *path;

	if (node == NULL || (IsA(node, OpExpr) && note_containment(u, (OpExpr *) node)) ||
		(IsA(node, FieldSelect) && note_attribute(u, (FieldSelect *) node)))
		return false;
	if (IsA(node, Query))
		return true;
	if (IsA(node, Var))
		return is_column(u, node) ||
			   (((Var *) node)->varno == u->varno && ((Var *) node)->varattno == 0);
	if (!path_of(u, node, &path))
		return expression_tree_walker(node, needs_all, u);
	u->paths = lappend(u->paths, path);
	return path == NIL;
}

/* By what stands above the scan, which speaks of a partition's columns as its parent's. */
static bool
query_needs_all(PlannerInfo *root, Uses *u)
{
	Query *q = root->parse;

	if (q->commandType != CMD_SELECT || root->rowMarks != NIL || root->hasLateralRTEs)
		return true;
	while (root->append_rel_array != NULL && root->append_rel_array[u->varno] != NULL)
	{
		const AppendRelInfo *child = root->append_rel_array[u->varno];

		if (!OidIsValid(child->parent_reloid))
			return true;
		Assert(u->attno <= child->num_child_cols);
		u->varno = (int) child->parent_relid;
		u->attno = child->parent_colnos[u->attno - 1];
		if (u->attno == 0)
			return true;
	}
	return needs_all((Node *) root->processed_tlist, u) ||
		   query_tree_walker(q, needs_all, u, QTW_IGNORE_RC_SUBQUERIES | QTW_IGNORE_JOINALIASES);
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
