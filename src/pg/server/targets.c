/*
 * pg/server/targets.c: see targets.h.
 */
#include "pg/server/targets.h"

#include "access/genam.h"
#include "access/htup_details.h"
#include "access/table.h"
#include "catalog/pg_constraint.h"
#include "catalog/pg_inherits.h"
#include "catalog/pg_trigger.h"
#include "optimizer/optimizer.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/rel.h"

#include "pg/server/lists.h"

typedef bool (*RowTest)(HeapTuple row, TupleDesc columns);

static bool
is_early_trigger(HeapTuple row, TupleDesc columns)
{
	return !TRIGGER_FOR_AFTER(((Form_pg_trigger) GETSTRUCT(row))->tgtype);
}

static bool
is_volatile_check(HeapTuple row, TupleDesc columns)
{
	bool is_null;
	const Datum tree = heap_getattr(row, Anum_pg_constraint_conbin, columns, &is_null);

	return !is_null && contain_volatile_functions(stringToNode(TextDatumGetCString(tree)));
}

/* Does a row that a system catalog has for the relation pass the test? */
static bool
has_row(Oid catalog, Oid index, AttrNumber column, Oid relid, RowTest test)
{
	Relation rel = table_open(catalog, AccessShareLock);
	bool found = false;
	ScanKeyData key;
	SysScanDesc scan;
	HeapTuple row;

	ScanKeyInit(&key, column, BTEqualStrategyNumber, F_OIDEQ, ObjectIdGetDatum(relid));
	scan = systable_beginscan(rel, index, true, NULL, 1, &key);
	while (!found && (row = systable_getnext(scan)) != NULL)
		found = test(row, RelationGetDescr(rel));
	systable_endscan(scan);
	table_close(rel, AccessShareLock);
	return found;
}

bool
bifang_target_may_set_settings(Oid relid)
{
	bifang_foreach_oid (each, find_all_inheritors(relid, NoLock, NULL))
		if (has_row(TriggerRelationId, TriggerRelidNameIndexId, Anum_pg_trigger_tgrelid, each,
					is_early_trigger) ||
			has_row(ConstraintRelationId, ConstraintRelidTypidNameIndexId,
					Anum_pg_constraint_conrelid, each, is_volatile_check))
			return true;
	return false;
}
