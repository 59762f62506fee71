/*
 * pg/ingest/feed/follow.c: see follow.h.
 *
 * A visit is an ordinary ingest in a transaction of its own, and writes nothing if it finds
 * nothing. Each feed also gets one every few seconds unasked, which notices new partitions and
 * tries a held one again. A feed whose visit has failed rests, and is left out of the common
 * question, which one topic without a leader would make fail for all.
 */
#include "pg/ingest/feed/follow.h"

#include "miscadmin.h"
#include "storage/latch.h"
#include "storage/lmgr.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"
#include "utils/wait_event.h"

#include "pg/catalog/catalog.h"
#include "pg/catalog/identity.h"
#include "pg/catalog/work/warnings.h"
#include "pg/ingest/feed/impatience.h"
#include "pg/ingest/feed/internal.h"
#include "pg/ingest/warnings.h"
#include "pg/server/attempt.h"
#include "pg/server/changed.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/table/owner/lease.h"
#include "pg/table/table.h"

#define ROUND_MS 200
#define VISITS_US USECS_PER_SEC /* of one round, after which the caller gets its turn */
#define SLOW_US (5 * USECS_PER_SEC)
#define UNASKED_US (10 * USECS_PER_SEC)
#define THOROUGH_US (10 * USECS_PER_MINUTE)
#define REPORTS_BEFORE_WARNING 3
#define REPORT_US (2 * USECS_PER_SEC)
#define LOG_US USECS_PER_MINUTE

typedef struct Feed
{
	BifangFollowedFeed is;
	MemoryContext cxt; /* has the struct and its arrays */
	int32 n;		   /* partitions; 0 before the first visit */
	int64_t *offsets;  /* the mark after the last visit */
	int64_t *ends;	   /* as the last common question found them */
	bool is_due;
	int32 failures;
	TimestampTz rests_until;
	TimestampTz unasked_at;
	TimestampTz thorough_at;
	TimestampTz report_at; /* the earliest time for the next report to its group */
	bool needs_report;
	int failed_reports;	 /* in a row */
	int64 unlogged_rows; /* bifang.jobs gets them once a minute */
	TimestampTz unlogged_since;
} Feed;

struct BifangFeedFollower
{
	Oid serverid;
	ErrorData *(*transaction)(void (*work)(void *arg), void *arg, const char *activity);
	List *feeds; /* Feed *, in TopMemoryContext */
	int next;	 /* where the round's visits begin */
	uint32 list_changes;
	TimestampTz listed_at;
};

/* ---- which feeds ---- */

typedef struct Search
{
	Oid serverid;
	Oid relid;
	List *found;
} Search;

/* It queues for no lock, so a feed that is being altered keeps what was known of it. */
static void
add_if_followed(void *arg)
{
	Search *s = arg;
	BifangOptions feed, table;
	BifangLakeTable row;
	Oid target;

	bifang_options_get(s->relid, &feed);
	target = feed.feed_paused ? InvalidOid : bifang_feed_target_oid(&feed);
	if (!bifang_table_is_ours(target))
		return;
	bifang_options_get(target, &table);
	if (table.worker && bifang_table_is_managed(&table) && table.ns != NULL &&
		table.table != NULL && bifang_catalog_lookup(&table, GetActiveSnapshot(), &row))
		s->found = lappend(
			s->found,
			BIFANG_NEW(BifangFollowedFeed, feed.serverid, feed.relid, target, row.id,
					   table.ingest_age > 0 ? table.ingest_age : bifang_worker_ingest_age_s));
}

List *
bifang_feeds_to_follow(Oid serverid)
{
	Search s = {serverid};

	bifang_foreach_oid (relid, bifang_foreign_tables(serverid))
	{
		s.relid = relid;
		if (bifang_may_be_feed(relid))
			(void) bifang_attempt(add_if_followed, &s);
	}
	return s.found;
}

static Feed *
take_known(BifangFeedFollower *f, const BifangFollowedFeed *is)
{
	MemoryContext cxt;
	Feed *feed;

	bifang_foreach (Feed, known, f->feeds)
		if (known->is.feed == is->feed && known->is.table_id == is->table_id)
		{
			f->feeds = list_delete_ptr(f->feeds, known);
			return known;
		}
	cxt = AllocSetContextCreate(TopMemoryContext, "bifang followed feed", ALLOCSET_SMALL_SIZES);
	feed = MemoryContextAllocZero(cxt, sizeof *feed);
	feed->cxt = cxt;
	return feed;
}

