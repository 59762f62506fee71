/*
 * pg/ddl/options/table_options.h: reading and changing options of foreign tables and their columns,
 * as ALTER does.
 */
#ifndef BIFANG_PG_DDL_OPTIONS_TABLE_OPTIONS_H
#define BIFANG_PG_DDL_OPTIONS_TABLE_OPTIONS_H

#include "postgres.h"

#include "access/attnum.h"
#include "catalog/pg_attribute.h"
#include "nodes/parsenodes.h"

#include "vec/type.h"

#include "pg/table/binding.h"

/* The first DefElem of that name, or NULL. */
extern DefElem *bifang_option_in(const List *options, const char *name);
/* The value that the list adds or sets, or NULL. */
extern const char *bifang_option_given(const List *options, const char *name);
/* The value of a foreign table's own option, or NULL. It does not fail on other options. */
extern const char *bifang_table_option(Oid relid, const char *name);

/* Names (char *) as an option or SQL lists them. */
extern char *bifang_quoted_names(const List *names);
/* The same for the columns that an INSERT can give values. The table is locked. */
extern char *bifang_written_columns(Oid relid);

/* To be added; value NULL: to be dropped. */
extern DefElem *bifang_option_change(const char *name, const char *value);
/* The same, but sets an option that the table has. */
extern DefElem *bifang_option_setting(Oid relid, const char *name, const char *value);
extern void bifang_alter_table_options(Oid relid, List *changes);
/* Adds or sets it; value NULL: drops it if it is there. The next command sees the change. */
extern void bifang_set_table_option(Oid relid, const char *name, const char *value);
/* Sets or drops the option read_only. The other options are not checked against the user's rights.
 */
extern void bifang_set_read_only(Oid relid, bool read_only);
extern void
bifang_add_column_option(Oid relid, AttrNumber attnum, const char *name, const char *value);
/* Adds or sets the options "namespace" and "table". */
extern void bifang_bind_options(Oid relid, const char *ns, const char *table);

#endif
