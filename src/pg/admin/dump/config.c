/*
 * pg/admin/dump/config.c: which rows of the extension's own tables a dump has.
 *
 * The conditions are fixed before pg_dump says which tables it wants. It then locks those, so the
 * conditions ask for the locks of this session. They also work in the sessions of its other jobs.
 */
#include "pg/admin/dump/internal.h"

#include "access/table.h"
#include "catalog/pg_class.h"
#include "catalog/pg_type.h"
#include "miscadmin.h"
#include "utils/array.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"

#include "pg/catalog/consumers.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/ddl/tables/dumped_readers.h"
#include "pg/server/embedded.h"
#include "pg/server/lists.h"
#include "pg/server/spi.h"

/* Parts of SQL. */
typedef struct Parts
{
	const char *wanted;	  /* a query of the OIDs that pg_dump has locked */
	const char *referred; /* a query of the ids of wanted lake tables without rows in the dump */
	StringInfoData with_rows; /* the rows (id, id in the dump, writer) of the others */
	List *catalogs;			  /* the catalogs of those, which their definitions restore */
	bool has_catalog;		  /* the dump has the catalog of lake tables */
} Parts;

char *
bifang_dump_array(const List *texts)
{
	Datum *items = palloc(sizeof *items * (Size) list_length(texts));
	int n = 0;

	bifang_foreach (const char, text, texts)
		items[n++] = CStringGetTextDatum(text);
	return OidOutputFunctionCall(
		F_ARRAY_OUT, PointerGetDatum(construct_array(items, n, TEXTOID, -1, false, TYPALIGN_INT)));
}

static bool
has_any(const char *table)
{
	return bifang_fields_find(&(BifangFields){table}, &(BifangLookup){.snap = GetActiveSnapshot()},
							  NULL);
}

static Parts
parts_of(const List *survey)
{
	Parts p = {psprintf("SELECT relation FROM pg_locks WHERE pid = %d AND locktype = 'relation'",
						MyProcPid)};
	StringInfoData referred;

	initStringInfo(&referred);
	initStringInfo(&p.with_rows);
	bifang_foreach (const BifangDumpedLake, t, survey)
	{
		bifang_foreach_oid (relid, t->has_rows ? NIL : t->goes_with)
			appendStringInfo(&referred, ", (" INT64_FORMAT ", %u)", t->row.id, relid);
		if (t->has_rows)
			appendStringInfo(&p.with_rows, ", (" INT64_FORMAT ", " INT64_FORMAT ", %u)", t->row.id,
							 bifang_dumped_id(t->writer), t->writer);
		if (t->has_rows && !bifang_has_text(p.catalogs, t->row.catalog))
			p.catalogs = lappend(p.catalogs, pstrdup(t->row.catalog));
	}
	p.has_catalog = referred.len > 0 || has_any("catalog_intent");
	p.referred = psprintf("SELECT id FROM (VALUES (0::int8, 0::oid)%s) t (id, writer) "
						  "WHERE id <> 0 AND (writer = 0 OR writer IN (%s))",
						  referred.data, p.wanted);
	return p;
}

/* ---- consumers and feed offsets (pg/ddl/tables/dumped_readers.h) ---- */

/* Before ALTER EXTENSION UPDATE the function is missing, and each position is lost. */
static const char *
dumped_position(void)
{
	const bool has_function =
		bifang_spi_internal("SELECT FROM pg_proc WHERE proname = 'dumped_position' AND "
							"pronamespace = 'bifang'::regnamespace",
							0, NULL)
			.n > 0;

	return psprintf("CASE WHEN r.position IS NOT NULL THEN %s END",
					has_function ? "bifang.dumped_position(t.writer, r.name)"
								 : "'" BIFANG_DUMPED_POSITION "'");
}

static char *
readers_condition(Oid relid, const Parts *p)
{
	Relation rel = table_open(relid, AccessShareLock);
	StringInfoData sql;

	initStringInfo(&sql);
	appendStringInfo(&sql, "WHERE table_id IN (%s) UNION ALL SELECT t.dumped", p->referred);
	for (int i = 1; i < RelationGetNumberOfAttributes(rel); i++)
	{
		const FormData_pg_attribute *att = TupleDescAttr(RelationGetDescr(rel), i);

		if (strcmp(NameStr(att->attname), "position") == 0)
			appendStringInfo(&sql, ", %s", dumped_position());
		else if (!att->attisdropped)
			appendStringInfo(&sql, ", r.%s", quote_identifier(NameStr(att->attname)));
	}
	appendStringInfo(&sql,
					 " FROM bifang.%s r JOIN (VALUES (0::int8, 0::int8, 0::oid)%s) t (id, dumped, "
					 "writer) ON t.id = r.table_id WHERE t.writer IN (%s)",
					 RelationGetRelationName(rel), p->with_rows.data, p->wanted);
	table_close(rel, NoLock);
	return sql.data;
}

