/*
 * pg/ingest/feed/seek.c: bifang.seek_feed() moves a feed's mark without its records;
 * bifang.forget_bad_records().
 */
#include "pg/ingest/feed/internal.h"

#include "fmgr.h"
#include "storage/lmgr.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "pg/catalog/work/bad_records.h"
#include "pg/ingest/capture/locks.h"
#include "pg/maintain/lake.h"
#include "pg/maintain/publish.h"
#include "pg/server/changed.h"
#include "pg/server/host.h"

PG_FUNCTION_INFO_V1(bifang_seek_feed);
PG_FUNCTION_INFO_V1(bifang_forget_bad_records);

static BifangFeedSeek
seek_of(FunctionCallInfo fcinfo)
{
	BifangFeedSeek to = {.partition = PG_ARGISNULL(3) ? -1 : PG_GETARG_INT32(3),
						 .offset = PG_ARGISNULL(1) ? -1 : PG_GETARG_INT64(1)};
	TimestampTz at = PG_ARGISNULL(2) ? 0 : PG_GETARG_TIMESTAMPTZ(2);

	if (PG_ARGISNULL(1) == PG_ARGISNULL(2))
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("exactly one of \"offset\" and \"at\" must be given")));
	if ((!PG_ARGISNULL(1) && to.offset < 0) || (!PG_ARGISNULL(3) && to.partition < 0))
		ereport(ERROR, (errcode(ERRCODE_INVALID_PARAMETER_VALUE),
						errmsg("offset and partition must not be negative")));
	to.time_ms =
		TIMESTAMP_IS_NOEND(at) ? PG_INT64_MAX : at / 1000 + (at % 1000 > 0) + BIFANG_UNIX_MSECS;
	return to;
}

/* Where the records come again, they tell of their keys again. Only all of them together tell again
 * which is a column's last event. Expired rows stay away. */
static void
keep_past(const BifangFeedMark *from, BifangFeedMark *to, bool is_whole)
{
	to->past.expired_before = from->past.expired_before;
	to->past.expiry_rule = from->past.expiry_rule;
	to->past.n_columns = from->past.n_columns;
	to->past.columns = bifang_feed_past_copy(&from->past).columns;
	for (int32 i = 0; is_whole && i < to->past.n_columns; i++)
		to->past.columns[i].last = (BfEventPlace){0};
	for (int32 p = 0; p < Min(from->past.n_trust, Min(from->n, to->n)); p++)
		if (to->offsets[p] >= from->offsets[p])
			*bifang_feed_trust(&to->past, p) = from->past.trust[p];
}

/* The bad records among those that come again are noted again. */
static void
follow_rewind(Oid relid, const BifangFeedState *state, const BifangFeedMark *from,
			  const BifangFeedMark *to)
{
	int64 again = 0;

	for (int32 p = 0; p < Min(from->n, to->n); p++)
		if (to->offsets[p] < from->offsets[p])
		{
			again += Min(from->offsets[p] - to->offsets[p], PG_INT64_MAX - again);
			(void) bifang_bad_records_delete(
				&(BifangBadRecords){state->table_id, state->topic, p, to->offsets[p], DT_NOEND});
		}
	if (again > 0)
		ereport(NOTICE, (errmsg("%lld offsets of topic \"%s\" are read again", (long long) again,
								state->topic),
						 bifang_fed_table_has_key(relid)
							 ? 0
							 : errhint("If they were ingested before, the table gets them twice. "
									   "To avoid that, call "
									   "bifang.seek_feed() and then delete their rows from ONLY "
									   "\"%s\", both in one transaction.",
									   get_rel_name(relid))));
}

static BifangOptions *
feed_argument(Oid relid)
{
	BifangOptions *feed = palloc0(sizeof *feed);

	if (bifang_table_is_ours(relid))
		bifang_options_get(relid, feed);
	if (feed->format == NULL || !feed->format->cluster ||
		(!feed->feeds_parent && bifang_feed_statement(relid) == NULL))
		ereport(
			ERROR,
			(errcode(ERRCODE_WRONG_OBJECT_TYPE),
			 errmsg("\"%s\" is not a topic that feeds a lake table", get_rel_name(relid)),
			 errhint("Name the topic's foreign table. The view bifang.feeds lists the feeds.")));
	return feed;
}

static void
move_mark(Oid relid, int64 table_id, const BifangOptions *feed, const BifangFeedSeek *to)
{
	const TimestampTz began = GetCurrentTimestamp();
	BifangFeedMark mark = bifang_feed_current_mark(feed);
	const BifangFeedMark before = mark;
	BifangFeedState state;

	bifang_kind_of(feed)->feed->seek(feed, to, &mark);
	/* A new feed begins there anyway, and checks that its change events are complete. */
	if (before.n == 0 && to->offset == 0 && feed->feeds_parent &&
		feed->envelope != BF_ENVELOPE_NONE)
		return;
	keep_past(&before, &mark, to->offset == 0 && (to->partition < 0 || mark.n == 1));
	/* One partition does not tell where a snapshot begins and ends, and no seek completes one. */
	if ((to->partition >= 0 && mark.n > 1) || bf_ingest_snapshot_is_open(&before.past.snapshot))
		mark.past.snapshot = before.past.snapshot;
	(void) bifang_feeds_acknowledge(table_id);
	state = bifang_feed_state(table_id, feed->topic, NULL);
	state.offsets = bifang_feed_mark_text(&mark);
	state.held = NIL;
	state.is_behind = true;
	bifang_feed_state_store(&state);
	bifang_publish_offsets(relid, &state);
	bifang_changed_note(BIFANG_CHANGED_LIST);
	bifang_feed_log_job(relid, "seek", began, 0);
	follow_rewind(relid, &state, &before, &mark);
}

Datum
bifang_seek_feed(PG_FUNCTION_ARGS)
{
	const BifangFeedSeek to = seek_of(fcinfo);
	BifangIdentitySwitch caller;
	int64 table_id;
	Oid relid;

	if (PG_ARGISNULL(0))
		PG_RETURN_NULL();
	bifang_ingest_check_isolation("bifang.seek_feed()");
	bifang_table_check_owner(PG_GETARG_OID(0));
	relid = bifang_feed_target(feed_argument(PG_GETARG_OID(0)))->relid;
	bifang_table_check_owner(relid);
	LockRelationOid(relid, RowExclusiveLock);
	LockRelationOid(PG_GETARG_OID(0), AccessShareLock);
	table_id = bifang_table_begin_work(relid, "bifang.seek_feed()");
	(void) bifang_lock_feeds(table_id, true);
	caller = bifang_become_owner(relid);
	move_mark(relid, table_id, feed_argument(PG_GETARG_OID(0)), &to);
	bifang_become_again(caller);
	PG_RETURN_VOID();
}

Datum
bifang_forget_bad_records(PG_FUNCTION_ARGS)
{
	Oid relid = PG_GETARG_OID(0);
	BifangBadRecords which = {.before = PG_GETARG_TIMESTAMPTZ(1)};

	bifang_table_check_owner(relid);
	which.table_id = bifang_table_begin_work(relid, "bifang.forget_bad_records()");
	PG_RETURN_INT64(bifang_bad_records_delete(&which));
}
