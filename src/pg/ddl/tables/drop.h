/*
 * pg/ddl/tables/drop.h: drops a lake table with the foreign table that owns it.
 */
#ifndef BIFANG_PG_DDL_TABLES_DROP_H
#define BIFANG_PG_DDL_TABLES_DROP_H

#include "postgres.h"

#include "pg/catalog/option/options.h"
#include "pg/catalog/tables/tables.h"

/* Deletes a lake table's catalog row. The caller holds the lock BIFANG_TABLE_DROP. */
extern void bifang_remove_from_catalog(const BifangLakeTable *row);
/* Deletes the table's record of ownership, key, bad records and warnings. */
extern void bifang_forget_table(int64 table_id);
/*
 * Drops the lake table of a managed foreign table; the lake table stays, with a NOTICE, for any
 * other writable table and during a restore. That of an automatic table goes only `by_drop_table`.
 * Call it just before a foreign table of this wrapper is dropped.
 */
extern void bifang_follow_drop(Oid relid, bool by_drop_table);

#endif
