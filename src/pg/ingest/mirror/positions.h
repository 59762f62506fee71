/*
 * pg/ingest/mirror/positions.h: whether mirrors of one source show a common moment.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_POSITIONS_H
#define BIFANG_PG_INGEST_MIRROR_POSITIONS_H

#include "postgres.h"

#include "utils/snapshot.h"

#include "pg/ingest/capture/set.h"

/*
 * Raises unless a query may read these mirrors (BifangMirror *, as its snapshot sees them)
 * together, and together with those that other queries have read under that snapshot. It may
 * increment the command counter.
 */
extern void bifang_positions_check(Snapshot snap, List *mirrors);

/* True if another set of the same source has a change after `lsn`, up to this set's position. */
extern bool bifang_other_set_is_ahead(const BifangMirrorSet *set, XLogRecPtr lsn);

#endif
