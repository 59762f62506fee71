/*
 * pg/ddl/utility/roles.c: statements on roles also reach the owners that PostgreSQL does not know
 * (pg/catalog/tables/creators.h).
 */
#include "pg/ddl/utility/internal.h"

#include "access/xact.h"
#include "commands/user.h"
#include "utils/acl.h"

#include "pg/catalog/tables/creators.h"
#include "pg/catalog/tables/ownership.h"

static void
pass_on(const List *roles, Oid heir)
{
	bifang_creators_reassign(roles, heir);
	bifang_ownership_reassign(roles, heir);
}

/* The owners are pinned before a name can change its meaning, and again for the next dump. */
bool
bifang_utility_roles(const BifangUtility *u, Node *stmt)
{
	const ReassignOwnedStmt *reassign = (const ReassignOwnedStmt *) stmt;

	if (XactReadOnly)
		return false;
	bifang_creators_pin();
	bifang_utility_pass(u, stmt);
	CommandCounterIncrement();
	if (IsA(stmt, ReassignOwnedStmt))
		pass_on(roleSpecsToIds(reassign->roles), get_rolespec_oid(reassign->newrole, false));
	else if (IsA(stmt, DropOwnedStmt))
		pass_on(roleSpecsToIds(((const DropOwnedStmt *) stmt)->roles), InvalidOid);
	else
		pass_on(NIL, InvalidOid);
	return true;
}
