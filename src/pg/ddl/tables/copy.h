/*
 * pg/ddl/tables/copy.h: the steps of bifang.copy_table() that other copies of tables share.
 *
 * They run with the caller's privileges.
 */
#ifndef BIFANG_PG_DDL_TABLES_COPY_H
#define BIFANG_PG_DDL_TABLES_COPY_H

#include "postgres.h"

#include "utils/relcache.h"

/* Deparses an expression over a table's columns, under the fixed output settings of literal.h. */
extern char *bifang_expression_text(Oid relid, Node *expression);
/*
 * Runs a catalog query with `relid` as $1, and returns the non-NULL values of its first column
 * (char *), printed under the settings of literal.h. The query's names are resolved in pg_catalog.
 */
extern List *bifang_definition_texts(Oid relid, const char *query);
/*
 * Returns the column list for a CREATE TABLE statement. Generated columns become plain ones unless
 * `generated`. `source` is the relation that has the columns, or NULL for those of a query.
 */
extern char *bifang_column_definitions(TupleDesc desc, Relation source, bool generated);
/* Creates a foreign table and its lake table, which must be new. `options` is a jsonb object. */
extern Oid bifang_create_lake_table(Oid schema, const char *name, const char *columns,
									const char *server, Datum options);

#endif
