/*
 * pg/ddl/tables/bind.h: new and altered foreign tables, for event triggers.
 */
#ifndef BIFANG_PG_DDL_TABLES_BIND_H
#define BIFANG_PG_DDL_TABLES_BIND_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "pg/catalog/tables/tables.h"

/* Makes a new lake table from the columns of a foreign table, and binds the foreign table to it. */
extern void bifang_bind_to_new_table(Oid relid);
/* Makes a new lake table from the columns and field ids of the first of the foreign tables, and
 * binds them all to it. */
extern void bifang_bind_as_dumped(const List *tables, Oid writer, BifangLakeTable *row);
/* Gives the columns the field ids that their names have in the lake table. */
extern void bifang_bind_by_names(Oid relid, const BifangLakeTable *row);
/* Raises unless a column with this option lake_type can be bound to the field. */
extern void
bifang_check_lake_type(BfLakeType lake_type, const BfField *field, const BifangLakeTable *row);

/* Does for a new foreign table of the wrapper what the head of bind.c says. */
extern void bifang_bind_new(Oid relid);
/*
 * Makes the lake table of a new foreign table, with the field ids that its columns have.
 * `definition` is that of a dump (dumped.h), or NULL.
 */
extern void bifang_bind_as_defined(Oid relid, const char *definition, BifangLakeTable *row);

#endif
