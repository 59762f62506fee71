/*
 * pg/ddl/tables/grants.h: passes a table's privileges to a table that takes its place.
 *
 * The new table gets a copy of the access control lists. GRANT would make the owner the grantor of
 * every privilege, so that REVOKE ... CASCADE would miss some, and it would leave the new table's
 * default privileges. No function here checks a privilege.
 */
#ifndef BIFANG_PG_DDL_TABLES_GRANTS_H
#define BIFANG_PG_DDL_TABLES_GRANTS_H

#include "postgres.h"

/* A text for bifang_grants_replace() that leaves only the owner's privileges. */
#define BIFANG_NO_GRANTS "[]"

/* Returns the privileges on a table and its columns, as a text that can be stored. */
extern const char *bifang_grants_of(Oid relid);
/*
 * Locks a table, and gives it exactly these privileges. Columns match by name. A privilege is left
 * out if its column, its role or its grantor's grant option is gone.
 */
extern void bifang_grants_replace(Oid relid, const char *grants);

#endif
