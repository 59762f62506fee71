/*
 * pg/admin/hooks.h: the statements that pg/entry passes to this folder.
 */
#ifndef BIFANG_PG_ADMIN_HOOKS_H
#define BIFANG_PG_ADMIN_HOOKS_H

#include "postgres.h"

#include "pg/ddl/utility/utility.h"

/* The BifangTranslation of VACUUM, which flushes, compacts and expires lake tables. */
extern bool bifang_vacuum(const BifangUtility *u, Node *stmt);
/* Looks at a starting statement for a sign of the release that wrote the dump being restored. */
extern void bifang_dumps_note_statement(const PlannedStmt *stmt);

#endif
