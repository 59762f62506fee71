/*
 * pg/catalog/tables/engine_changes.c: see engine_changes.h. An extension before version 0.6 keeps
 * none.
 */
#include "pg/catalog/tables/engine_changes.h"

#include "pg/catalog/rows/mapper.h"
#include "pg/server/lists.h"

#define AT(member) BIFANG_MEMBER(BifangEngineChange, member)
static const Size columns[] = {AT(relid), AT(kind), AT(attnum), AT(name), AT(new_name)};
static const BifangFields fields =
	BIFANG_FIELDS("engine_change", BifangEngineChange, AT(row), columns);

static List *
changes_of(Oid relid)
{
	const BifangLookup lookup = {"engine_change_table_idx", {BIFANG_IS_OID(relid)}};

	return bifang_rows_exist(fields.table) ? bifang_fields_list(&fields, &lookup) : NIL;
}

List *
bifang_engine_changes(Oid relid, char kind)
{
	List *found = NIL;

	bifang_foreach (BifangEngineChange, change, changes_of(relid))
		if (change->kind == kind)
			found = lappend(found, change);
	return found;
}

void
bifang_engine_change_store(BifangEngineChange change)
{
	if (bifang_rows_exist(fields.table))
		bifang_fields_write(&fields, &change);
}

void
bifang_engine_change_delete(const BifangEngineChange *change)
{
	bifang_fields_delete(&fields, change);
}

void
bifang_engine_changes_forget(Oid relid)
{
	bifang_foreach (const BifangEngineChange, change, changes_of(relid))
		bifang_engine_change_delete(change);
}
