/*
 * pg/catalog/rows/release.c: see release.h.
 */
#include "pg/catalog/rows/release.h"

#include "catalog/pg_extension.h"
#include "commands/extension.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"

#include "base/version.h"
#include "pg/server/cache.h"

/* Returns "" if the database has no such extension. */
static const char *
version_of_extension(void)
{
	ScanKeyData key;
	List *versions;

	ScanKeyInit(&key, Anum_pg_extension_extname, BTEqualStrategyNumber, F_NAMEEQ,
				CStringGetDatum("bifang_fdw"));
	versions = bifang_system_scan(ExtensionRelationId, ExtensionNameIndexId, 1, &key,
								  Anum_pg_extension_extversion);
	return versions != NIL ? text_to_cstring(linitial(versions)) : "";
}

bool
bifang_release_is_served(void)
{
	const int release = bf_release_of_version(version_of_extension());

	return release == BIFANG_RELEASE_CURRENT || release == BIFANG_RELEASE_CURRENT - 1;
}

bool
bifang_release_is_current(void)
{
	return bf_release_of_version(version_of_extension()) == BIFANG_RELEASE_CURRENT;
}

/* The answer is kept until a relation changes, as one does in every update of the extension. */
void
bifang_release_check(void)
{
	static uint64 checked_at = 0;
	const uint64 before = bifang_cache_version(BIFANG_WATCH_RELATIONS);
	const char *version;
	bool is_newer;

	if (checked_at == before ||
		(creating_extension && CurrentExtensionObject == get_extension_oid("bifang_fdw", true)))
		return;
	version = version_of_extension();
	is_newer = bf_release_of_version(version) > BIFANG_RELEASE_CURRENT;
	if (version[0] != '\0' && !bifang_release_is_served())
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 is_newer ? errmsg("extension \"bifang_fdw\" is newer than its library")
						  : errmsg("extension \"bifang_fdw\" is too old for its library"),
				 errdetail("The extension has version %s, and the library has version %s.", version,
						   BIFANG_VERSION),
				 is_newer
					 ? errhint("Install release %s or a later one on this server, and restart it.",
							   version)
					 : errhint("Run ALTER EXTENSION bifang_fdw UPDATE.")));
	checked_at = before;
}
