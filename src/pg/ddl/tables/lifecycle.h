/*
 * pg/ddl/tables/lifecycle.h: making, renaming and dropping lake tables, for a caller that has
 * checked the privileges itself. The options are a server's, with the table's name.
 */
#ifndef BIFANG_PG_DDL_TABLES_LIFECYCLE_H
#define BIFANG_PG_DDL_TABLES_LIFECYCLE_H

#include "postgres.h"

#include "iceberg/spec/metadata.h"
#include "pg/catalog/tables/ownership.h"

/*
 * Returns an unused directory in the warehouse for a new table. A staged table's directory has a
 * random part, because another table can take the name first.
 */
extern char *bifang_new_table_directory(const BifangOptions *o, bool is_staged);
/* Returns the parent directory of a namespace's table directories. */
extern char *bifang_namespace_directory(const BifangOptions *o, const char *ns);
/* Returns the Iceberg properties that every new table in the warehouse gets. */
extern BfIceProperties bifang_default_properties(const BifangOptions *o);
/* Inserts a new table's catalog row. The options' foreign table becomes its writer, or else the
 * user its owner. With `marks`, its directory gets the ownership marker. */
extern void bifang_enter_table(const BifangOptions *o, BifangLakeTable *row,
							   const char *metadata_path, bool marks);

/*
 * True after bifang.register_table() has warned that rows may be wrong. The code that tests this
 * flag resets it.
 */
extern bool bifang_registered_in_doubt;

/* Renames a lake table, and rebinds its foreign tables, locking them all. *row gets the new row. */
extern void bifang_rename_lake_table(const BifangOptions *o, BifangLakeTable *row, BifangName to);

/*
 * Drops a lake table for a client of the REST catalog. The caller holds BIFANG_TABLE_DROP. Files
 * without this database's ownership marker stay, even with `purge`.
 */
extern void bifang_drop_engine_table(const BifangOptions *o, BifangLakeTable *row, bool purge);

/* Drops a managed table's lake table as DROP TABLE does, so that it can be undropped. */
extern void bifang_drop_managed(const BifangOptions *o, bool keeps_files);

/* Gives a foreign table's columns the field ids that their names have in the schema, or none. */
extern void bifang_bind_by_names_that_exist(Oid relid, const BfSchema *schema);

/* True if the foreign table has the option "managed", and so owns its lake table. */
extern bool bifang_owns_lake_table(Oid relid);
/* True for a managed table of an outside catalog. */
extern bool bifang_manages_outside(const BifangOptions *o);
/* Returns the foreign table that owns the lake table, or InvalidOid. */
extern Oid bifang_managing_table(const BifangLakeTable *row);

#endif
