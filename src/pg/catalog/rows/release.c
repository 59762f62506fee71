/*
 * pg/catalog/rows/release.c: see release.h.
 */
#include "pg/catalog/rows/release.h"

#include "catalog/pg_extension.h"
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
bifang_release_is_reached(BifangRelease release)
{
	return bf_release_of_version(version_of_extension()) >= (int) release;
}

/* Every update of the extension changes one of its relations. */
void
bifang_release_check(void)
{
	static uint64 checked_at = 0;
	const uint64 before = bifang_cache_version(BIFANG_WATCH_RELATIONS);
	const char *version;

	if (checked_at == before)
		return;
	version = version_of_extension();
	if (bf_release_of_version(version) > BIFANG_RELEASE_CURRENT)
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("extension \"bifang_fdw\" is newer than its library"),
						errdetail("The extension has version %s, and the library has version %s.",
								  version, BIFANG_VERSION),
						errhint("Install release %s or a later one on this server, and restart it.",
								version)));
	checked_at = before;
}
