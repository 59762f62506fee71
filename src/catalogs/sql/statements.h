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
	/* Without arguments: the names of some catalogs. */
	BF_SQL_CATALOGS,
	/* Namespace and name of some tables. */
	BF_SQL_SAMPLE,

	/* With the namespace. */
	BF_SQL_NAMES, /* of its tables */
	BF_SQL_ROWS,  /* name, metadata location and type of its tables and views */

	/* With the namespace and the name. */
	BF_SQL_ROW,	 /* metadata location and type */
	BF_SQL_LOAD, /* the metadata location of a table */

	/* The same; these return a row if they have changed one. */
	BF_SQL_CREATE, /* with the metadata location */
	BF_SQL_COMMIT, /* with the new one and the old one */
	BF_SQL_RENAME, /* with the new namespace and name */
	BF_SQL_DROP
} BfSqlStatement;

/* `schema` has the catalog's table, and may be NULL. With `is_served`, $1 is a foreign server of
 * that database instead, which only BF_SQL_ROWS and BF_SQL_ROW can ask. */
extern BfStatus bf_sql_catalog_statement(BfSqlStatement which, const char *schema, bool is_served,
										 BfBuffer *out, BfError *err) BF_MUST_CHECK;

#endif
