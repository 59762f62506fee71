/*
 * pg/ddl/options/alter.h: options of foreign tables after an ALTER.
 */
#ifndef BIFANG_PG_DDL_OPTIONS_ALTER_H
#define BIFANG_PG_DDL_OPTIONS_ALTER_H

#include "postgres.h"

#include "fmgr.h"
#include "nodes/nodes.h"
#include "nodes/pg_list.h"
#include "tcop/cmdtag.h"

#include "pg/catalog/option/options.h"

/* Raises unless the function is called as event trigger. */
extern void bifang_check_event(FunctionCallInfo fcinfo, const char *function);
/* Oids of the foreign tables of our wrapper that the current event's commands with that tag have
 * made or altered. */
extern List *bifang_tables_of_event(CommandTag tag);
/* Raises when a foreign table of the server has options that mean nothing for what it is. */
extern void bifang_check_tables_of_server(Oid serverid);
/* The same for the table of an ALTER. */
extern void bifang_check_altered_table(const Node *command);
/* Raises if an option of one of these attributes has no effect, because of the column's type or the
 * table's files. Only the table's format and oid are taken from `o`. */
extern void bifang_check_column_effects(const BifangOptions *o, List *columns);
/* The DefElems of the table's options that the command adds, sets or drops. */
extern List *bifang_altered_options(const Node *command);
/* Is it an ALTER after which its table may be another lake table, or topic? */
extern bool bifang_binds_anew(const Node *command);
/* Does the command drop this extension: by its name, with its schema, or with what a role owns? */
extern bool bifang_drops_extension(const Node *parsetree);

#endif
