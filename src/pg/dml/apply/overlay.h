/*
 * pg/dml/apply/overlay.h: lays the changes that are not ingested yet over a lake table, for one
 * query.
 *
 * The server reads a fed table as an Append of the lake table and its feeds. If the feeds have
 * changes (events.h), both sides use one delta of all records after the ingest offsets:
 *
 *   Append
 *     -> Foreign Scan on orders              its rows, without those whose keys are in the delta
 *     -> Custom Scan on orders_topic         its rows
 *
 * FROM ONLY has neither. The delta is in the memory of one process, so neither side is parallel.
 */
#ifndef BIFANG_PG_DML_APPLY_OVERLAY_H
#define BIFANG_PG_DML_APPLY_OVERLAY_H

#include "postgres.h"

#include "pg/dml/apply/delta.h"

typedef struct BifangOverlay
{
	BifangDelta *delta;
	List *feeds;   /* BifangOptions *; a feed's position is the `origin` of its changes */
	List *attnums; /* each feed's column mapping, as in BifangEvents.attnums */
} BifangOverlay;

/*
 * Returns the changes in the table's feeds that are not ingested yet. Calls with the same arguments
 * share one result. The overlay lives as long as `cxt`, and the table must stay open while it is
 * used. `userid` may be InvalidOid for the current user.
 */
extern const BifangOverlay *
bifang_overlay_of(Relation table, Snapshot snap, Oid userid, MemoryContext cxt);

#endif
