/*
 * pg/ddl/tables/managed.c: option "managed": a foreign table that owns its lake table.
 *
 * Only the option of the foreign table counts. The server's option is the default that CREATE
 * FOREIGN TABLE copies to a table whose lake table it makes, so that neither ALTER SERVER nor
 * IMPORT FOREIGN SCHEMA turns a table into an owner.
 */
#include "pg/ddl/tables/managed.h"

#include "foreign/foreign.h"
#include "miscadmin.h"
#include "utils/lsyscache.h"

#include "pg/catalog/option/options.h"
#include "pg/catalog/tables/walls.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/ddl/tables/names.h"
#include "pg/ddl/tables/restored_tables.h"
#include "pg/server/lists.h"
#include "pg/ddl/options/servers.h"

bool
bifang_owns_lake_table(Oid relid)
{
	BifangOptions o = {0};

	bifang_option_take(GetForeignTable(relid)->options, BF_ON_TABLE, &o);
	return o.managed;
}

bool
bifang_manages_outside(const BifangOptions *o)
{
	return bifang_options_own(o) && bifang_options_outside(o) && bifang_owns_lake_table(o->relid);
}

Oid
bifang_managing_table(const BifangLakeTable *row)
{
	const Oid writer = bifang_lake_writer(row);

	return OidIsValid(writer) && bifang_owns_lake_table(writer) ? writer : InvalidOid;
}

void
bifang_check_catalog_owner(const BifangOptions *o)
{
	BifangCatalog c = bifang_catalog_of(o);

	if (c.standing == BIFANG_CATALOG_SHARED)
		bifang_check_server_owner(c.owner);
}

bool
bifang_owner_may_remove(const BifangOptions *o, const BifangLakeTable *row)
{
	return !bifang_options_outside(o) && bifang_catalog_of(o).standing == BIFANG_CATALOG_OWN &&
		   bifang_lake_is_owned_by(row, GetUserId());
}

void
bifang_check_new_owner(Oid relid)
{
	BifangOptions o;
	BifangLakeTable row;
	const bool found = bifang_find_bound(relid, &o, &row);

	if (!found || !(bifang_restored_table_has(relid, &row) || bifang_owner_may_remove(&o, &row)))
		bifang_check_server_owner(GetForeignTable(relid)->serverid);
	if (found)
		bifang_check_catalog_owner(&o);
}

void
bifang_restored_table_check(const BifangOptions *o, const BifangLakeTable *row)
{
	if (!bifang_restored_table_was_managed(row) || OidIsValid(bifang_managing_table(row)))
		return;
	ereport(
		ERROR,
		(errcode(ERRCODE_DUPLICATE_TABLE),
		 errmsg("lake table %s.%s still has the rows of a dropped table", row->ns, row->name),
		 errdetail("Under a dump's settings, DROP %sTABLE keeps the rows for a restore.",
				   bifang_options_outside(o) ? "" : "FOREIGN "),
		 errhint("%s the lake table with bifang.drop_table().",
				 bifang_options_outside(o) ? "Drop" : "Use DROP TABLE in the script, or drop")));
}