/* A changed definition may have ended a failure, or moved a mark. */
static void
list_feeds(void *arg)
{
	BifangFeedFollower *f = arg;
	const uint32 changes = bifang_changed_count(MyDatabaseId, BIFANG_CHANGED_LIST);
	const List *wanted;
	MemoryContext caller;
	List *feeds = NIL;

	PushActiveSnapshot(GetLatestSnapshot());
	wanted = bifang_feeds_to_follow(f->serverid);
	PopActiveSnapshot();
	caller = MemoryContextSwitchTo(TopMemoryContext);
	bifang_foreach (const BifangFollowedFeed, is, wanted)
	{
		Feed *feed = take_known(f, is);

		if (feed->is.pace_s != is->pace_s)
			feed->rests_until = 0;
		if (changes != f->list_changes)
			feed->unasked_at = 0;
		feed->is = *is;
		feeds = lappend(feeds, feed);
	}
	bifang_foreach (const Feed, gone, f->feeds)
		MemoryContextDelete(gone->cxt);
	list_free(f->feeds);
	f->feeds = feeds;
	f->list_changes = changes;
	MemoryContextSwitchTo(caller);
}

/* ---- the common question ---- */

typedef struct Question
{
	BifangFeedEnds ends; /* first, because the source type has only this */
	Feed *feed;
} Question;

/* NULL: the feed is gone or locked. */
static BifangOptions *
plain_options_of(const Feed *feed)
{
	BifangOptions *o = palloc(sizeof *o);

	if (!ConditionalLockRelationOid(feed->is.feed, AccessShareLock) ||
		!bifang_table_is_ours(feed->is.feed) || !bifang_table_is_ours(feed->is.relid))
		return NULL;
	bifang_options_get(feed->is.feed, o);
	UnlockRelationOid(feed->is.feed, AccessShareLock);
	if (o->serverid != feed->is.serverid || o->feed_paused ||
		bifang_feed_target_oid(o) != feed->is.relid)
		return NULL;
	return o;
}

/* The same, for the role that ingests the feed. Raises if there is no such role. */
static BifangOptions *
options_of(const Feed *feed)
{
	BifangOptions *o = plain_options_of(feed);

	if (o != NULL)
		o->userid = bifang_feed_role(o, feed->is.relid);
	return o;
}

static void
ask_together(const List *questions)
{
	const bool is_answered =
		bifang_kind_of(((const Question *) linitial(questions))->ends.feed)->feed->poll(questions);

	bifang_foreach (const Question, q, questions)
	{
		const Size bytes = (Size) q->feed->n * sizeof *q->feed->ends;

		q->feed->is_due |= !is_answered || memcmp(q->feed->ends, q->ends.ends, bytes) != 0;
		if (is_answered)
			memcpy(q->feed->ends, q->ends.ends, bytes);
	}
}

/* A client has one role's login and one isolation level. */
static void
ask_for_ends(void *arg)
{
	const TimestampTz now = GetCurrentTimestamp();
	List *left = NIL;

	bifang_foreach (Feed, feed, ((const BifangFeedFollower *) arg)->feeds)
	{
		const BifangOptions *o = feed->n > 0 && feed->failures == 0 && now >= feed->rests_until
									 ? options_of(feed)
									 : NULL;

		if (o != NULL)
			left = lappend(left, BIFANG_NEW(Question, {o, feed->n}, feed));
	}
	while (left != NIL)
	{
		const BifangOptions *first = ((const Question *) linitial(left))->ends.feed;
		List *together = NIL, *others = NIL;

		bifang_foreach (Question, q, left)
			if (q->ends.feed->userid == first->userid &&
				q->ends.feed->isolation == first->isolation)
				together = lappend(together, q);
			else
				others = lappend(others, q);
		ask_together(together);
		left = others;
	}
}

/* ---- a visit ---- */

typedef struct Visit
{
	Feed *feed;
	TimestampTz began;
	MemoryContext cxt; /* outlives the transaction, and gets the mark's offsets */
	BifangAdvance advance;
	bool is_done;
} Visit;

static int64
advance_feed(void *arg)
{
	Visit *v = arg;
	const Feed *feed = v->feed;
	BifangFeedMark *mark = &v->advance.mark;
	Size bytes;

	bifang_feed_advance(&v->advance);
	bytes = (Size) mark->n * sizeof *mark->offsets;
	if (bytes > 0)
		mark->offsets = memcpy(MemoryContextAlloc(v->cxt, bytes), mark->offsets, bytes);
	if (feed->unlogged_rows > 0 && v->began - feed->unlogged_since >= LOG_US)
		bifang_feed_log_job(feed->is.relid, "ingest", feed->unlogged_since, feed->unlogged_rows);
	return v->advance.rows;
}

