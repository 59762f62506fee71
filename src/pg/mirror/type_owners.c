/*
 * pg/mirror/type_owners.c: see type_owners.h.
 */
#include "pg/mirror/type_owners.h"

#include "access/htup_details.h"
#include "access/transam.h"
#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "nodes/nodeFuncs.h"
#include "utils/acl.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"
#include "utils/typcache.h"

static void
add_owner(Oid typid, List **owners)
{
	if (typid >= FirstNormalObjectId)
		*owners = list_append_unique_oid(
			*owners, GetSysCacheOid1(TYPEOID, Anum_pg_type_typowner, ObjectIdGetDatum(typid)));
}

static void
add_domain_owners(Oid typid, List **owners)
{
	HeapTuple tuple =
		typid >= FirstNormalObjectId ? SearchSysCache1(TYPEOID, ObjectIdGetDatum(typid)) : NULL;
	FormData_pg_type type;

	if (tuple == NULL)
		return;
	type = *(Form_pg_type) GETSTRUCT(tuple);
	ReleaseSysCache(tuple);
	check_stack_depth();
	if (type.typtype == TYPTYPE_DOMAIN)
		add_owner(typid, owners);
	add_domain_owners(type.typbasetype, owners);
	add_domain_owners(type.typelem, owners);
	add_domain_owners(get_range_subtype(typid), owners);
	add_domain_owners(get_multirange_range(typid), owners);
	if (type.typtype == TYPTYPE_COMPOSITE)
	{
		TupleDesc members = lookup_rowtype_tupdesc_copy(typid, -1);

		for (int i = 0; i < members->natts; i++)
			add_domain_owners(TupleDescAttr(members, i)->atttypid, owners);
	}
}

/* The owner of either of its types can have created a cast. */
static bool
add_cast_owners(Node *node, void *owners)
{
	if (node == NULL)
		return false;
	if (IsA(node, FuncExpr))
	{
		add_owner(exprType(node), owners);
		add_owner(exprType(linitial(((FuncExpr *) node)->args)), owners);
	}
	else if (IsA(node, CoerceToDomain) || IsA(node, CoerceViaIO))
		add_domain_owners(exprType(node), owners);
	return expression_tree_walker(node, add_cast_owners, owners);
}

static bool
all_have_rights_of(const List *owners, Oid role)
{
	ListCell *lc;

	foreach (lc, owners)
		if (!has_privs_of_role(lfirst_oid(lc), role))
			return false;
	return true;
}

static Oid
role_among(const List *owners, const char *column)
{
	ListCell *lc;

	if (all_have_rights_of(owners, GetUserId()))
		return InvalidOid;
	foreach (lc, owners)
		if (all_have_rights_of(owners, lfirst_oid(lc)))
			return lfirst_oid(lc);
	ereport(ERROR,
			(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
			 errmsg("cannot convert the values of column \"%s\" of a mirror", column),
			 errdetail("Checks or casts of one role's type would run with another role's rights."),
			 errhint("Give the types one owner, or give the mirror's column the type text.")));
	pg_unreachable();
}

Oid
bifang_role_for_input(Oid typid, const char *column)
{
	List *owners = NIL;

	add_domain_owners(typid, &owners);
	return role_among(owners, column);
}

Oid
bifang_role_for_cast(Node *cast, const char *column)
{
	List *owners = NIL;

	(void) add_cast_owners(cast, (void *) &owners);
	return role_among(owners, column);
}
