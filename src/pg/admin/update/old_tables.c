/*
 * pg/admin/update/old_tables.c: what an update does for the foreign tables of earlier releases.
 */
#include "pg/admin/update/old_tables.h"

#include "access/transam.h"
#include "access/xact.h"
#include "catalog/namespace.h"
#include "foreign/foreign.h"
#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/guc.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "iceberg/commit/commit.h"
#include "pg/admin/update/internal.h"
#include "pg/catalog/option/options.h"
#include "pg/ddl/options/table_options.h"
#include "pg/ddl/tables/names.h"
#include "pg/maintain/amend.h"
#include "pg/maintain/publish.h"
#include "pg/server/attempt.h"
#include "pg/server/lists.h"
#include "pg/server/spi.h"
#include "pg/server/sql.h"
#include "pg/table/write/choices.h"

static List *
tables_up_to(BifangRelease release)
{
	List *tables = NIL;

	bifang_foreach_oid (relid, bifang_foreign_tables(InvalidOid))
		if (bifang_table_is_ours(relid) && bifang_release_of_table(relid) <= release)
			tables = lappend_oid(tables, relid);
	return tables;
}

void
bifang_old_tables_keep_rules(BifangRelease last)
{
	bifang_foreach_oid (relid, tables_up_to(last))
		(void) bifang_release_keep_rules(relid, last);
}

/* Rules ---------------------------------------------------------------------------------------- */

/* The xmin of the foreign table $1, and that of its dependency on its server. */
static const char table_xmins_sql[] =
	"SELECT f.xmin, d.xmin FROM pg_foreign_table f JOIN pg_depend d ON d.objid = f.ftrelid "
	"  AND d.classid = 'pg_class'::regclass AND d.refclassid = 'pg_foreign_server'::regclass "
	"WHERE f.ftrelid = $1::oid";

/* Were the table's options changed after that transaction? pg_upgrade writes all
 * rows again, so the time of the table's own creation does not count. */
static bool
was_altered_after(Oid relid, TransactionId since)
{
	const BifangSpiRows rows =
		bifang_spi_internal(table_xmins_sql, 1, (const char *[]){psprintf("%u", relid)});
	const TransactionId altered = DatumGetUInt32(bifang_spi_value(&rows, 0, 1));

	return altered != DatumGetUInt32(bifang_spi_value(&rows, 0, 2)) &&
		   TransactionIdFollows(altered, since) && !TransactionIdIsCurrentTransactionId(altered);
}

/* Release 0.3 read these tables by its own rules. Whoever changed their options there meant those.
 */
static void
keep_rules(Oid relid)
{
	const TransactionId third = bifang_release_began_in(BIFANG_RELEASE_0_3);
	const bool read_differently =
		!TransactionIdIsCurrentTransactionId(third) && bifang_table_option(relid, "table") == NULL;
	BifangOptions o;

	if (read_differently && was_altered_after(relid, third))
		return;
	if (!bifang_release_keep_rules(relid, BIFANG_RELEASE_0_2) || !read_differently)
		return;
	bifang_server_options_get(GetForeignTable(relid)->serverid, &o);
	bifang_option_take(GetForeignTable(relid)->options, BF_ON_TABLE, &o);
	if (o.value != BF_VALUES_BYTES ||
		(o.format->file_format != NULL && !bifang_format_takes(o.format, BF_OPTIONS_TEXT)))
		ereport(WARNING,
				(errmsg("foreign table %s is read by the rules of release 0.2 again",
						bifang_qualified_name(relid)),
				 errdetail("Release 0.3 selected other files and record members for it."),
				 errhint("To keep the rules of 0.3, run ALTER FOREIGN TABLE %s OPTIONS (DROP "
						 "compatibility).",
						 bifang_qualified_name(relid))));
}

/* Names ---------------------------------------------------------------------------------------- */

static bool
has_old_table(const BifangLakeTable *row)
{
	bifang_foreach_oid (relid, bifang_bound_tables(row))
		if (bifang_release_of_table(relid) <= BIFANG_RELEASE_0_2)
			return true;
	return false;
}

/* The lake tables that have lost their names, each with the xmin of its alias. */
static const char nameless_tables_sql[] =
	"SELECT t.table_id, t.catalog_name, t.table_namespace, t.table_name, a.xmin "
	"FROM bifang.table_alias a JOIN bifang.iceberg_tables t USING (table_id) "
	"WHERE a.name IS NULL ORDER BY 1";

/* The update to 0.3 took the SQL name from each lake table that might have been renamed, for good.
 */
