/*
 * pg/ingest/mirror/background.h: the work of the two background processes of a schema's mirrors.
 *
 * The follower runs one round after another, and keeps its place in the slot between them. The
 * copier makes one large copy. pg/worker/follower.c starts both processes.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_BACKGROUND_H
#define BIFANG_PG_INGEST_MIRROR_BACKGROUND_H

#include "postgres.h"

typedef struct BifangFollower BifangFollower;

/* Calls `work` in a transaction of its own, and returns its error or NULL. */
typedef ErrorData *(*BifangTransactionFn)(void (*work)(void *arg), void *arg, const char *activity);

/* True if another process is the background worker that applies the schema's changes. */
extern bool bifang_follower_exists(Oid schema);
/* Stores the error that no background worker is free for the schema. The next round clears it. */
extern void bifang_follower_note_missing(Oid schema);
/*
 * Makes this process the schema's follower, which applies its changes; returns NULL if another
 * process is. `start_copier` returns false if no process can be started, and the follower then
 * makes the copy itself.
 */
extern BifangFollower *
bifang_follower_new(Oid schema, BifangTransactionFn transaction, bool (*start_copier)(Oid schema));
/*
 * Applies one round of changes unless a session needs the set, and waits until the next round is
 * due. Returns false if the set was dropped. The current memory context may be reset between two
 * calls.
 */
extern bool bifang_follower_step(BifangFollower *f);
extern void bifang_follower_end(BifangFollower *f);

/* Main loop of the copier: makes the schema's large copies. An error is stored with the mirrors. */
extern void bifang_copier_run(Oid schema, BifangTransactionFn transaction);

#endif
