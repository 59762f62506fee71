/*
 * pg/ddl/tables/layout.h: the options that say how a lake table is laid out.
 *
 *   option          function                      in the lake table
 *   partition_by    bifang.set_partitioning()     the default partition spec
 *   key_column      bifang.set_key()              a property
 *   primary_key     bifang.set_primary_key()      the identifier fields (primary_key.h)
 *
 * The lake table counts. The options let a dump create it again, so they follow the functions and
 * renamed columns. Adding or setting an option calls its function. Dropping one changes nothing in
 * the lake, because it is also the way to bind the foreign table to another lake table.
 */
#ifndef BIFANG_PG_DDL_TABLES_LAYOUT_H
#define BIFANG_PG_DDL_TABLES_LAYOUT_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "pg/table/table.h"

/* Does one of the options of a command (DefElem *) belong to these? */
extern bool bifang_layout_is_among(const List *options);
/* Has the foreign table a lake table that can be changed from here? */
extern bool bifang_layout_can_change(Oid relid);
/* After ALTER ... OPTIONS with these changes (DefElem *). */
extern void bifang_layout_altered(Oid relid, const List *options);
/* For a foreign table that is bound to an existing lake table. Raises if they differ. */
extern void bifang_layout_bind(const BifangOptions *o, const BifangLakeTable *row);
/* After columns were renamed or dropped. */
extern void bifang_layout_renew_options(Oid relid);

#endif
