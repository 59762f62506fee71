/*
 * pg/ddl/tables/copy.c: bifang.copy_table() and bifang.copy_query(), CREATE TABLE AS for lake
 * tables.
 *
 * Both run CREATE FOREIGN TABLE and INSERT with the caller's privileges, in the caller's
 * transaction. A table's NOT NULL constraints, defaults and collations are copied with its columns.
 */
#include "pg/ddl/tables/copy.h"

#include "access/relation.h"
#include "catalog/namespace.h"
#include "catalog/pg_type.h"
#include "rewrite/rewriteHandler.h"
#include "utils/builtins.h"
#include "utils/lsyscache.h"
#include "utils/rel.h"
#include "utils/ruleutils.h"
#include "utils/varlena.h"

#include "pg/convert/declared.h"
#include "pg/convert/literal.h"
#include "pg/convert/typemap.h"
#include "pg/ddl/tables/names.h"
#include "pg/server/columns.h"
#include "pg/ddl/export/query.h"
#include "pg/server/spi.h"
#include "pg/server/sql.h"
#include "pg/table/table.h"

PG_FUNCTION_INFO_V1(bifang_copy_table);
PG_FUNCTION_INFO_V1(bifang_copy_query);

static void
check_type(Form_pg_attribute att)
{
	const char *why =
		bifang_type_try_stored(att->atttypid, att->atttypmod, att->attndims, bifang_fields_new(1));

	if (why != NULL)
		ereport(ERROR,
				(errcode(ERRCODE_FDW_INVALID_DATA_TYPE),
				 errmsg("column \"%s\" of type %s cannot be stored in a lake table",
						NameStr(att->attname), bifang_pg_type_text(att->atttypid, att->atttypmod)),
				 errdetail("%s", why), errhint("Copy a query that casts the column to text.")));
}

char *
bifang_expression_text(Oid relid, Node *expression)
{
	const int level = bifang_literal_begin(BIFANG_LITERAL_STYLES);
	char *text = deparse_expression(expression, deparse_context_for(get_rel_name(relid), relid),
									false, false);

	bifang_literal_end(level);
	return text;
}

/* A cursor is parsed when it is opened, and prints when it is fetched. */
List *
bifang_definition_texts(Oid relid, const char *query)
{
	MemoryContext caller = CurrentMemoryContext;
	int level = bifang_literal_begin(BIFANG_LITERAL_NAMES);
	List *texts = NIL;
	Portal cursor;

	bifang_spi_begin();
	cursor = SPI_cursor_open_with_args(NULL, query, 1, &(Oid){OIDOID},
									   &(Datum){ObjectIdGetDatum(relid)}, NULL, false, 0);
	bifang_literal_end(level);
	level = bifang_literal_begin(BIFANG_LITERAL_STYLES);
	SPI_cursor_fetch(cursor, true, FETCH_ALL);
	MemoryContextSwitchTo(caller);
	for (uint64 i = 0; i < SPI_processed; i++)
		texts = lappend(texts, SPI_getvalue(SPI_tuptable->vals[i], SPI_tuptable->tupdesc, 1));
	bifang_literal_end(level);
	SPI_cursor_close(cursor);
	bifang_spi_end();
	return list_difference_ptr(texts, list_make1(NULL));
}

static void
append_default(StringInfo s, Relation source, Form_pg_attribute att)
{
	const char *expression =
		bifang_expression_text(RelationGetRelid(source), build_column_default(source, att->attnum));

	if (att->attgenerated == '\0')
		appendStringInfo(s, " DEFAULT (%s)", expression);
	else
		appendStringInfo(s, " GENERATED ALWAYS AS (%s) %s", expression,
						 bifang_is_virtual(att->attgenerated) ? "VIRTUAL" : "STORED");
}

char *
bifang_column_definitions(TupleDesc desc, Relation source, bool generated)
{
	StringInfoData s;

	initStringInfo(&s);
	for (int i = 0; i < desc->natts; i++)
	{
		Form_pg_attribute att = TupleDescAttr(desc, i);

		if (att->attisdropped)
			continue;
		check_type(att);
		appendStringInfo(&s, "%s%s %s", s.len == 0 ? "" : ", ",
						 quote_identifier(NameStr(att->attname)),
						 bifang_type_sql(att->atttypid, att->atttypmod,
										 bifang_declared_dimensions(source, att)));
		if (OidIsValid(att->attcollation) && att->attcollation != get_typcollation(att->atttypid))
			appendStringInfo(&s, " COLLATE %s", generate_collation_name(att->attcollation));
		if (source == NULL)
			continue;
		if (bifang_has_no_nulls(source, att->attnum))
			appendStringInfoString(&s, " NOT NULL");
		if (att->atthasdef && (att->attgenerated == '\0' || generated))
			append_default(&s, source, att);
	}
	return s.data;
}

