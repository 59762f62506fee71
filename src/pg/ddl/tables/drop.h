/*
 * pg/ddl/tables/drop.h: drops a lake table with the foreign table that owns it.
 */
#ifndef BIFANG_PG_DDL_TABLES_DROP_H
#define BIFANG_PG_DDL_TABLES_DROP_H

#include "postgres.h"

#include "pg/catalog/option/options.h"
#include "pg/catalog/tables/tables.h"

/* Deletes the table's row and alias. The caller holds BIFANG_TABLE_DROP. */
extern void bifang_remove_from_catalog(const BifangLakeTable *row);
/* Deletes the table's key, bad records and warnings. */
extern void bifang_forget_table(int64 table_id);
/* Call it just before a foreign table of this wrapper is dropped. The lake table of a managed table
 * is dropped with it; of any other a NOTICE says that it stays. */
extern void bifang_follow_drop(Oid relid);
/* What DROP FOREIGN TABLE does to the lake table of a managed table. */
extern void bifang_drop_managed(const BifangOptions *o);

#endif
