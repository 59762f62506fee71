/*
 * pg/server/roles.c: see roles.h.
 */
#include "pg/server/roles.h"

#include "access/htup_details.h"
#include "catalog/dependency.h"
#include "catalog/pg_class.h"
#include "commands/extension.h"
#include "miscadmin.h"
#include "tcop/utility.h"
#include "utils/acl.h"
#include "utils/guc.h"
#include "utils/syscache.h"

#include "pg/server/version.h"

/* A flag beside PostgreSQL's own in the security context. PostgreSQL keeps it through SECURITY
 * DEFINER functions, and takes it back at an error. */
#define SECURITY_BORROWED_ROLE 0x40000000

Oid
bifang_relation_owner(Oid relid)
{
	HeapTuple tup = SearchSysCache1(RELOID, ObjectIdGetDatum(relid));
	Oid owner;

	if (!HeapTupleIsValid(tup))
		elog(ERROR, "cache lookup failed for relation %u", relid);
	owner = ((Form_pg_class) GETSTRUCT(tup))->relowner;
	ReleaseSysCache(tup);
	return owner;
}

BifangIdentitySwitch
bifang_become_owner(Oid relid)
{
	return bifang_become_role(bifang_relation_owner(relid));
}

static void
use_search_path_of(Oid role)
{
	const char *stored = bifang_role_setting(role, "search_path");
	const char *path =
		psprintf("%s, pg_temp", stored != NULL && stored[0] != '\0' ? stored : "\"$user\", public");

	(void) set_config_option("search_path", path, PGC_USERSET, PGC_S_SESSION, GUC_ACTION_SAVE, true,
							 0, false);
}

BifangIdentitySwitch
bifang_become_role(Oid owner)
{
	const bool borrows = !bifang_may_set_role(GetUserId(), owner);
	BifangIdentitySwitch before;

	GetUserIdAndSecContext(&before.user, &before.context);
	SetUserIdAndSecContext(owner, before.context | SECURITY_RESTRICTED_OPERATION |
									  (borrows ? SECURITY_BORROWED_ROLE : 0));
	before.settings_level = NewGUCNestLevel();
	if (borrows)
		use_search_path_of(owner);
	Assert(InSecurityRestrictedOperation());
	return before;
}

void
bifang_become_again(BifangIdentitySwitch before)
{
	AtEOXact_GUC(false, before.settings_level);
	SetUserIdAndSecContext(before.user, before.context);
}

/* An event trigger runs as the current role, and finds the session's temporary tables by any search
 * path. A background worker has no such tables of another role. */
void
bifang_check_utility_role(Node *statement)
{
	int context;
	Oid user;

	GetUserIdAndSecContext(&user, &context);
	if ((context & SECURITY_BORROWED_ROLE) == 0 || MyBackendType == B_BG_WORKER ||
		GetCommandLogLevel(statement) == LOGSTMT_ALL)
		return;
	ereport(ERROR,
			(errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
			 errmsg("cannot execute %s as role \"%s\" in another role's session",
					GetCommandTagName(CreateCommandTag(statement)), GetUserNameFromId(user, false)),
			 errdetail("The statement could run objects of this session with that role's rights."),
			 errhint("Run the command as that role.")));
}

bool
bifang_is_member(Oid class, Oid object)
{
	Oid extension = get_extension_oid("bifang_fdw", true);

	return OidIsValid(extension) && getExtensionOfObject(class, object) == extension;
}

void
bifang_check_option_role(Oid user, Oid role, const char *option)
{
	if (has_privs_of_role(user, role))
		return;
	if (role == BIFANG_SUPERUSER)
		ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
						errmsg("permission denied for option \"%s\"", option),
						errdetail("Only superusers may set it.")));
	ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
					errmsg("permission denied for option \"%s\"", option),
					errdetail("Role \"%s\" does not have the privileges of role \"%s\".",
							  GetUserNameFromId(user, false), GetUserNameFromId(role, false))));
}

void
bifang_check_path_role(const char *function)
{
	if (has_privs_of_role(GetUserId(), ROLE_PG_READ_SERVER_FILES))
		return;
	ereport(ERROR, (errcode(ERRCODE_INSUFFICIENT_PRIVILEGE),
					errmsg("permission denied for function %s", function),
					errdetail("It needs the privileges of role \"pg_read_server_files\".")));
}

bool
bifang_may_read_all_rows(Oid relid, AttrNumber attnum)
{
	return pg_class_aclcheck(relid, GetUserId(), ACL_SELECT) == ACLCHECK_OK ||
		   (AttributeNumberIsValid(attnum) &&
			pg_attribute_aclcheck(relid, attnum, GetUserId(), ACL_SELECT) == ACLCHECK_OK);
}