static bool
note_newest(void *arg, const BifangLakeTable *row)
{
	int64 *newest = arg;

	*newest = Max(*newest, row->id);
	return true;
}

/* CREATE FOREIGN TABLE may bind to an existing lake table, which must not receive the rows. */
static void
check_new(Oid relid, int64 newest_before)
{
	const bool is_ours = bifang_table_is_ours(relid);
	BifangOptions o;
	BifangLakeTable row;

	if (is_ours)
		bifang_options_get(relid, &o);
	if (!is_ours || !bifang_options_show_present(&o) || !bifang_lookup_now(&o, &row))
		ereport(ERROR, (errcode(ERRCODE_WRONG_OBJECT_TYPE),
						errmsg("foreign table \"%s\" would not be a writable lake table",
							   get_rel_name(relid)),
						errhint("Use a server of bifang_fdw with its own catalog, and no option "
								"\"location\" or \"format\".")));
	if (row.id <= newest_before)
		ereport(ERROR, (errcode(ERRCODE_DUPLICATE_TABLE),
						errmsg("lake table %s.%s already exists in catalog \"%s\"", row.ns,
							   row.name, row.catalog),
						errhint("Choose another name, or remove it with bifang.drop_table().")));
}

/* The OPTIONS clause for the JSON object in the text $1, without its members that are null. */
static const char options_sql[] =
	"SELECT concat(' OPTIONS (' || string_agg(format('%I %L', key, value), ', ') || ')')"
	" FROM jsonb_each_text($1::jsonb) WHERE value IS NOT NULL";

Oid
bifang_create_lake_table(Oid schema, const char *name, const char *columns, const char *server,
						 Datum options)
{
	const char *json = DatumGetCString(DirectFunctionCall1(jsonb_out, options));
	const BifangSpiRows clause = bifang_spi_internal(options_sql, 1, &json);
	const int level = bifang_literal_begin(BIFANG_LITERAL_INPUT);
	int64 newest = 0;
	Oid relid;

	bifang_catalog_visit_tables(note_newest, &newest);
	(void) bifang_spi(psprintf("CREATE FOREIGN TABLE %s (%s) SERVER %s%s",
							   quote_qualified_identifier(get_namespace_name(schema), name),
							   columns, quote_identifier(server), bifang_spi_text(&clause, 0, 1)));
	bifang_literal_end(level);
	relid = get_relname_relid(name, schema);
	check_new(relid, newest);
	return relid;
}

/* The arguments are the server, the new table's name, the source and the options. */
static int64
create_and_fill(FunctionCallInfo fcinfo, const char *columns, const BifangQuery *query)
{
	RangeVar *name = makeRangeVarFromNameList(textToQualifiedNameList(PG_GETARG_TEXT_PP(1)));
	const Oid relid =
		bifang_create_lake_table(RangeVarGetCreationNamespace(name), name->relname, columns,
								 NameStr(*PG_GETARG_NAME(0)), PG_GETARG_DATUM(3));
	const char *target = bifang_qualified_name(relid);

	if (list_member_oid(bifang_query_prepare(query->text).relids, relid))
		ereport(ERROR, (errcode(ERRCODE_AMBIGUOUS_ALIAS),
						errmsg("the new table %s hides a table that the query reads", target),
						errhint("Qualify the name in the query with its schema.")));
	return (int64) bifang_spi(psprintf("INSERT INTO %s %s", target, query->text)).processed;
}

Datum
bifang_copy_table(PG_FUNCTION_ARGS)
{
	Relation source = relation_open(PG_GETARG_OID(2), AccessShareLock);
	const char *name = bifang_qualified_name(RelationGetRelid(source));
	const char *columns = bifang_column_definitions(RelationGetDescr(source), source, false);
	BifangQuery query;
	int64 rows;

	relation_close(source, NoLock);
	bifang_spi_begin();
	query = bifang_query_prepare(psprintf("TABLE %s", name));
	rows = create_and_fill(fcinfo, columns, &query);
	bifang_spi_end();
	PG_RETURN_INT64(rows);
}

Datum
bifang_copy_query(PG_FUNCTION_ARGS)
{
	BifangQuery query;
	int64 rows;

	bifang_spi_begin();
	query = bifang_query_prepare(text_to_cstring(PG_GETARG_TEXT_PP(2)));
	rows = create_and_fill(fcinfo, bifang_column_definitions(query.desc, NULL, false), &query);
	bifang_spi_end();
	PG_RETURN_INT64(rows);
}
