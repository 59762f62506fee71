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
/* Warns pg_dump, at its first query, about which parts of lake tables a dump contains. */
extern void bifang_warn_of_dump(void);
/* Tracks a restore's progress, if the starting statement is a dump's setval() of our sequences. */
extern void bifang_dumps_note_statement(const PlannedStmt *stmt);

#endif
