/*
 * pg/admin/hooks.h: the statements that pg/entry passes to this folder.
 */
#ifndef BIFANG_PG_ADMIN_HOOKS_H
#define BIFANG_PG_ADMIN_HOOKS_H

#include "postgres.h"

#include "pg/ddl/utility/utility.h"

/* The BifangTranslation of VACUUM, which flushes, compacts and expires lake tables. */
extern bool bifang_vacuum(const BifangUtility *u, Node *stmt);
/* Warns pg_dump, at its first query, of what a dump has of lake tables. */
extern void bifang_warn_of_dump(void);
/* Follows a starting statement that sets a sequence of a dump's catalog. */
extern void bifang_dumps_note_statement(const PlannedStmt *stmt);

#endif
