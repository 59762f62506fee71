/*
 * pg/server/role_settings.c: see roles.h.
 */
#include "pg/server/roles.h"

#include "access/genam.h"
#include "access/htup_details.h"
#include "access/table.h"
#include "catalog/pg_db_role_setting.h"
#include "miscadmin.h"
#include "utils/array.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/rel.h"

/* Each item has the form name=value. */
static const char *
value_in(ArrayType *settings, const char *name)
{
	ArrayIterator items = array_create_iterator(settings, 0, NULL);
	const size_t n = strlen(name);
	Datum item;
	bool is_null;

	while (array_iterate(items, &item, &is_null))
	{
		const char *pair = is_null ? "" : TextDatumGetCString(item);

		if (pg_strncasecmp(pair, name, n) == 0 && pair[n] == '=')
			return pair + n + 1;
	}
	return NULL;
}

/* InvalidOid stands for all databases, or for all roles. */
static const char *
stored_value(Relation rel, Oid database, Oid role, const char *name)
{
	const char *value = NULL;
	ScanKeyData keys[2];
	SysScanDesc scan;
	HeapTuple tuple;

	ScanKeyInit(&keys[0], Anum_pg_db_role_setting_setdatabase, BTEqualStrategyNumber, F_OIDEQ,
				ObjectIdGetDatum(database));
	ScanKeyInit(&keys[1], Anum_pg_db_role_setting_setrole, BTEqualStrategyNumber, F_OIDEQ,
				ObjectIdGetDatum(role));
	scan = systable_beginscan(rel, DbRoleSettingDatidRolidIndexId, true, NULL, 2, keys);
	tuple = systable_getnext(scan);
	if (tuple != NULL)
	{
		bool is_null;
		const Datum settings =
			heap_getattr(tuple, Anum_pg_db_role_setting_setconfig, RelationGetDescr(rel), &is_null);

		value = is_null ? NULL : value_in(DatumGetArrayTypeP(settings), name);
	}
	systable_endscan(scan);
	return value;
}

const char *
bifang_role_setting(Oid role, const char *name)
{
	Relation rel = table_open(DbRoleSettingRelationId, AccessShareLock);
	const char *value = stored_value(rel, MyDatabaseId, role, name);

	if (value == NULL)
		value = stored_value(rel, InvalidOid, role, name);
	table_close(rel, AccessShareLock);
	return value == NULL && OidIsValid(role) ? bifang_role_setting(InvalidOid, name) : value;
}
