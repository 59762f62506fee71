/*
 * catalogs/sql/statements.c: see statements.h.
 */
#include "catalogs/sql/statements.h"

#include "base/text.h"

#define DIGITS(number) #number
#define LIMIT(number) " LIMIT " DIGITS(number)

/* Operators and types are named in full: other schemas of that database are not trusted. */
#define EQUALS " OPERATOR(pg_catalog.=) "
#define IS(column, arg) "t." column "::pg_catalog.text" EQUALS arg
#define OF_NAMESPACE "t WHERE " IS("catalog_name", "$1") " AND " IS("table_namespace", "$2")
#define AND_NAME " AND " IS("table_name", "$3")
#define WHERE_TABLE " WHERE " IS("catalog_name", "$1") " AND " IS("table_namespace", "$2") AND_NAME
/* No name and no path of a local file is as long; what is cut off can't be used. */
#define SHORT(value) "pg_catalog.left((" value ")::pg_catalog.text, 4096)"
#define NAME SHORT("t.table_name")
#define LOCATION SHORT("t.metadata_location")
/* The column that layout V0 lacks is asked for by way of the whole row. PyIceberg leaves it NULL.
 */
#define TYPE "pg_catalog.to_jsonb(t) OPERATOR(pg_catalog.->>) 'iceberg_type'::pg_catalog.text"
#define IS_TABLE " AND COALESCE(" TYPE ", 'TABLE')" EQUALS "'TABLE'"

/* A statement is `before`, the table's name there, and `after`. */
static const struct
{
	const char *before;
	const char *after;
	const char *after_served; /* NULL: there is no such form */
} statements[] = {
	[BF_SQL_CATALOGS] = {"SELECT DISTINCT " SHORT("t.catalog_name") " FROM",
						 "t ORDER BY 1" LIMIT(BF_SQL_CATALOG_NAMES_MAX), NULL},
	[BF_SQL_SAMPLE] = {"SELECT " SHORT("t.table_namespace") ", " NAME " FROM",
					   "t WHERE " IS("catalog_name", "$1") LIMIT(BF_SQL_CATALOG_SAMPLE_MAX), NULL},
	[BF_SQL_NAMES] = {"SELECT " NAME " FROM", OF_NAMESPACE IS_TABLE " ORDER BY 1", NULL},
	[BF_SQL_ROWS] = {"SELECT " NAME ", " LOCATION ", " SHORT(TYPE) " FROM",
					 OF_NAMESPACE " ORDER BY 1", "t WHERE true ORDER BY 1"},
	[BF_SQL_ROW] = {"SELECT " LOCATION ", " SHORT(TYPE) " FROM", OF_NAMESPACE AND_NAME,
					"t WHERE true" AND_NAME},
	[BF_SQL_LOAD] = {"SELECT " LOCATION " FROM",
					 OF_NAMESPACE AND_NAME IS_TABLE " AND t.metadata_location IS NOT NULL", NULL},
	[BF_SQL_CREATE] = {"INSERT INTO",
					   "(catalog_name, table_namespace, table_name, metadata_location) "
					   "VALUES ($1, $2, $3, $4) ON CONFLICT DO NOTHING RETURNING 1",
					   NULL},
	[BF_SQL_COMMIT] = {"UPDATE",
					   "t SET metadata_location = $4, previous_metadata_location = $5" WHERE_TABLE
					   " AND " IS("metadata_location", "$5") " RETURNING 1",
					   NULL},
	[BF_SQL_RENAME] = {"UPDATE",
					   "t SET table_namespace = $4, table_name = $5" WHERE_TABLE " RETURNING 1",
					   NULL},
	[BF_SQL_DROP] = {"DELETE FROM", "t" WHERE_TABLE " RETURNING 1", NULL},
};

/* "name". whatever the other server's keywords are. */
static BfStatus
put_schema(BfBuffer *out, const char *name, BfError *err)
{
	BF_TRY(bf_text_put(out, "\"", err));
	for (const char *c = name; *c != '\0'; c++)
		BF_TRY(*c == '"' ? bf_text_put(out, "\"\"", err) : bf_buffer_append(out, c, 1, err));
	return bf_text_put(out, "\".", err);
}

/* Of a foreign server there, the table itself takes no rights, and need not be called as its
 * catalog. */
BfStatus
bf_sql_catalog_statement(BfSqlStatement which, const char *schema, bool is_served, BfBuffer *out,
						 BfError *err)
{
	BF_TRY(bf_buffer_printf(out, err, "%s ", statements[which].before));
	if (is_served && statements[which].after_served != NULL)
		return bf_buffer_printf(out, err, "bifang.serve_tables($1::pg_catalog.name, $2) %s",
								statements[which].after_served);
	if (schema != NULL)
		BF_TRY(put_schema(out, schema, err));
	return bf_buffer_printf(out, err, "iceberg_tables %s", statements[which].after);
}