static void
ingest_feed(void *arg)
{
	Visit *v = arg;
	const Feed *feed = v->feed;
	const BifangOptions *o = ConditionalLockRelationOid(feed->is.relid, RowExclusiveLock) &&
									 ConditionalLockRelationOid(feed->is.feed, AccessShareLock)
								 ? options_of(feed)
								 : NULL;
	BifangIdentitySwitch before;
	BifangOptions table;
	BifangLakeTable row;

	if (o == NULL || bifang_awaits_rows_of_dump(feed->is.relid))
		return;
	before = bifang_become_owner(feed->is.relid);
	bifang_catalog_check_adopted();
	bifang_options_get(feed->is.relid, &table);
	bifang_table_lock(&table, BIFANG_TABLE_WRITE, &row);
	v->advance = (BifangAdvance){feed->is.relid,
								 row.id,
								 o,
								 BIFANG_BY_FOLLOWER,
								 {.at_most = PG_INT64_MAX,
								  .thorough = v->began >= feed->thorough_at,
								  .retries = v->began >= feed->unasked_at}};
	if (row.id == feed->is.table_id && bifang_lock_feeds(row.id, false))
		(void) bifang_keep_warnings(row.id, advance_feed, v);
	bifang_become_again(before);
}

static void
ingest_or_give_way(void *arg)
{
	Visit *v = arg;

	v->is_done =
		bifang_ingest_or_give_way(ingest_feed, v) && (v->advance.mark.n > 0 || v->advance.is_left);
}

static void
leave_to_job(void *arg)
{
	const Feed *feed = arg;
	const BifangOptions *o = ConditionalLockRelationOid(feed->is.relid, RowExclusiveLock)
								 ? plain_options_of(feed)
								 : NULL;

	bifang_catalog_check_adopted();
	if (o != NULL && bifang_lock_feeds(feed->is.table_id, false))
		bifang_feed_leave_to_job(feed->is.table_id, o->topic);
}

static void
note_mark(Feed *feed, const BifangFeedMark *mark)
{
	const Size bytes = (Size) mark->n * sizeof *mark->offsets;

	if (mark->n != feed->n)
	{
		if (feed->n > 0)
			pfree(feed->offsets);
		feed->offsets = MemoryContextAllocZero(feed->cxt, 2 * bytes);
		feed->ends = memcpy(feed->offsets + mark->n, mark->offsets, bytes);
		feed->n = mark->n;
	}
	feed->needs_report |= memcmp(feed->offsets, mark->offsets, bytes) != 0;
	memcpy(feed->offsets, mark->offsets, bytes);
}

static void
note_visit(Feed *feed, const Visit *v)
{
	const BifangAdvance *a = &v->advance;

	feed->failures = 0;
	feed->rests_until = a->is_left	   ? v->began + UNASKED_US / 2
						: a->has_moved ? v->began + feed->is.pace_s * USECS_PER_SEC
									   : 0;
	if (a->is_left)
		return;
	feed->is_due = !a->mark.all;
	note_mark(feed, &a->mark);
	if (a->taking.retries)
		feed->unasked_at = v->began + UNASKED_US;
	if (a->taking.thorough)
		feed->thorough_at = v->began + THOROUGH_US;
	/* A partition that is no longer held has more. Brokers forget the offsets of a silent group. */
	feed->is_due |= a->was_held && a->has_moved && a->taking.retries;
	feed->needs_report |= a->taking.thorough;
	if (v->began - feed->unlogged_since >= LOG_US || feed->unlogged_rows == 0)
	{
		feed->unlogged_rows = 0;
		feed->unlogged_since = v->began;
	}
	feed->unlogged_rows += a->rows;
}

/* A feed whose visit is slow rests for a time, so that the others keep most of the time. Waiting
 * for a quota does not count, or the feed would leave half of the quota unused. */
