/*
 * pg/server/role_settings.c: see roles.h.
 */
#include "pg/server/roles.h"

#include "catalog/pg_db_role_setting.h"
#include "miscadmin.h"
#include "utils/array.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"

#include "pg/server/cache.h"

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
stored_value(Oid database, Oid role, const char *name)
{
	ScanKeyData keys[2];
	List *settings;

	ScanKeyInit(&keys[0], Anum_pg_db_role_setting_setdatabase, BTEqualStrategyNumber, F_OIDEQ,
				ObjectIdGetDatum(database));
	ScanKeyInit(&keys[1], Anum_pg_db_role_setting_setrole, BTEqualStrategyNumber, F_OIDEQ,
				ObjectIdGetDatum(role));
	settings = bifang_system_scan(DbRoleSettingRelationId, DbRoleSettingDatidRolidIndexId, 2, keys,
								  Anum_pg_db_role_setting_setconfig);
	return settings != NIL && linitial(settings) != NULL ? value_in(linitial(settings), name)
														 : NULL;
}

const char *
bifang_role_setting(Oid role, const char *name)
{
	const char *value = stored_value(MyDatabaseId, role, name);

	if (value == NULL)
		value = stored_value(InvalidOid, role, name);
	return value == NULL && OidIsValid(role) ? bifang_role_setting(InvalidOid, name) : value;
}
