/*
 * pg/server/sql.c: see sql.h.
 */
#include "pg/server/sql.h"

#include "utils/builtins.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"

#include "pg/server/spi.h"

const BifangFixedSetting bifang_fixed_settings[] = {
	{"search_path", "pg_catalog, pg_temp", true, true},
	{"DateStyle", "ISO, YMD", true, true},
	{"IntervalStyle", "postgres", true, true},
	{"TimeZone", "UTC", true, true},
	{"extra_float_digits", "1", true, true},
	{"bytea_output", "hex", true, true},
	{"standard_conforming_strings", "on", true, true},
	{"array_nulls", "on", true, true},
	{"xmloption", "content", true, false},
	{"jit", "off", true, true},
	{"bifang.as_of_snapshot", "", true, false},
	{"bifang.as_of_timestamp", "", true, false},
	{"bifang.changes_since", "", true, false},
	{"bifang.ref", "", true, false},
	{"row_security", "off", false, true},
	{"restrict_nonsystem_relation_kind", "view, foreign-table", false, true},
	{"default_transaction_isolation", "read committed", false, true},
	{"default_transaction_read_only", "off", false, true},
	{"synchronous_commit", "local", false, true},
	{"max_parallel_workers_per_gather", "0", false, true},
	{"lock_timeout", "50ms", false, true},
	{"statement_timeout", "0", false, true},
	{"transaction_timeout", "0", false, true},
	{"idle_session_timeout", "0", false, true},
	{"idle_in_transaction_session_timeout", "0", false, true},
	{"tcp_user_timeout", "30s", false, true},
	{"tcp_keepalives_idle", "30s", false, true},
	{0}};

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
	for (const BifangFixedSetting *s = bifang_fixed_settings; s->name != NULL; s++)
		if (s->here)
			bifang_capture_set(s->name, s->value);
}
