/*
 * pg/ddl/tables/lifecycle.h: making, renaming and dropping lake tables, for a caller that has
 * checked the privileges itself. The options are a server's, with the table's name.
 */
#ifndef BIFANG_PG_DDL_TABLES_LIFECYCLE_H
#define BIFANG_PG_DDL_TABLES_LIFECYCLE_H

#include "postgres.h"

#include "iceberg/spec/metadata.h"
#include "pg/catalog/tables/aliases.h"

/* A directory in the warehouse that does not exist. That of a staged table has a random part,
 * because another table can get the name before it. */
extern char *bifang_new_table_directory(const BifangOptions *o, bool is_staged);
/* The directory in which the tables of a namespace get theirs. */
extern char *bifang_namespace_directory(const BifangOptions *o, const char *ns);
/* The properties that every new table in the warehouse gets. */
extern BfIceProperties bifang_default_properties(const BifangOptions *o);
/* Gives a new metadata file its catalog row, and with `marks` its directory the ownership marker.
 */
extern void bifang_enter_table(const BifangOptions *o, BifangLakeTable *row,
							   const char *metadata_path, bool marks);

/* Set by bifang.register_table() with a warning that rows may be wrong. Its reader clears it. */
extern bool bifang_registered_in_doubt;

/* Locks the table and its foreign tables, which follow it. *row gets the new row. */
extern void bifang_rename_lake_table(const BifangOptions *o, BifangLakeTable *row, BifangName to);

/* The caller holds BIFANG_TABLE_DROP. Files that are not marked as this database's stay, also with
 * `purge`. */
extern void bifang_drop_engine_table(const BifangOptions *o, BifangLakeTable *row, bool purge);

/* Has the foreign table the option "managed"? */
extern bool bifang_owns_lake_table(Oid relid);

#endif
