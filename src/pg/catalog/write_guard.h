/*
 * pg/catalog/write_guard.h: who may write the extension's tables with SQL.
 *
 * Their rows decide which statements run as which role, and which files are read. So a writer needs
 * a grant on the table itself, and pg_write_all_data does not count. The executor's hook makes that
 * check. A server that does not preload the library has no hook in a session's first statement, and
 * logical replication calls none, so the trigger bifang.guard_write() makes it too.
 */
#ifndef BIFANG_PG_CATALOG_WRITE_GUARD_H
#define BIFANG_PG_CATALOG_WRITE_GUARD_H

#include "postgres.h"

#include "commands/trigger.h"

/* True if PostgreSQL lets the role write every table, although it is no superuser. */
extern bool bifang_writes_all_data(Oid role);
/*
 * Checks privileges (INSERT, UPDATE and DELETE) that PostgreSQL has found the role to have. Returns
 * false or raises 42501 if the relation is the extension's, and the role has no grant of them.
 */
extern bool bifang_check_own_grant(Oid relid, Oid role, AclMode needed, bool raises);

/*
 * Raises 42501 if the row that an engine inserts into bifang.iceberg_tables, or updates there,
 * would give it another lake table. The table's owner is not checked.
 */
extern void bifang_check_engine_row(const TriggerData *trigger);

#endif
