/*
 * pg/ddl/tables/restored_tables.c: lake tables whose foreign tables a restore has dropped
 * (restore.h).
 */
#include "pg/ddl/tables/restored_tables.h"

#include "miscadmin.h"
#include "utils/memutils.h"

#include "pg/catalog/restoring.h"
#include "pg/server/dump_script.h"
#include "pg/server/lists.h"

typedef struct Kept
{
	int64 table_id;
	Oid user;
	bool was_managed;
	bool by_drop_table;
} Kept;

static List *kept_tables; /* Kept *, newest first */

/* A dump's CREATE TABLE replaces no table of an outside catalog, so its DROP TABLE takes none. */
bool
bifang_restored_table_note(const BifangOptions *o, const BifangLakeTable *row, bool managed)
{
	const Kept kept = {row->id, GetUserId(), managed,
					   !bifang_dump_drops_foreign_table() && !bifang_options_outside(o)};
	MemoryContext old;

	if (bifang_dump_form() != BIFANG_DUMP_DROP || (kept.by_drop_table && managed))
		return false;
	old = MemoryContextSwitchTo(TopMemoryContext);
	kept_tables = lcons(memcpy(palloc(sizeof kept), &kept, sizeof kept), kept_tables);
	MemoryContextSwitchTo(old);
	return !kept.by_drop_table;
}

bool
bifang_restored_table_has(Oid relid, const BifangLakeTable *row)
{
	bifang_foreach (const Kept, k, bifang_restoring_find(relid) != NULL ? kept_tables : NIL)
		if (k->table_id == row->id && k->was_managed && k->user == GetUserId())
			return true;
	return false;
}

bool
bifang_restored_table_was_managed(const BifangLakeTable *row)
{
	bifang_foreach (const Kept, k, bifang_dump_form() != BIFANG_DUMP_NONE ? kept_tables : NIL)
		if (k->table_id == row->id && k->was_managed)
			return true;
	return false;
}

bool
bifang_restored_table_is_replaced(const BifangLakeTable *row)
{
	bifang_foreach (const Kept, k, kept_tables)
		if (k->table_id == row->id && k->by_drop_table && k->user == GetUserId())
			return true;
	return false;
}