static void
visit(BifangFeedFollower *f, Feed *feed)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang visit");
	Visit v = {feed, GetCurrentTimestamp(), scratch.cxt};
	const int64 throttled_us = bifang_kinds_throttled_us();
	const ErrorData *error = f->transaction(ingest_or_give_way, &v, "bifang: follow a feed");
	const TimestampTz now = GetCurrentTimestamp();
	const int64 busy_us = now - v.began - (bifang_kinds_throttled_us() - throttled_us);

	feed->is_due = true;
	if (error == NULL && v.is_done)
		note_visit(feed, &v);
	if (busy_us > SLOW_US)
		feed->rests_until = Max(feed->rests_until, now + busy_us);
	if (error != NULL)
	{
		feed->rests_until =
			now + Max(Min(USECS_PER_SEC << Min(feed->failures, 4), UNASKED_US), busy_us * 4);
		feed->thorough_at = 0;
		if (feed->failures++ > 0)
			(void) f->transaction(leave_to_job, feed, "bifang: note an error");
	}
	bifang_scratch_end(scratch);
}

/* ---- the consumer group ---- */

typedef struct Report
{
	const BifangOptions *o;
	const Feed *feed;
} Report;

static void
send_report(void *arg)
{
	const Report *r = arg;

	bifang_kind_of(r->o)->feed->report(r->o, &(BifangFeedMark){r->feed->n, r->feed->offsets});
}

/* A copy of the database must not move the offsets of the original's group. */
static void
report_to_group(void *arg)
{
	Feed *feed = arg;
	const BifangOptions *o = options_of(feed);
	const ErrorData *error;

	feed->needs_report = o == NULL;
	if (o == NULL || o->consumer_group == NULL || bifang_lease_has_state(NULL, BF_LEASE_COPY) ||
		bifang_lease_has_state(NULL, BF_LEASE_LOST))
		return;
	error = bifang_attempt(send_report, &(Report){o, feed});
	feed->needs_report = error != NULL;
	feed->failed_reports = error != NULL ? feed->failed_reports + 1 : 0;
	/* A broker refuses a group's first requests, until the group has a coordinator. */
	if (feed->failed_reports < REPORTS_BEFORE_WARNING)
		return;
	feed->report_at = GetCurrentTimestamp() + USECS_PER_MINUTE;
	if (ConditionalLockRelationOid(feed->is.relid, RowExclusiveLock) &&
		bifang_table_is_ours(feed->is.relid) && bifang_lock_feeds(feed->is.table_id, false))
		bifang_warning_store(
			feed->is.table_id, error->message,
			"Give the option \"consumer_group\" a group that no consumer uses, and "
			"that the feed's login may read.");
}

/* ---- a round ---- */

static void
visit_due_feeds(BifangFeedFollower *f, TimestampTz began)
{
	const int n = list_length(f->feeds);

	for (int i = 0; i < n && GetCurrentTimestamp() - began < VISITS_US; i++)
	{
		Feed *feed = list_nth(f->feeds, f->next = (f->next + 1) % n);
		const TimestampTz now = GetCurrentTimestamp();

		CHECK_FOR_INTERRUPTS();
		if (now >= feed->rests_until && (feed->is_due || now >= feed->unasked_at))
			visit(f, feed);
		if (feed->needs_report && now >= feed->report_at)
		{
			feed->report_at = now + REPORT_US;
			(void) f->transaction(report_to_group, feed, "bifang: report to a consumer group");
		}
	}
}

BifangFeedFollower *
bifang_feed_follower_new(Oid serverid, ErrorData *(*transaction)(void (*work)(void *arg), void *arg,
																 const char *activity))
{
	BifangFeedFollower *f = MemoryContextAllocZero(TopMemoryContext, sizeof *f);

	f->serverid = serverid;
	f->transaction = transaction;
	bifang_kinds_follow();
	bifang_warnings_thin_out();
	return f;
}

bool
bifang_feed_follower_step(BifangFeedFollower *f)
{
	const TimestampTz began = GetCurrentTimestamp();

	if (began - f->listed_at >= UNASKED_US ||
		f->list_changes != bifang_changed_count(MyDatabaseId, BIFANG_CHANGED_LIST))
	{
		f->listed_at = began;
		(void) f->transaction(list_feeds, f, "bifang: look for feeds");
	}
	if (f->feeds == NIL)
		return false;
	if (f->transaction(ask_for_ends, f, "bifang: ask brokers") != NULL)
		bifang_foreach (Feed, feed, f->feeds)
			feed->is_due = true;
	visit_due_feeds(f, GetCurrentTimestamp());
	(void) WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH,
					 TimestampDifferenceMilliseconds(GetCurrentTimestamp(),
													 TimestampTzPlusMilliseconds(began, ROUND_MS)),
					 PG_WAIT_EXTENSION);
	ResetLatch(MyLatch);
	CHECK_FOR_INTERRUPTS();
	return true;
}
