/*
 * pg/catalog/changes/withdrawn.h: published changes that a query has to apply like pending ones.
 *
 * A query's view of an outside table leaves out undelivered snapshots that have lost their files.
 * It cannot make their changes pending again (outside/withdraw.c), so it names them in a property:
 * the sequence number of the local copy's base and the ids of those snapshots, with commas between.
 */
#ifndef BIFANG_PG_CATALOG_CHANGES_WITHDRAWN_H
#define BIFANG_PG_CATALOG_CHANGES_WITHDRAWN_H

#include "postgres.h"

#include "pg/catalog/changes/changes.h"

#define BIFANG_WITHDRAWN "bifang.mirror.withdrawn"

static inline bool
bifang_has_withdrawn(const BfIceMetadata *m)
{
	return bf_ice_property(m, BIFANG_WITHDRAWN) != NULL;
}

/* The changes, as they would be if they were pending. NIL for any other metadata. */
extern List *bifang_changes_withdrawn(const BfIceMetadata *m, int64 table_id, Snapshot snap);

#endif
