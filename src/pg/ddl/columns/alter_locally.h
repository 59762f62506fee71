/*
 * pg/ddl/columns/alter_locally.h: alters a foreign table or a composite type as the current role,
 * and leaves the lake table as it is.
 */
#ifndef BIFANG_PG_DDL_COLUMNS_ALTER_LOCALLY_H
#define BIFANG_PG_DDL_COLUMNS_ALTER_LOCALLY_H

#include "postgres.h"

/* Has the current role the privileges to alter the relation by its name? */
extern bool bifang_may_alter(Oid relid);
/* Runs ALTER TABLE or ALTER TYPE with this action. `relid` is a foreign table, or the relation of a
 * composite type. */
extern void bifang_alter_locally(Oid relid, const char *action);
/* Renames a column or an attribute in the same way. NULL stands for an unused name. */
extern void bifang_rename_locally(Oid relid, int attnum, const char *name);

#endif
