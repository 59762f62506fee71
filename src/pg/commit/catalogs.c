/*
 * pg/commit/catalogs.c: see catalogs.h.
 */
#include "pg/commit/catalogs.h"

#include "pg/catalog/remote.h"
#include "pg/write/witness.h"

static void
list_local(const BifangOptions *o, const char *ns, BifangTableVisit visit, void *arg)
{
	bifang_catalog_visit_tables(visit, arg);
}

static BifangOutcome
commit_local(const BifangUpdate *update)
{
	return bifang_move_pointer(&update->base, update->metadata_path) ? BIFANG_COMMITTED
																	 : BIFANG_CONFLICT;
}

const BifangCatalogKind bifang_local_catalog = {.list = list_local, .commit = commit_local};

static const BifangCatalogKind remote_catalog = {.list = bifang_remote_visit_tables};

const BifangCatalogKind *
bifang_catalog_kind(const BifangOptions *o)
{
	return o->remote_catalog ? &remote_catalog : &bifang_local_catalog;
}
