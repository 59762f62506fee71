/*
 * pg/ddl/tables/ownership.h: how a lake table follows the foreign table that owns it, or is bound
 * to it, through DROP, RENAME and a restore.
 */
#ifndef BIFANG_PG_DDL_TABLES_OWNERSHIP_H
#define BIFANG_PG_DDL_TABLES_OWNERSHIP_H

#include "postgres.h"

#include "pg/catalog/tables/aliases.h"
#include "pg/catalog/tables/tables.h"
#include "pg/ddl/tables/lifecycle.h"
#include "pg/table/table.h"

/* ---- managed.c ---- */

/* Raises 42501 if the catalog is shared with the server, and not the current user's. */
extern void bifang_check_catalog_owner(const BifangOptions *o);
/* Checks a foreign table that claims a lake table which it did not make. Raises unless the current
 * user could call bifang.drop_table() or is restoring its own table, or if another foreign table
 * owns the lake table. */
extern void bifang_check_new_owner(Oid relid);

/* ---- drop.c ---- */

/* Deletes the table's row and alias. The caller holds BIFANG_TABLE_DROP. */
extern void bifang_remove_from_catalog(const BifangLakeTable *row);
/* Deletes the table's key, bad records and warnings. */
extern void bifang_forget_table(int64 table_id);
/* Call it just before a foreign table of this wrapper is dropped. The lake table of a managed table
 * is dropped with it; of any other a NOTICE says that it stays. */
extern void bifang_follow_drop(Oid relid);
/* What DROP FOREIGN TABLE does to the lake table of a managed table. */
extern void bifang_drop_managed(const BifangOptions *o);

/* ---- rename.c ---- */

/* After RENAME or SET SCHEMA of a foreign table of this wrapper, or a RENAME of its schema. */
extern void bifang_follow_rename(Oid relid, BifangName old);

/* ---- restored_tables.c ---- */

/* Called when a foreign table is dropped. True: a restore does it, and the lake table stays. */
extern bool bifang_restored_table_note(const BifangLakeTable *row, bool managed);
/* Is the foreign table being restored in the place of a managed one, which the current user has
 * dropped in this session? */
extern bool bifang_restored_table_has(Oid relid, const BifangLakeTable *row);
/* Under a dump's settings: has this session kept the lake table of a managed table? */
extern bool bifang_restored_table_was_managed(const BifangLakeTable *row);
/* Raises if a script binds a new foreign table to the rows of a managed one that it has dropped. */
extern void bifang_restored_table_check(const BifangLakeTable *row);

#endif
