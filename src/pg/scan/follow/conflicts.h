/*
 * pg/scan/follow/conflicts.h: stores a table's conflicts with its outside catalog.
 */
#ifndef BIFANG_PG_SCAN_FOLLOW_CONFLICTS_H
#define BIFANG_PG_SCAN_FOLLOW_CONFLICTS_H

#include "postgres.h"

#include "utils/snapshot.h"

#include "iceberg/table/table.h"

/*
 * Records that the table conflicts with its outside catalog, and why. Does nothing on a standby,
 * and raises no error if the directory cannot be written.
 */
extern void bifang_store_catalog_conflict(const BfIceTable *t, const char *why);
/* Returns the reason of any stored conflict that still holds for the local copy. */
extern const char *bifang_stored_conflict(const BfIceTable *t, int64 table_id, Snapshot snap);

#endif
