/*
 * pg/ddl/tables/rename.c: renaming lake tables, and following foreign tables that are renamed.
 *
 * This file also has bifang.rename_table().
 *
 * A renamed lake table keeps its number, ledgers and directory. Its writer and its second names
 * follow it.
 */
#include "pg/ddl/tables/rename.h"

#include "catalog/namespace.h"
#include "fmgr.h"
#include "storage/lmgr.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"

#include "pg/ddl/tables/automatic.h"
#include "pg/ddl/tables/claims.h"
#include "pg/ddl/tables/create.h"
#include "pg/ddl/tables/drop.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/ddl/tables/managed.h"
#include "pg/ddl/tables/names.h"
#include "pg/ddl/options/servers.h"
#include "pg/ddl/options/table_options.h"
#include "pg/maintain/gc/gc.h"
#include "pg/outside/attach.h"
#include "pg/server/attempt.h"
#include "pg/server/lists.h"
#include "pg/server/preload.h"
#include "pg/table/write/modify.h"

PG_FUNCTION_INFO_V1(bifang_rename_table);

/* Foreign tables are locked before the lake table, as writers do. */
void
bifang_rename_lake_table(const BifangOptions *o, BifangLakeTable *row, BifangName to)
{
	List *bound = bifang_bound_tables(row);
	BifangTable t = {.options = *o};
	BifangOwnership was;

	bifang_check_name_claims(o, to);
	bifang_foreach_oid (relid, bound)
		LockRelationOid(relid, AccessExclusiveLock);
	bifang_catalog_check_adopted();
	bifang_table_open_locked(&t, BIFANG_TABLE_DROP, CurrentMemoryContext);
	bifang_refuse_running_insert(&t.row);
	bifang_ownership_settle(&t.row, InvalidOid);
	was = bifang_ownership(&t.row, InvalidOid);
	bound = bifang_bound_tables(&t.row);
	(void) bifang_outside_queue_intent(o, &t.row, BIFANG_INTENT_RENAME, to);
	bifang_remove_from_catalog(&t.row);
	*row = t.row;
	row->uuid = t.uuid;
	row->ns = to.ns;
	row->name = to.name;
	bifang_add_to_catalog(row);
	bifang_foreach_oid (relid, bound)
	{
		LockRelationOid(relid, AccessExclusiveLock);
		bifang_bind_options(relid, row->ns, row->name);
	}
	if (!OidIsValid(was.writer))
		bifang_ownership_give(row, was.owner);
	bifang_update_marked_name(row, t.ice);
}

static void
rename_automatic(void *arg)
{
	const BifangLakeTable *row = arg;

	bifang_rename_relation(bifang_managing_table(row), (BifangName){row->ns, row->name});
}

/* An automatic table under the old name would show other rows than engines find by that name. */
static void
follow_with_automatic(BifangLakeTable *row)
{
	const Oid relid = bifang_managing_table(row);

	if (bifang_is_automatic(relid) && bifang_attempt(rename_automatic, row) != NULL &&
		bifang_automatic_is_unused(relid))
		bifang_automatic_discard(relid);
}

Datum
bifang_rename_table(PG_FUNCTION_ARGS)
{
	BifangOptions o;
	BifangOptions to;
	BifangLakeTable row;

	bifang_require_preloading("lake tables");
	bifang_name_arguments("bifang.rename_table()", fcinfo, &o);
	bifang_check_server_owner(o.serverid);
	bifang_check_catalog_owner(&o);
	to = o;
	to.ns = text_to_cstring(PG_GETARG_TEXT_PP(3));
	to.table = text_to_cstring(PG_GETARG_TEXT_PP(4));
	if (bifang_lookup_now(&to, &row) || !bifang_lookup_now(&o, &row) ||
		!bifang_outside_has_name(&row, &to))
		bifang_refuse_existing(&to, &row);
	(void) bifang_lookup_or_attach(&o, &row); /* a missing table is reported when it is locked */
	bifang_rename_lake_table(&o, &row, (BifangName){to.ns, to.table});
	follow_with_automatic(&row);
	PG_RETURN_VOID();
}

/* A table whose option "namespace" is not its schema keeps that namespace through a RENAME. */
static BifangName
moved_name(BifangName name, BifangName old, BifangName now)
{
	return (BifangName){strcmp(old.ns, now.ns) == 0 ? name.ns : now.ns, now.name};
}

static void
follow_with_lake_table(const BifangOptions *o, BifangLakeTable *row, BifangName wanted)
{
	const BifangName from = {row->ns, row->name};

	if (!bifang_name_equal(from, wanted))
	{
		bifang_check_catalog_owner(o);
		bifang_rename_lake_table(o, row,
								 (BifangName){wanted.ns, bifang_name_unused(row->catalog, wanted)});
		ereport(NOTICE, (errmsg("lake table %s.%s is renamed to %s.%s", from.ns, from.name, row->ns,
								row->name)));
	}
}

void
bifang_follow_rename(Oid relid, BifangName old)
{
	const BifangName now = bifang_name_of_relation(relid);
	BifangLakeTable row;
	BifangOptions o;

	if (!bifang_name_equal(old, now) && bifang_owns_lake_table(relid) &&
		bifang_find_bound(relid, &o, &row) && bifang_is_writer(relid, &row))
		follow_with_lake_table(&o, &row, moved_name((BifangName){row.ns, row.name}, old, now));
}
