/*
 * pg/admin/update/releases.c: a foreign table keeps the meaning that it had in the release that
 * made it.
 *
 * Where a later release changed a rule, the table gets an option that asks for the old one. The
 * update finds a table's release here, and a restore finds a dump's release in dumps.c. Both then
 * call bifang_release_keep_rules(), whose table lists all such options.
 *
 * In a database, the release follows from oids. A release has a table that its predecessor
 * lacked, and a foreign table that is older than this table was made by an earlier release.
 * pg_upgrade keeps these oids.
 *
 * Callers are superusers.
 */
#include "pg/admin/update/internal.h"

#include "access/htup_details.h"
#include "access/xact.h"
#include "foreign/foreign.h"
#include "utils/inval.h"
#include "utils/lsyscache.h"
#include "utils/syscache.h"

#include "pg/catalog/option/options.h"
#include "pg/catalog/rows/rows.h"
#include "pg/server/spi.h"
#include "pg/table/table.h"

static bool
alters_lake_table(const BifangOptions *o)
{
	return bifang_table_is_managed(o) && o->alter_columns == BF_ALTER_AS_MADE;
}

static bool
has_later_rules(const BifangOptions *o)
{
	return o->compatibility != BF_RULES_0_2;
}

static bool
may_load_directly(const BifangOptions *o)
{
	return bifang_table_is_managed(o) && o->direct_load == BF_DIRECT_AUTO;
}

static bool
may_refuse_titles(const BifangOptions *o)
{
	return bifang_format_takes(o->format, BF_OPTIONS_DELIMITED) && o->skip_lines == NULL &&
		   has_later_rules(o);
}

static const struct
{
	BifangRelease last; /* that had the rule */
	const char *option;
	const char *value;
	bool (*needs_it)(const BifangOptions *o);
} rules[] = {{BIFANG_RELEASE_0_1, "alter_columns", "local", alters_lake_table},
			 {BIFANG_RELEASE_0_2, "compatibility", "0.2", has_later_rules},
			 {BIFANG_RELEASE_0_3, "direct_load", "false", may_load_directly},
			 {BIFANG_RELEASE_0_4, "compatibility", "0.4", may_refuse_titles}};

#define DUMPED_MAX 8

/* The tables that each release added. The current release has no list: whatever else is dumped came
 * with it. */
static const struct
{
	const char *first_table;
	const char *dumped[DUMPED_MAX];
} release_tables[BIFANG_RELEASE_CURRENT + 1] = {
	[BIFANG_RELEASE_0_1] = {"iceberg_tables",
							{"iceberg_tables", "iceberg_namespace_properties", "ledger", "append",
							 "job", "ledger_id_seq", "job_id_seq"}},
	[BIFANG_RELEASE_0_2] = {"identity",
							{"iceberg_tables_table_id_seq", "catalog", "catalog_share", "tail",
							 "tail_keys", "change", "change_id_seq", "deleted"}},
	[BIFANG_RELEASE_0_3] = {"table_alias",
							{"bad_record", "mirror", "primary_key", "table_alias", "dropped_table",
							 "catalog_intent", "catalog_intent_id_seq"}},
	[BIFANG_RELEASE_0_4] = {"release",
							{"release", "row_mark", "schema_mirror", "schema_mirror_table"}},
	[BIFANG_RELEASE_0_5] = {"last_file", {"last_file"}},
	[BIFANG_RELEASE_0_6] = {"lease", {NULL}},
	[BIFANG_RELEASE_0_7] = {NULL, {NULL}}};

/* A table that came with the release; NULL for the last release. */
static const char *
first_table_of(int release)
{
	Assert(release_tables[release].first_table != NULL || release == BIFANG_RELEASE_CURRENT);
	return release_tables[release].first_table;
}

/* Oids wrap around, so they are counted from the extension's oldest table. */
BifangRelease
bifang_release_of_table(Oid relid)
{
	const Oid first = bifang_rows_relid(first_table_of(BIFANG_RELEASE_0_1));
	BifangRelease release = BIFANG_RELEASE_0_1;

	for (BifangRelease next = release + 1; next <= BIFANG_RELEASE_CURRENT; next++)
	{
		const char *name = first_table_of(next);
		const Oid table = name != NULL ? bifang_rows_find(name) : InvalidOid;

		if (OidIsValid(table) && relid - first >= table - first)
			release = next;
	}
	return release;
}

/* GRANT and VACUUM FULL write a table's row again, but not that of its row type. */
TransactionId
bifang_release_began_in(BifangRelease release)
{
	const Oid type = get_rel_type_id(bifang_rows_relid(first_table_of(release)));
	HeapTuple tuple = SearchSysCache1(TYPEOID, ObjectIdGetDatum(type));
	TransactionId xid;

	if (!HeapTupleIsValid(tuple))
		elog(ERROR, "cache lookup failed for type %u", type);
	xid = HeapTupleHeaderGetRawXmin(tuple->t_data);
	ReleaseSysCache(tuple);
	return xid;
}

/* Stored options may be ones that the validator refuses, so ALTER FOREIGN TABLE would fail. */
static bool
change_options(Oid relid, int rule, const char *statement)
{
	const char *const args[] = {psprintf("%u", relid), rules[rule].option, rules[rule].value};
	const bool changed = bifang_spi_internal(statement, lengthof(args), args).processed > 0;

	CacheInvalidateRelcacheByRelid(relid);
	CommandCounterIncrement();
	return changed;
}

/* Gives the foreign table $1 the option $2 with the value $3, unless it has that option. */
static const char add_option_sql[] =
	"UPDATE pg_foreign_table SET ftoptions = ftoptions || ($2 || '=' || $3) "
	"WHERE ftrelid = $1::oid AND $2 NOT IN "
	"(SELECT option_name FROM pg_options_to_table(ftoptions))";

bool
bifang_release_keep_rules(Oid relid, BifangRelease last)
{
	const ForeignTable *table = GetForeignTable(relid);
	bool changed = false;
	BifangOptions o;

	/* Options that contradict each other are for the table's queries to report. */
	bifang_server_options_get(table->serverid, &o);
	bifang_option_take(table->options, BF_ON_TABLE, &o);
	for (int i = 0; i < (int) lengthof(rules); i++)
		if (rules[i].last == last && rules[i].needs_it(&o))
			changed |= change_options(relid, i, add_option_sql);
	return changed;
}

/* Removes the option $2 of the foreign table $1 if it has the value $3. */
static const char drop_option_sql[] = "UPDATE pg_foreign_table SET ftoptions = "
									  "nullif(array_remove(ftoptions, $2 || '=' || $3), '{}') "
									  "WHERE ftrelid = $1::oid";

void
bifang_release_drop_rules(Oid relid, BifangRelease last)
{
	for (int i = 0; i < (int) lengthof(rules); i++)
		if (rules[i].last == last)
			(void) change_options(relid, i, drop_option_sql);
}

int
bifang_release_of_dumped(const char *name)
{
	for (int r = 1; r < BIFANG_RELEASE_CURRENT; r++)
		for (int i = 0; i < DUMPED_MAX && release_tables[r].dumped[i] != NULL; i++)
			if (strcmp(release_tables[r].dumped[i], name) == 0)
				return r;
	return BIFANG_RELEASE_CURRENT;
}
