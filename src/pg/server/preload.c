/*
 * pg/server/preload.c: see preload.h.
 */
#include "pg/server/preload.h"

#include "catalog/pg_authid.h"
#include "commands/extension.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/varlena.h"

#include "pg/server/lists.h"

static bool preloaded = false;

void
bifang_preload_init(void)
{
	preloaded = process_shared_preload_libraries_in_progress;
}

bool
bifang_is_preloaded(void)
{
	return preloaded;
}

/* ALTER SYSTEM takes one literal for one file name, so each library needs its own. */
static char *
libraries_with_ours(void)
{
	StringInfoData list;
	List *libraries;

	initStringInfo(&list);
	(void) SplitDirectoriesString(pstrdup(shared_preload_libraries_string), ',', &libraries);
	bifang_foreach (const char, library, libraries)
		appendStringInfo(&list, "%s, ", quote_literal_cstr(library));
	appendStringInfoString(&list, "'bifang_fdw'");
	return list.data;
}

void
bifang_require_preloading(const char *feature)
{
	if (preloaded || IsBinaryUpgrade || creating_extension)
		return;
	/* The session's role reads the hint, also in a SECURITY DEFINER function. */
	ereport(
		ERROR,
		(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
		 errmsg("cannot use %s, because bifang_fdw is not in shared_preload_libraries", feature),
		 has_privs_of_role(GetOuterUserId(), ROLE_PG_READ_ALL_SETTINGS)
			 ? errhint("Run ALTER SYSTEM SET shared_preload_libraries = %s; and restart the "
					   "server.",
					   libraries_with_ours())
			 : errhint("Have a superuser run ALTER SYSTEM SET shared_preload_libraries = "
					   "'bifang_fdw'; with any libraries that the setting lists already, and "
					   "restart the server.")));
}
