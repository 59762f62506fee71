/*
 * pg/ddl/options/alter_branch.c: commands that change option logical_files
 * (pg/maintain/logical_files.c) change the lake tables at once.
 */
#include "pg/ddl/options/alter_branch.h"

#include "foreign/foreign.h"
#include "miscadmin.h"
#include "utils/snapmgr.h"

#include "pg/ddl/options/table_options.h"
#include "pg/maintain/lake.h"
#include "pg/maintain/optimize/optimize.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"
#include "utils/acl.h"

bool
bifang_logical_files_is_among(List *options)
{
	return bifang_option_in(options, "logical_files") != NULL;
}

static bool
is_bound(const BifangOptions *o)
{
	BifangLakeTable row;

	return bifang_table_is_managed(o) && o->ns != NULL && o->table != NULL &&
		   bifang_catalog_lookup(o, GetActiveSnapshot(), &row);
}

void
bifang_logical_files_altered(Oid relid)
{
	BifangOptions o;
	BifangTable t;
	Snapshot snap;
	bool needs_flush;

	if (IsBinaryUpgrade || !bifang_create_on_ddl || !bifang_owns_relation(relid, GetUserId()))
		return;
	bifang_options_get(relid, &o);
	if (!is_bound(&o))
		return;
	(void) bifang_table_begin_work(relid, "ALTER FOREIGN TABLE");
	snap = RegisterSnapshot(bifang_work_snapshot());
	bifang_table_open(relid, snap, CurrentMemoryContext, &t);
	needs_flush = bifang_logical_files_apply(&t, snap);
	UnregisterSnapshot(snap);
	if (needs_flush)
		bifang_optimize_table(relid,
							  &(BifangOptimizeRequest){.rewrite = BF_REWRITE_NONE, .flush = true},
							  &(BifangOptimizeResult){0});
}

void
bifang_logical_files_server_altered(Oid serverid, List *changes)
{
	bifang_foreach_oid (
		relid, bifang_logical_files_is_among(changes) ? bifang_foreign_tables(serverid) : NIL)
		if (!bifang_logical_files_is_among(GetForeignTable(relid)->options))
			bifang_logical_files_altered(relid);
}
