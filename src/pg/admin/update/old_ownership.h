/*
 * pg/admin/update/old_ownership.h: ownership markers for the directories of version 0.1.
 *
 * That version put only the table's uuid into a ledger's directory, and nothing into a table's.
 * Garbage removal, drop_table() with purge and recover() all need a marker (pg/table/owner/mark.h).
 */
#ifndef BIFANG_PG_ADMIN_UPDATE_OLD_OWNERSHIP_H
#define BIFANG_PG_ADMIN_UPDATE_OLD_OWNERSHIP_H

#include "postgres.h"

/* Marks the directories that this database made and that its catalog names or has queued for
 * removal. A directory that has a marker, or cannot be reached, is left alone. Returns how many. */
extern int32 bifang_old_marks_replace(void);

#endif
