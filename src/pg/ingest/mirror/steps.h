/*
 * pg/ingest/mirror/steps.h: copies a large source in several transactions.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_STEPS_H
#define BIFANG_PG_INGEST_MIRROR_STEPS_H

#include "postgres.h"

#include "pg/ingest/mirror/copy.h"

/* Number of restarts after which a copy runs in one transaction, which DDL disturbs less. */
#define BIFANG_COPY_RESTARTS_MAX 3

/* True if the copy is to be split into several transactions. It must have been measured. */
extern bool bifang_steps_are_needed(const BifangCopy *c);
/* Copies the next part of the source into the staging table, under the BifangCopy's snapshot. */
extern void bifang_steps_make(void *copy);
/*
 * Waits until the mirrors have applied the WAL up to `position`, which is past all commits that the
 * copy's snapshot sees. Only then may a part of a remote table's copy commit. Raises if no worker
 * applies changes.
 */
extern void bifang_steps_await_follower(const BifangRun *r, XLogRecPtr position);
/* Takes the lock for reading the slot (BIFANG_SET_STREAM), and reloads the mirrors' state. */
extern void bifang_copier_take_stream(BifangRun *r);
/*
 * Returns the mirror `was` in the newly read set `now`. Raises if its copy was interrupted, because
 * changes may then have been discarded.
 */
extern BifangMirror *bifang_still_copying(const BifangMirrorSet *now, const BifangMirror *was);

#endif
