/*
 * pg/ddl/options/table_options.h: changing options of foreign tables and their columns, as ALTER
 * does.
 */
#ifndef BIFANG_PG_DDL_OPTIONS_TABLE_OPTIONS_H
#define BIFANG_PG_DDL_OPTIONS_TABLE_OPTIONS_H

#include "postgres.h"

#include "access/attnum.h"
#include "nodes/parsenodes.h"

/* To be added; value NULL: to be dropped. */
extern DefElem *bifang_option_change(const char *name, const char *value);
extern void bifang_alter_table_options(Oid relid, List *changes);
/* Adds or sets it; value NULL: drops it if it is there. The next command sees the change. */
extern void bifang_set_table_option(Oid relid, const char *name, const char *value);
extern void
bifang_add_column_option(Oid relid, AttrNumber attnum, const char *name, const char *value);
/* Adds or sets the options "namespace" and "table". */
extern void bifang_bind_options(Oid relid, const char *ns, const char *table);

#endif
