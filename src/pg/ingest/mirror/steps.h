/*
 * pg/ingest/mirror/steps.h: copies a large source in several transactions.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_STEPS_H
#define BIFANG_PG_INGEST_MIRROR_STEPS_H

#include "postgres.h"

#include "pg/ingest/mirror/copy.h"

/* After so many restarts a copy has one step, which fewer migrations disturb. */
#define BIFANG_COPY_RESTARTS_MAX 3

/* Is the copy, which has been measured, to be made in steps? */
extern bool bifang_steps_are_needed(const BifangCopy *c);
/* Makes the next step of a BifangCopy, under its snapshot. */
extern void bifang_steps_make(void *copy);
/* A step of another server's table may commit when the set has stored this position, which is
 * behind all commits of the step's snapshot. */
extern void bifang_steps_await_follower(const BifangRun *r, XLogRecPtr position);
/* Takes BIFANG_SET_STREAM, and reads the run's set again. */
extern void bifang_copier_take_stream(BifangRun *r);
/* Returns the mirror as the set has it now. Raises unless its changes were held all along. */
extern BifangMirror *bifang_still_copying(const BifangMirrorSet *now, const BifangMirror *was);

#endif
