/*
 * pg/ingest/capture/ownership.c: see ownership.h.
 */
#include "pg/ingest/capture/ownership.h"

#include "foreign/foreign.h"
#include "utils/lsyscache.h"

#include "pg/catalog/log/ledgers.h"
#include "pg/catalog/option/options.h"
#include "pg/table/owner/lease.h"

void
bifang_set_make_ours(BifangMirrorSet *set)
{
	set->holder = psprintf("%s %s", bifang_catalog_origin(),
						   bifang_set_is_local(set) ? "" : bifang_lease_name());
}

void
bifang_set_disown(BifangMirrorSet *set)
{
	set->holder = psprintf("%s " BIFANG_NO_HOLDER, bifang_catalog_origin());
}

const char *
bifang_set_lease_name(const BifangMirrorSet *set, const char *origin)
{
	const size_t n = strlen(origin);

	return set->holder != NULL && strncmp(set->holder, origin, n) == 0 && set->holder[n] == ' '
			   ? set->holder + n + 1
			   : NULL;
}

const char *
bifang_set_warehouse(const BifangMirrorSet *set)
{
	BifangOptions o;

	if (GetForeignServerExtended(set->asked.server, FSV_MISSING_OK) == NULL ||
		(!bifang_set_is_local(set) &&
		 GetForeignServerExtended(set->asked.source_server, FSV_MISSING_OK) == NULL))
		return NULL;
	bifang_server_options_get(set->asked.server, &o);
	return o.warehouse;
}

bool
bifang_set_is_ours(const BifangMirrorSet *set)
{
	const char *name = bifang_set_lease_name(set, bifang_catalog_origin());
	const char *warehouse;

	/* A dump that is restored into its own database has the OID of a former server. */
	if (OidIsValid(set->asked.server) &&
		GetForeignServerExtended(set->asked.server, FSV_MISSING_OK) == NULL)
		return false;
	if (name == NULL || bifang_set_is_local(set))
		return name != NULL;
	warehouse = bifang_set_warehouse(set);
	return warehouse != NULL && bifang_lease_is_held(name, warehouse);
}

bool
bifang_set_is_undecided(const BifangMirrorSet *set)
{
	const char *warehouse = bifang_set_lease_name(set, bifang_catalog_origin()) != NULL
								? bifang_set_warehouse(set)
								: NULL;

	return warehouse != NULL && bifang_lease_is_undecided(warehouse);
}

void
bifang_set_await_decision(const BifangMirrorSet *set)
{
	if (!bifang_set_is_local(set) && bifang_set_is_undecided(set))
		bifang_lease_await_decision(
			bifang_set_warehouse(set),
			psprintf("the mirrors of schema \"%s\"", get_namespace_name(set->schema)));
}

void
bifang_set_check_ours(const BifangMirrorSet *set)
{
	bifang_set_await_decision(set);
	if (!bifang_set_is_ours(set))
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("the mirrors of schema \"%s\" belong to another database",
						get_namespace_name(set->schema)),
				 errdetail("This one is a copy of it, or was restored or upgraded."),
				 errhint("If this database replaces the original, call bifang.adopt(). In a copy "
						 "or a restored dump, call bifang.mirror_schema() again to give the "
						 "mirrors a slot of their own.")));
}
