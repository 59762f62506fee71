/*
 * pg/ingest/feed/state.c: reads and stores a feed's mark, and records its ingests.
 */
#include "pg/ingest/feed/internal.h"

#include "utils/snapmgr.h"

#include "pg/catalog/travel.h"
#include "pg/maintain/publish.h"
#include "pg/table/table.h"

BifangFeedMark
bifang_feed_current_mark(const BifangOptions *feed)
{
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	BifangFeedMark mark;

	if (bifang_travel_is_past(bifang_travel_of(feed)) || !bifang_feed_mark(feed, snap, &mark))
		ereport(ERROR,
				(errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
				 errmsg("cannot ingest while a time travel or change feed setting is active"),
				 errhint("RESET bifang.as_of_snapshot, bifang.as_of_timestamp, bifang.ref and "
						 "bifang.changes_since.")));
	UnregisterSnapshot(snap);
	return mark;
}

void
bifang_feed_leave_to_job(int64 table_id, const char *topic)
{
	BifangFeedState s = bifang_feed_state(table_id, topic, NULL);

	if (s.is_behind)
		return;
	s.is_behind = true;
	bifang_feed_state_store(&s);
}

void
bifang_feed_log_job(Oid relid, const char *kind, TimestampTz started_at, int64 rows)
{
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	BifangTable t;

	bifang_table_open(relid, snap, CurrentMemoryContext, &t);
	UnregisterSnapshot(snap);
	bifang_table_log_job(
		&t, &(BifangJob){.kind = kind, .started_at = started_at, .rows = rows, .snapshot_id = -1});
}
