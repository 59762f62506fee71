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
 * Waits until the set has stored `position`, which is past all commits that a step's snapshot sees.
 * Only then may a step of a remote table's copy commit.
 */
extern void bifang_steps_await_follower(const BifangRun *r, XLogRecPtr position);
/* Takes BIFANG_SET_STREAM, and reads the run's set again. */
extern void bifang_copier_take_stream(BifangRun *r);
/*
 * Returns the mirror `was` in the newly read set `now`. Raises if its copy was interrupted, because
 * changes may then have been discarded.
 */
extern BifangMirror *bifang_still_copying(const BifangMirrorSet *now, const BifangMirror *was);

#endif
