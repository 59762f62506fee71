/*
 * pg/ingest/mirror/background.h: the work of the two background processes of a schema's mirrors.
 *
 * The follower applies the source's changes in one transaction (round) after another, and keeps its
 * place in the slot between them. The copier copies large source tables. pg/worker/follower.c
 * starts both processes.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_BACKGROUND_H
#define BIFANG_PG_INGEST_MIRROR_BACKGROUND_H

#include "postgres.h"

typedef struct BifangFollower BifangFollower;

/* Calls `work` in a transaction of its own, and returns its error or NULL. */
typedef ErrorData *(*BifangTransactionFn)(void (*work)(void *arg), void *arg, const char *activity);

/* True if another process is the background worker that applies the schema's changes. */
extern bool bifang_follower_exists(Oid schema);
/*
 * Stores the error that no background worker is free for the schema. It is cleared when changes are
 * next applied.
 */
extern void bifang_follower_note_missing(Oid schema);
/*
 * Makes this process the worker that applies the mirrored schema's changes; returns NULL if another
 * process is. `start_copier` starts a worker that copies large tables. If it returns false, this
 * process copies them itself.
 */
extern BifangFollower *
bifang_follower_new(Oid schema, BifangTransactionFn transaction, bool (*start_copier)(Oid schema));
/*
 * Applies one batch of changes unless another process needs the mirrors, and waits until the next
 * batch is due. Returns false if the schema's mirroring has ended. The current memory context may
 * be reset between two calls.
 */
extern bool bifang_follower_step(BifangFollower *f);
extern void bifang_follower_end(BifangFollower *f);

/*
 * Main loop of the background worker that copies large source tables into the schema's mirrors. An
 * error is stored with the mirrors.
 */
extern void bifang_copier_run(Oid schema, BifangTransactionFn transaction);

#endif
