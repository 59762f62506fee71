/*
 * pg/ingest/mirror/steps.h: reads a large source into a staging table, in steps that each have a
 * snapshot and a transaction of their own.
 *
 * So VACUUM and CREATE INDEX CONCURRENTLY on the source wait for one step at most, and after a
 * failure the copy goes on with the step that has failed.
 *
 * The xmin of the first snapshot divides the source's rows into old and recent ones
 * (mirror/transactions.h). No old row is made later, and none moves to another page.
 *
 *   each step       adds the old rows of some pages. Together they have every old row that is left
 *                   at the end, and no key twice.
 *   the last step   deletes the keys that an UPDATE or DELETE has touched between the first
 * snapshot and its own, and adds the recent rows of all pages.
 *
 * The staging table then has exactly the rows of the last snapshot. Without a key, a removed row
 * cannot be told from an equal one, so such a table is then copied in one step.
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
