/*
 * pg/ingest/mirror/single_runs.h: brings a single mirror up to date, and with it its siblings,
 * which are the database's other single mirrors.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_SINGLE_RUNS_H
#define BIFANG_PG_INGEST_MIRROR_SINGLE_RUNS_H

#include "postgres.h"

#include "pg/ingest/capture/set.h"

/* Copies the source, and returns the number of rows. The caller holds BIFANG_SET_STREAM. */
extern int64 bifang_single_load(BifangMirrorSet *set, bool renews_slot, int64 table_id);
/* Moves the single mirrors that are behind a local schema's set to its position, where they can. */
extern void bifang_singles_catch_up(const BifangMirrorSet *leader);

#endif
