/*
 * pg/maintain/gc/busy_time.h: since when a busy table (iceberg/table/pace.h) has been busy.
 *
 * A backup or a dump may name a metadata file of the quiet time before. That file, and all that it
 * references, must keep the whole grace period. The history in the metadata is too short to tell
 * which files those are, so the times of the metadata files do:
 *
 *   version   7        8      9 ... 108    109 ... 700    701 ... 1100
 *             quiet           100 commits  removed        still there
 *             keep the grace period      | disposable
 *
 * A restore gives versions up, and their files stay for days. So no version above the current one
 * counts. Of two files with one version, and of all before a gap, the latest one does.
 */
#ifndef BIFANG_PG_MAINTAIN_GC_BUSY_TIME_H
#define BIFANG_PG_MAINTAIN_GC_BUSY_TIME_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "pg/server/storage/listing.h"

/* Returns a time of the store's clock, in microseconds. `metadata_files` has the paths of all of
 * them, and is sorted here. `was_busy`: missing versions may have been removed as disposable. */
extern int64
bifang_busy_since(BifangListing *listing, List *metadata_files, const char *current, bool was_busy);

#endif
