/*
 * pg/ingest/capture/held.h: the rows of bifang.held_change, which keep changes for a mirror that is
 * behind.
 *
 * So the slot moves on, and the source frees its WAL, while one table is copied or in trouble.
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_HELD_H
#define BIFANG_PG_INGEST_CAPTURE_HELD_H

#include "postgres.h"

#include "pg/ingest/capture/inbox.h"
#include "pg/ingest/capture/set.h"

/*
 * Saves the mirror's newly decoded changes in bifang.held_change, to be applied later. `now` is its
 * source table's current definition, or NULL.
 */
extern void bifang_held_add(BifangMirror *m, BifangInbox *in, Jsonb *now);
/*
 * Calls `visit` for each chunk of the mirror's changes: first the stored changes, then the newly
 * decoded changes in `in`.
 */
extern void
bifang_held_visit(const BifangMirror *m, BifangInbox *in, BifangChunkFn visit, void *arg);

/* True if the mirror has unapplied changes, either stored or queued in `in`. */
extern bool bifang_held_exist(const BifangMirror *m, BifangInbox *in);
extern void bifang_held_forget(BifangMirror *m);
/* Deletes all rows of bifang.held_change, the unapplied changes of all mirrors. */
extern void bifang_held_forget_all(void);

#endif
