/*
 * pg/ddl/tables/layout.h: the options that say how a lake table is laid out.
 *
 *   option          function                      in the lake table
 *   partition_by    bifang.set_partitioning()     the default partition spec
 *   key_column      bifang.set_key()              a property
 *   primary_key     bifang.set_primary_key()      the identifier fields (primary_key.h)
 *
 * The lake table is authoritative. The options let a dump create it again, so they follow the
 * functions and renamed columns. Adding or setting an option calls its function. Dropping one
 * changes nothing in the lake, because it is also the way to bind the foreign table to another lake
 * table.
 */
#ifndef BIFANG_PG_DDL_TABLES_LAYOUT_H
#define BIFANG_PG_DDL_TABLES_LAYOUT_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "pg/table/table.h"

/* True if the options (DefElem *) include partition_by, key_column or primary_key. */
extern bool bifang_layout_is_among(const List *options);
/* True if the foreign table is bound to a lake table that this database can change. */
extern bool bifang_layout_can_change(Oid relid);
/* True for a writer or a second name that shows the present rows of an existing lake table. */
extern bool bifang_shows_lake_rows(Oid relid);
/*
 * Applies an ALTER's changes (DefElem *) of partition_by, key_column and primary_key to the lake
 * table.
 */
extern void bifang_layout_altered(Oid relid, const List *options);
/*
 * Raises if a foreign table's partition_by, key_column or primary_key differs from the existing
 * lake table that it is bound to. Otherwise starts to enforce that primary key.
 */
extern void bifang_layout_bind(const BifangOptions *o, const BifangLakeTable *row);
/* Updates partition_by, key_column and primary_key after columns were renamed or dropped. */
extern void bifang_layout_renew_options(Oid relid);

#endif
