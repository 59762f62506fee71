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

#include "catalogs/local/releases.h"
#include "pg/catalog/option/options.h"
#include "pg/catalog/rows/rows.h"
#include "pg/server/spi.h"
#include "pg/table/table.h"

StaticAssertDecl(BIFANG_RELEASE_CURRENT == BF_RELEASE_LAST, "the core knows each release");

static bool
alters_lake_table(const BifangOptions *o)
{
	return bifang_table_is_managed(o) && o->alter_columns == BF_ALTER_AS_MADE;
}

static bool
has_current_rules(const BifangOptions *o)
{
	return o->compatibility == BF_RULES_CURRENT;
}

static bool
may_load_directly(const BifangOptions *o)
{
	return bifang_table_is_managed(o) && o->direct_load == BF_DIRECT_AUTO;
}

static const struct
{
	BifangRelease last; /* that had the rule */
	const char *option;
	const char *value;
	bool (*needs_it)(const BifangOptions *o);
} rules[] = {{BIFANG_RELEASE_0_1, "alter_columns", "local", alters_lake_table},
			 {BIFANG_RELEASE_0_2, "compatibility", "0.2", has_current_rules},
			 {BIFANG_RELEASE_0_3, "direct_load", "false", may_load_directly}};

/* Oids wrap around, so they are counted from the extension's oldest table. */
BifangRelease
bifang_release_of_table(Oid relid)
{
	const Oid first = bifang_rows_relid(bf_release_first_table(BIFANG_RELEASE_0_1));
	BifangRelease release = BIFANG_RELEASE_0_1;

	for (BifangRelease next = release + 1; next <= BIFANG_RELEASE_CURRENT; next++)
	{
		const char *name = bf_release_first_table(next);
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
	const Oid type = get_rel_type_id(bifang_rows_relid(bf_release_first_table(release)));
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
			changed |= change_options(relid, i, bf_release_add_option);
	return changed;
}

void
bifang_release_drop_rules(Oid relid, BifangRelease last)
{
	for (int i = 0; i < (int) lengthof(rules); i++)
		if (rules[i].last == last)
			(void) change_options(relid, i, bf_release_drop_option);
}
