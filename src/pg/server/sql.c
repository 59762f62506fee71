/*
 * pg/server/sql.c: see sql.h.
 */
#include "pg/server/sql.h"

#include "lib/stringinfo.h"
#include "utils/builtins.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"

#include "catalogs/system/settings.h"
#include "pg/server/spi.h"

uint64
bifang_capture_execute(const char *sql)
{
	return bifang_spi(sql).processed;
}

char *
bifang_qualified_name(Oid relid)
{
	return quote_qualified_identifier(get_namespace_name(get_rel_namespace(relid)),
									  get_rel_name(relid));
}

void
bifang_capture_set(const char *setting, const char *value)
{
	(void) set_config_option(setting, value, PGC_SUSET, PGC_S_SESSION, GUC_ACTION_SAVE, true, 0,
							 false);
}

void
bifang_capture_fix_settings(void)
{
	for (const BfFixedSetting *s = bf_fixed_settings; s->name != NULL; s++)
		if (s->here)
			bifang_capture_set(s->name, s->value);
}

/* The other server's version may lack some of the settings. */
char *
bifang_capture_settings_sql(void)
{
	StringInfoData rows;

	initStringInfo(&rows);
	for (const BfFixedSetting *s = bf_fixed_settings; s->name != NULL; s++)
		if (s->there)
			appendStringInfo(&rows, "%s('%s', '%s')", rows.len > 0 ? ", " : "", s->name, s->value);
	return psprintf("SELECT pg_catalog.set_config(name, value, false) FROM (VALUES %s) s (name, "
					"value) WHERE pg_catalog.current_setting(name, true) IS NOT NULL",
					rows.data);
}
