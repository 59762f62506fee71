/*
 * pg/ddl/columns/alter_locally.c: see alter_locally.h.
 */
#include "pg/ddl/columns/alter_locally.h"

#include "access/xact.h"
#include "catalog/pg_class.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"

#include "pg/catalog/option/options.h"
#include "pg/ddl/options/table_options.h"
#include "pg/server/spi.h"
#include "pg/server/sql.h"
#include "pg/server/version.h"

static bool
is_type(Oid relid)
{
	return get_rel_relkind(relid) == RELKIND_COMPOSITE_TYPE;
}

bool
bifang_may_alter(Oid relid)
{
	return get_rel_name(relid) != NULL && bifang_owns_relation(relid, GetUserId()) &&
		   DatumGetBool(DirectFunctionCall2(has_schema_privilege_id,
											ObjectIdGetDatum(get_rel_namespace(relid)),
											CStringGetTextDatum("USAGE")));
}

void
bifang_alter_locally(Oid relid, const char *action)
{
	const char *sql = psprintf("ALTER %s %s %s", is_type(relid) ? "TYPE" : "TABLE",
							   bifang_qualified_name(relid), action);
	const int level = NewGUCNestLevel();

	bifang_capture_set("bifang.create_on_ddl", "off");
	(void) bifang_spi(sql);
	AtEOXact_GUC(true, level);
	CommandCounterIncrement();
}

void
bifang_rename_locally(Oid relid, int attnum, const char *name)
{
	const char *old = get_attname(relid, (AttrNumber) attnum, false);

	if (name == NULL)
		name = psprintf("bifang_renamed_%u_%d", relid, attnum);
	bifang_alter_locally(relid,
						 psprintf("RENAME %s %s TO %s", is_type(relid) ? "ATTRIBUTE" : "COLUMN",
								  quote_identifier(old), quote_identifier(name)));
}