static void
give_names_back(void)
{
	const TransactionId third = bifang_release_began_in(BIFANG_RELEASE_0_3);
	const BifangSpiRows rows = bifang_spi_internal(nameless_tables_sql, 0, NULL);

	for (uint64 i = 0; i < rows.n; i++)
	{
		const BifangLakeTable row = {.id = pg_strtoint64(bifang_spi_text(&rows, i, 1)),
									 .catalog = bifang_spi_text(&rows, i, 2),
									 .ns = bifang_spi_text(&rows, i, 3),
									 .name = bifang_spi_text(&rows, i, 4)};
		BifangLakeTable other;

		CHECK_FOR_INTERRUPTS();
		if (DatumGetUInt32(bifang_spi_value(&rows, i, 5)) != third && !has_old_table(&row))
			continue;
		if (!bifang_name_find(row.catalog, (BifangName){row.ns, row.name}, &other))
			bifang_alias_delete(row.id);
		else if (bifang_bound_tables(&row) == NIL)
			ereport(WARNING,
					(errmsg("lake table %s.%s has no foreign table", row.ns, row.name),
					 errdetail("Release 0.3 gave its name to the new lake table %s.%s.", other.ns,
							   other.name),
					 errhint("A foreign table with the option \"table\" reads its rows.")));
	}
}

/* CREATE appended the options "namespace" and "table" that were left out, in this order. */
static bool
was_given_its_table(Oid relid)
{
	bool has_table = false;

	bifang_foreach_node (DefElem, option, GetForeignTable(relid)->options)
	{
		if (strcmp(option->defname, "namespace") == 0)
			break;
		has_table |= strcmp(option->defname, "table") == 0;
	}
	return has_table;
}

static void
tell_of_name(Oid relid, const BifangLakeTable *row)
{
	/* Without such a schema, only the option "namespace" leads to the lake table. */
	if (bifang_name_withheld_by(row, !OidIsValid(get_namespace_oid(row->ns, true))) != relid)
		return;
	if (was_given_its_table(relid) && strcmp(get_rel_name(relid), row->name) != 0)
		bifang_name_confirm(row);
	else
		ereport(
			WARNING,
			(errmsg("a new foreign table %s will not share the rows of foreign table %s",
					quote_qualified_identifier(row->ns, row->name), bifang_qualified_name(relid)),
			 errdetail("That table may have been renamed or moved. While it exists, its old name "
					   "gets a new lake table."),
			 errhint("To share them, give the new table the option \"table\".")));
}

/* Writes --------------------------------------------------------------------------------------- */

static const char *
write_second_version(void *arg, BfArena *a, const BifangTable *t)
{
	return BIFANG_RESULT(const char *, bf_ice_set_property, a, t->ice, "format-version", "2");
}

static void
tell_of_writes(void *arg)
{
	const Oid relid = *(const Oid *) arg;
	BifangTable t;

	bifang_table_open(relid, GetActiveSnapshot(), CurrentMemoryContext, &t);
	if (t.ice->metadata->format_version == 1 && bifang_publish_is_due(t.row.id))
	{
		bifang_amend_all(relid, "ALTER EXTENSION",
						 &(BifangAmendment){.write = write_second_version});
		ereport(WARNING, (errmsg("foreign table %s now has Iceberg format version 2",
								 bifang_qualified_name(relid)),
						  errdetail("Its pending deletes need that version. Release 0.2 would have "
									"set it with the next commit.")));
		return;
	}
	bifang_foreach (const char, choice, bifang_choices_refused(&t))
		ereport(WARNING,
				(errmsg("foreign table %s refuses %s", bifang_qualified_name(relid), choice),
				 errhint("Change the property with bifang.set_property().")));
}

static void
look_at_lake_table(Oid relid)
{
	const ErrorData *error;
	BifangLakeTable row;
	BifangOptions o;

	if (!bifang_find_bound(relid, &o, &row) || !bifang_table_is_managed(&o))
		return;
	tell_of_name(relid, &row);
	error = bifang_attempt(tell_of_writes, &relid);
	if (error != NULL)
		ereport(WARNING, (errmsg("could not check whether foreign table %s still takes writes",
								 bifang_qualified_name(relid)),
						  errdetail("%s", error->message),
						  errhint("Run bifang.check() when the table can be read.")));
}

void
bifang_old_tables_keep_0_2(void)
{
	const int level = NewGUCNestLevel();
	List *tables = tables_up_to(BIFANG_RELEASE_0_2);
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang old table", ALLOCSET_DEFAULT_SIZES);

	bifang_capture_set("search_path", "pg_catalog, pg_temp");
	bifang_foreach_oid (relid, tables)
		keep_rules(relid);
	give_names_back();
	bifang_foreach_oid (relid, tables)
	{
		MemoryContext old = MemoryContextSwitchTo(cxt);

		CHECK_FOR_INTERRUPTS();
		PushActiveSnapshot(GetLatestSnapshot());
		look_at_lake_table(relid);
		PopActiveSnapshot();
		MemoryContextSwitchTo(old);
		MemoryContextReset(cxt);
	}
	AtEOXact_GUC(true, level);
}
