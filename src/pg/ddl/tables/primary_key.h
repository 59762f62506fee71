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

/* The fields that the option names, which become required. The schema has its field ids. */
extern BfIceIdentifier bifang_primary_key_of_new(const BifangOptions *o, BfSchema *schema);
/* Gives the new lake table that key, and an empty index. */
extern void
bifang_primary_key_begin(int64 table_id, const BfIceIdentifier *is, const BfSchema *schema);
/* For a foreign table that is bound to an existing lake table. Raises if the option names other
 * columns than that table's key. Otherwise the key is enforced from now on. */
extern void bifang_primary_key_bind(const BifangOptions *o, const BifangLakeTable *row);
/* Describes a key that several rows have, as "(id)=(7) is duplicated ...". NULL: there is none. */
extern char *bifang_primary_key_doubled(const BifangTable *t, const BfIceIdentifier *is);
/* After columns were renamed: makes the option name the key's columns again. */
extern void bifang_primary_key_renew_option(Oid relid);

/* bifang.set_primary_key(), unless the table has that key. */
extern void bifang_primary_key_alter(Oid relid, const char *columns);
/* bifang.set_primary_key() for a table of which no file has a row. */
extern void bifang_primary_key_of_empty(Oid relid, const char *columns);
/* Before an ALTER TABLE: removes the key if the command drops its name (key_name.h) or a column. */
extern void bifang_key_drop_by_name(const Node *command);

/* A format for the condition that more than so many of the columns are NULL. */
#define BIFANG_MORE_NULLS_SQL "WHERE pg_catalog.num_nulls(%s) OPERATOR(pg_catalog.>) %d"

#endif
