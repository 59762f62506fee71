/*
 * pg/admin/hooks.h: the statements that pg/entry passes to this folder.
 */
#ifndef BIFANG_PG_ADMIN_HOOKS_H
#define BIFANG_PG_ADMIN_HOOKS_H

#include "postgres.h"

#include "pg/ddl/utility/utility.h"

/*
 * Handles VACUUM (as a BifangTranslation): flushes and compacts lake tables, and expires snapshots.
 */
extern bool bifang_vacuum(const BifangUtility *u, Node *stmt);
/* Skips a dump's GRANT or REVOKE (as a BifangTranslation) on an object that the extension has lost.
 */
extern bool bifang_skip_gone_grant(const BifangUtility *u, Node *stmt);
/* Returns the query to plan in place of this one, which it is unless pg_dump reads the catalogs. */
extern Query *bifang_dump_answer(Query *query);
/* Forgets the dump, at the end of a transaction. */
extern void bifang_dump_end(void);
/* Tracks a restore's progress, if the starting statement is a dump's setval() of our sequences. */
extern void bifang_dumps_note_statement(const PlannedStmt *stmt);

#endif
