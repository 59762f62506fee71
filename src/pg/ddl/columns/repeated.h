/*
 * pg/ddl/columns/repeated.h: an ALTER TABLE that repeats an engine's change of columns.
 *
 * A program for release 0.5 adds, drops or renames a column in an engine, and then does the same to
 * the foreign table. That table has followed the engine already (follow.h), so PostgreSQL would
 * refuse the statement. Each change is therefore recorded, and can be repeated once.
 */
#ifndef BIFANG_PG_DDL_COLUMNS_REPEATED_H
#define BIFANG_PG_DDL_COLUMNS_REPEATED_H

#include "postgres.h"

#include "nodes/nodes.h"

/* Prepares the table and changes the starting command, so that its repeated changes succeed. */
extern void bifang_allow_repeated_changes(Node *command);

/* Has the current role the privileges to alter the relation by its name? */
extern bool bifang_may_alter(Oid relid);
/* Runs ALTER TABLE or ALTER TYPE with this action. It changes no lake table, and repeats nothing.
 * `relid` is a foreign table, or the relation of a composite type. */
extern void bifang_alter_locally(Oid relid, const char *action);
/* Renames a column or an attribute in the same way. NULL stands for an unused name. */
extern void bifang_rename_locally(Oid relid, int attnum, const char *name);

#endif
