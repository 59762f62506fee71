/*
 * pg/query/binding/visibility.c: keeps the secrets of views and policies out of plans.
 *
 * EXPLAIN prints constants. A view may hash a column with (SELECT salt FROM secrets), which runs
 * with its owner's rights, or call a function in a schema that its readers cannot use. Such a value
 * must not become a constant.
 */
#include "pg/query/binding/internal.h"

#include "catalog/pg_class.h"
#include "catalog/pg_namespace.h"
#include "utils/acl.h"
#include "utils/lsyscache.h"
#include "utils/rls.h"

#include "pg/server/lists.h"
#include "pg/server/version.h"
#include "pg/server/walkers.h"

static bool is_secret(Node *node, void *context);

/* A call checks EXECUTE itself. */
static bool
function_is_secret(Oid function, void *context)
{
	return !bifang_may_use_schema(get_func_namespace(function));
}

/* A scan with the role's own rights checks them itself. */
static bool
relation_is_secret(const Query *q, const RangeTblEntry *rte)
{
	const Oid reader = bifang_entry_user(q, rte);

	if (!bifang_may_use_schema(get_rel_namespace(rte->relid)))
		return true;
	return OidIsValid(reader) && reader != GetUserId() &&
		   (pg_class_aclcheck(rte->relid, GetUserId(), ACL_SELECT) != ACLCHECK_OK ||
			check_enable_rls(rte->relid, InvalidOid, true) == RLS_ENABLED);
}

/* A role that may read a view may know its rows, wherever they come from. PostgreSQL 15 has the
 * view's privileges in the first entry of its query, and later versions in the entry itself. */
static bool
entry_is_secret(const Query *q, RangeTblEntry *rte)
{
	const RangeTblEntry *first = rte->subquery != NULL && rte->subquery->rtable != NIL
									 ? linitial(rte->subquery->rtable)
									 : NULL;

	if (first != NULL && first->rtekind == RTE_RELATION && first->relkind == RELKIND_VIEW)
		return relation_is_secret(rte->subquery, first);
	return OidIsValid(rte->relid) ? relation_is_secret(q, rte)
								  : range_table_entry_walker(rte, is_secret, NULL, 0);
}

static bool
query_is_secret(Query *q)
{
	bifang_foreach_node (RangeTblEntry, rte, q->rtable)
		if (entry_is_secret(q, rte))
			return true;
	return query_tree_walker(q, is_secret, NULL, QTW_IGNORE_RANGE_TABLE);
}

static bool
is_secret(Node *node, void *context)
{
	if (node == NULL || IsA(node, Query))
		return node != NULL && query_is_secret((Query *) node);
	return check_functions_in_node(node, function_is_secret, NULL) ||
		   expression_tree_walker(node, is_secret, NULL);
}

bool
bifang_role_may_know(Node *value)
{
	return !is_secret(value, NULL);
}
