/*
 * pg/ddl/tables/primary_key.h: the option primary_key, bifang.set_primary_key() and
 * bifang.reindex().
 *
 * A key stands in three places. The lake table's identifier fields tell other engines and IMPORT.
 * The row of bifang.primary_key makes this database enforce it. The option of the foreign table
 * lets a dump create the table again.
 */
#ifndef BIFANG_PG_DDL_TABLES_PRIMARY_KEY_H
#define BIFANG_PG_DDL_TABLES_PRIMARY_KEY_H

#include "postgres.h"

#include "iceberg/spec/identifier.h"
#include "pg/table/table.h"

/*
 * Returns a new table's identifier fields from the option primary_key, and marks them as required.
 * The schema must have its field ids.
 */
extern BfIceIdentifier bifang_primary_key_of_new(const BifangOptions *o, BfSchema *schema);
/* Records the primary key of a new lake table, with an empty index. */
extern void
bifang_primary_key_begin(int64 table_id, const BfIceIdentifier *is, const BfSchema *schema);
/*
 * Starts to enforce the key of an existing lake table when a foreign table with the option
 * primary_key is bound to it. Raises if the option names other columns than that key.
 */
extern void bifang_primary_key_bind(const BifangOptions *o, const BifangLakeTable *row);
/*
 * Enforces a key in PostgreSQL alone. It checks no row, and leaves the lake table's schema as its
 * engine expects it. Raises if the columns cannot be a key.
 */
extern void bifang_primary_key_enforce(Oid relid, const BifangLakeTable *row,
									   const BfSchema *schema, const char *columns);
/* Looks for a duplicate key. Returns a text such as "(id)=(7) is duplicated ...", or NULL. */
extern char *bifang_primary_key_find_duplicate(const BifangTable *t, const BfIceIdentifier *is);
/* Updates the option primary_key after the key's columns were renamed. */
extern void bifang_primary_key_renew_option(Oid relid);

/*
 * Makes these columns the primary key and checks the rows, unless the table has that key already.
 */
extern void bifang_primary_key_alter(Oid relid, const char *columns);
/* Removes the key whose option was dropped. Other engines keep the identifier fields. */
extern void bifang_primary_key_forget(Oid relid);
/* Sets the primary key without checking any rows. No file of the table may have a row. */
extern void bifang_primary_key_of_empty(Oid relid, const char *columns);
/* Removes the primary key before an ALTER TABLE that drops its constraint or one of its columns. */
extern void bifang_key_drop_by_name(const Node *command);

/* Format of a WHERE clause for the rows in which more than %d of the listed columns are NULL. */
#define BIFANG_MORE_NULLS_SQL "WHERE pg_catalog.num_nulls(%s) OPERATOR(pg_catalog.>) %d"

#endif
