/*
 * pg/server/columns.c: see columns.h.
 */
#include "pg/server/columns.h"

#include "pg/server/version.h"
#include "pg/server/walkers.h"

void
bifang_refuse_virtual_columns(Relation rel)
{
	TupleDesc desc = RelationGetDescr(rel);

	for (int i = 0; desc->constr != NULL && i < desc->natts; i++)
		if (bifang_is_virtual(TupleDescAttr(desc, i)->attgenerated))
			ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
							errmsg("tables that are written cannot have virtual generated columns"),
							errdetail("Column \"%s\" of foreign table \"%s\" is one.",
									  NameStr(TupleDescAttr(desc, i)->attname),
									  RelationGetRelationName(rel)),
							errhint("Declare the column STORED, or compute it in a view.")));
}

bool
bifang_has_no_nulls(Relation rel, AttrNumber attnum)
{
	return bifang_not_null_is_valid(RelationGetDescr(rel), attnum - 1);
}

bool
bifang_check_is_enforced(const ConstrCheck *check)
{
	return bifang_constr_check_enforced(check);
}

static bool
find_old(Node *node, void *context)
{
	if (node != NULL && IsA(node, Query))
		return query_tree_walker((Query *) node, find_old, context, 0);
	return node != NULL &&
		   (bifang_is_of_old_row(node) || expression_tree_walker(node, find_old, context));
}

bool
bifang_returns_old(Node *returning)
{
	return find_old(returning, NULL);
}