/* ---- the others ---- */

/* Returns NULL unless the table says what the user has declared, and nothing of files or logs. */
static const char *
declarations_condition(Oid relid, const char *name, const Parts *p)
{
	static const char *const whole[] = {"catalog_share", "iceberg_namespace_properties",
										"iceberg_view", "schema_mirror"};

	for (size_t i = 0; i < lengthof(whole); i++)
		if (strcmp(name, whole[i]) == 0)
			return "";
	if (strcmp(name, "consumer") == 0 || strcmp(name, "feed_state") == 0)
		return readers_condition(relid, p);
	if (strcmp(name, "feed_statement") == 0)
		return psprintf("WHERE topic IN (%s) AND target IN (%s)", p->wanted, p->wanted);
	if (strcmp(name, "mirror") == 0)
		return psprintf("WHERE source IN (%s) AND target IN (%s)", p->wanted, p->wanted);
	if (strcmp(name, "schema_mirror_table") == 0)
		return psprintf("WHERE target NOT IN (SELECT ftrelid FROM pg_foreign_table EXCEPT %s)",
						p->wanted);
	return NULL;
}

/* Returns NULL for a table that is left out. The queue also has the drops of former tables. */
static const char *
catalog_condition(Oid relid, const char *name, const Parts *p)
{
	if (strcmp(name, "last_file") == 0)
		return NULL;
	if (strcmp(name, "catalog_intent") == 0)
		return psprintf(
			"WHERE table_id NOT IN (SELECT table_id FROM bifang.iceberg_tables EXCEPT %s)",
			p->referred);
	if (strcmp(name, "stored_file") == 0)
		return psprintf(
			"WHERE split_part(path, '/', 1) IN (SELECT substring(metadata_location FROM "
			"'" BIFANG_EMBEDDED_DIR "/([^/]+)') FROM bifang.iceberg_tables WHERE "
			"table_id IN (%s))",
			p->referred);
	if (get_attnum(relid, "table_id") > 0)
		return psprintf("WHERE table_id IN (%s)", p->referred);
	if (get_attnum(relid, "ledger_id") > 0)
		return psprintf(
			"WHERE ledger_id IN (SELECT ledger_id FROM bifang.ledger WHERE table_id IN (%s))",
			p->referred);
	if (get_attnum(relid, "change_id") > 0)
		return psprintf(
			"WHERE change_id IN (SELECT change_id FROM bifang.change WHERE table_id IN (%s))",
			p->referred);
	return "";
}

/* A catalog without tables can have views and namespaces. */
static const char *
other_catalogs_condition(const Parts *p)
{
	const char *names = bifang_dump_array(p->catalogs);
	BifangCursor c;
	bool found = false;

	bifang_cursor_open(&c, &(BifangFields){"catalog"},
					   &(BifangLookup){.snap = GetActiveSnapshot()});
	while (!found && bifang_cursor_next(&c, NULL))
		found = !bifang_has_text(p->catalogs, TextDatumGetCString(bifang_cursor_value(&c, 1)));
	bifang_cursor_close(&c);
	return found ? psprintf("WHERE catalog_name <> ALL (%s::text[])", quote_literal_cstr(names))
				 : NULL;
}

/* Empty tables are left out, so that --data-only fits a database whose catalog is in use. */
static const char *
condition_of(Oid relid, const Parts *p)
{
	const char *name = get_rel_name(relid);
	const char *declared = declarations_condition(relid, name, p);

	if (declared != NULL)
		return has_any(name) ? declared : NULL;
	if (p->has_catalog)
		return catalog_condition(relid, name, p);
	return strcmp(name, "catalog") == 0 ? other_catalogs_condition(p) : NULL;
}

BifangDumpConfig
bifang_dump_config(const List *survey)
{
	const BifangSpiRows dumped = bifang_spi_internal(
		"SELECT unnest(extconfig) FROM pg_extension WHERE extname = 'bifang_fdw'", 0, NULL);
	const Parts parts = parts_of(survey);
	List *tables = NIL;
	List *conditions = NIL;

	for (uint64 i = 0; i < dumped.n; i++)
	{
		const Oid relid = DatumGetObjectId(bifang_spi_value(&dumped, i, 1));
		const char *condition = condition_of(relid, &parts);

		if (condition == NULL)
			continue;
		tables = lappend(tables, psprintf("%u", relid));
		conditions = lappend(conditions, pstrdup(condition));
	}
	return (BifangDumpConfig){bifang_dump_array(tables), bifang_dump_array(conditions)};
}
