/*
 * pg/ddl/tables/restored_tables.c: lake tables whose foreign tables a restore has dropped
 * (restore.h).
 */
#include "pg/ddl/tables/ownership.h"

#include "miscadmin.h"
#include "utils/memutils.h"

#include "pg/catalog/restoring.h"
#include "pg/ddl/tables/names.h"
#include "pg/server/dump_script.h"
#include "pg/server/lists.h"

typedef struct Kept
{
	int64 table_id;
	Oid user;
	bool was_managed;
} Kept;

static List *kept_tables; /* Kept *, newest first */

bool
bifang_restored_table_note(const BifangLakeTable *row, bool managed)
{
	const Kept kept = {row->id, GetUserId(), managed};
	MemoryContext old;

	if (!bifang_dump_drops_foreign_table())
		return false;
	old = MemoryContextSwitchTo(TopMemoryContext);
	kept_tables = lcons(memcpy(palloc(sizeof kept), &kept, sizeof kept), kept_tables);
	MemoryContextSwitchTo(old);
	return true;
}

bool
bifang_restored_table_has(Oid relid, const BifangLakeTable *row)
{
	bifang_foreach (const Kept, k, bifang_restoring_find(relid) != NULL ? kept_tables : NIL)
		if (k->table_id == row->id && k->was_managed && k->user == GetUserId())
			return true;
	return false;
}

void
bifang_restored_table_check(const BifangLakeTable *row)
{
	bool is_left = false;

	bifang_foreach (const Kept, k, kept_tables)
		is_left |= k->table_id == row->id && k->was_managed;
	if (!is_left || bifang_dump_form() == BIFANG_DUMP_NONE)
		return;
	bifang_foreach_oid (relid, bifang_bound_tables(row))
		if (bifang_owns_lake_table(relid))
			return;
	ereport(
		ERROR,
		(errcode(ERRCODE_DUPLICATE_TABLE),
		 errmsg("lake table %s.%s still has the rows of a dropped table", row->ns, row->name),
		 errdetail("Under a dump's settings, DROP FOREIGN TABLE keeps the rows for a restore."),
		 errhint(
			 "Use DROP TABLE in the script, or drop the lake table with bifang.drop_table().")));
}
