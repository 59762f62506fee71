/*
 * pg/ddl/tables/create.h: making lake tables.
 */
#ifndef BIFANG_PG_DDL_TABLES_CREATE_H
#define BIFANG_PG_DDL_TABLES_CREATE_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "pg/catalog/catalog.h"
#include "pg/ddl/tables/names.h"
#include "vec/type.h"

typedef struct BifangNewColumns BifangNewColumns;

/* The columns of a relation, without those of a foreign table that are facts about rows. Raises
 * for a type that cannot be stored. */
extern BifangNewColumns *bifang_columns_of_relation(Oid relid);
/* The same, but the fields get the ids that the columns' options have. */
extern BifangNewColumns *bifang_columns_with_ids(Oid relid);
/* Those columns as a schema. */
extern const BfSchema *bifang_schema_with_ids(Oid relid);
/* The schema of a lake table that is made from those columns. Its catalog may choose other ids. */
extern const BfSchema *bifang_schema_in_catalog(const BifangOptions *o);
/* Gives a NOTICE if the new field stores numbers as strings. */
extern void bifang_tell_of_decimal_as_text(const BfField *f, Oid typid, BfLakeType lake_type);
/* Writes the metadata of a new table and its catalog row; field ids are given by position.
 * `partition_by` as in pg/table/write/partition.h. Returns the uuid. */
extern const char *
bifang_make_table(const BifangOptions *o, BifangNewColumns *columns, List *partition_by);
/* The same in the built-in catalog, from a definition (iceberg/commit/empty_copy.h). */
extern void bifang_make_defined_table(const BifangOptions *o, const char *definition);
/* Inserts the catalog row. Its name becomes the table's SQL name (names.h). */
extern void bifang_add_to_catalog(BifangLakeTable *row);
/* Raises when the catalog has such a table; *row is then as bifang_catalog_lookup leaves it. */
extern void bifang_refuse_existing(const BifangOptions *o, BifangLakeTable *row);

/* As bifang_lookup_now. A table that only the server's outside catalog has gets its local copy. */
extern bool bifang_lookup_or_attach(const BifangOptions *o, BifangLakeTable *row);

#endif
