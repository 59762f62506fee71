/*
 * pg/scan/read/pending.h: the pending changes of a table, as a session remembers them.
 *
 * Reading all pending changes for each scan would make n single-row updates cost n * n. So a
 * session keeps them for a few tables, and a scan reads only what has been added since.
 *
 * In a lane, changes become visible in the order of their ids (catalog/changes/changes.h). So what
 * was kept is a part of what a snapshot shows if the snapshot shows the last kept change of each
 * lane, and the table's pointer is the same: publishing a change moves the pointer. Otherwise all
 * is read anew, as after a rollback or for an older snapshot.
 *
 * Nothing is kept for a scan that cannot see all changes of its own transaction, since those of
 * nested statements are not in that order, nor under SERIALIZABLE, where reading the changes is
 * what detects conflicts.
 */
#ifndef BIFANG_PG_SCAN_PENDING_H
#define BIFANG_PG_SCAN_PENDING_H

#include "postgres.h"

#include "pg/scan/read/taken.h"

/* The same as bifang_touched(bifang_changes_pending(...)) for a reader, but perhaps without the
 * lists of changes. It lives in the current context. `metadata_path` is the table's pointer under
 * the snapshot. *n_changes: how many changes are pending. */
extern List *
bifang_pending_touched(int64 table_id, const char *metadata_path, Snapshot snap, int64 *n_changes);
/* A running statement adds a row to its change, which a nested scan may have kept already. */
extern void bifang_pending_grows(const BifangChange *c);

#endif
