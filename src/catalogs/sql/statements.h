/*
 * catalogs/sql/statements.h: the statements for a SQL catalog in another PostgreSQL database.
 *
 * Spark's JdbcCatalog and PyIceberg's SqlCatalog keep such catalogs. The host sends the statements.
 * All arguments are text, and $1 is the catalog's name.
 */
#ifndef BF_CATALOGS_SQL_STATEMENTS_H
#define BF_CATALOGS_SQL_STATEMENTS_H

#include "base/bytes.h"

#define BF_SQL_CATALOG_NAMES_MAX 6
#define BF_SQL_CATALOG_SAMPLE_MAX 10

typedef enum BfSqlStatement
{
	/* Selects the names of the first few catalogs. Takes no arguments. */
	BF_SQL_CATALOGS,
	/* Selects the namespace and name of a few tables. */
	BF_SQL_SAMPLE,

	/* The next two statements take the namespace as $2. */
	BF_SQL_NAMES, /* selects the names of the namespace's tables */
	BF_SQL_ROWS,  /* selects name, metadata location and type of each table and view */

	/* The remaining statements take the namespace as $2 and the table name as $3. */
	BF_SQL_ROW,	 /* selects the metadata location and type of a table or view */
	BF_SQL_LOAD, /* selects the metadata location of a table */

	/* The statements that write return a row if they have changed the catalog. */
	BF_SQL_CREATE, /* inserts a table with the metadata location $4 */
	BF_SQL_COMMIT, /* sets the metadata location to $4 if it is still $5 */
	BF_SQL_RENAME, /* moves a table to the namespace $4 and the name $5 */
	BF_SQL_DROP
} BfSqlStatement;

/* Appends the SQL text of a statement. `schema` qualifies the table iceberg_tables, and may be
 * NULL. With `is_served`, the statement reads bifang.serve_tables() instead, and $1 names a foreign
 * server of that database; only BF_SQL_ROWS and BF_SQL_ROW support this. */
extern BfStatus bf_sql_catalog_statement(BfSqlStatement which, const char *schema, bool is_served,
										 BfBuffer *out, BfError *err) BF_MUST_CHECK;

#endif
