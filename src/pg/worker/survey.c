/*
 * pg/worker/survey.c: what a table has, as its owner sees it.
 *
 * While the table's metadata and definition stay the same, a look reads catalog rows alone
 * (BfLakeDigest). So rows that trickle into a thousand tables cost no request and no parsing.
 */
#include "pg/dml/constraints/unchecked.h"
#include "pg/ingest/feed/feed.h"
#include "pg/ingest/mirrors.h"
#include "pg/maintain/backlog.h"
#include "pg/maintain/lake.h"
#include "pg/outside/outside.h"
#include "pg/worker/internal.h"

#include "foreign/foreign.h"
#include "storage/lmgr.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "pg/catalog/cache.h"
#include "pg/catalog/catalog.h"
#include "pg/catalog/store/access.h"
#include "pg/catalog/tables/sizes.h"
#include "pg/catalog/work/intents.h"
#include "pg/maintain/lag.h"
#include "pg/server/attempt.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"
#include "pg/table/owner/owner.h"
#include "pg/table/table.h"

#define WHOLE_LOOK_US USECS_PER_DAY

bool
bifang_is_maintained(const BifangOptions *o, BifangLakeTable *row)
{
	return o->worker && bifang_table_is_managed(o) && o->ns != NULL && o->table != NULL &&
		   bifang_catalog_lookup(o, GetActiveSnapshot(), row);
}

/* ---- outside catalogs ---- */

typedef struct Follow
{
	const BfJobSubject *subject;
	bool has_news;
} Follow;

static void
follow(void *arg)
{
	Follow *f = arg;
	const BfJobSubject *b = f->subject;
	BifangIdentitySwitch before;
	BifangOptions o;

	if (!ConditionalLockRelationOid(b->relid, BIFANG_WORK_LOCK) || get_rel_name(b->relid) == NULL ||
		!bifang_try_lock_table(b->table_id, BIFANG_TABLE_MAINTAIN))
		return;
	before = bifang_become_owner(b->relid);
	bifang_options_get(b->relid, &o);
	f->has_news = bifang_outside_follow(&o);
	if (f->has_news)
		bifang_try_to_check(b->relid);
	bifang_become_again(before);
}

char *
bifang_follow_now(const BfJobSubject *b, BfSurvey *seen)
{
	const int64 now = GetCurrentTimestamp();
	Follow f = {b, false};
	char *error;

	if (!b->outside)
		return NULL;
	error = bifang_in_transaction(follow, &f, "bifang: ask a catalog");
	bf_survey_followed(seen, f.has_news, now);
	return error;
}

char *
bifang_follow_if_due(const BfJobSubject *b, BfSurvey *seen)
{
	const int64 now = GetCurrentTimestamp();

	return seen->followed_at <= now && now < bf_survey_next_follow(seen)
			   ? NULL
			   : bifang_follow_now(b, seen);
}

/* ---- a look ---- */

/* Once, when it begins. */
static void
warn_of_lag(const BfJobSubject *b, BfSurvey *seen, int64 now)
{
	BfLagOver over = bf_lag_over(&seen->backlog.uncommitted, &seen->limits.lag, now);

	if (over != BF_LAG_WITHIN && !seen->lags)
		ereport(WARNING, (errmsg("the lake is behind table %s: %s", b->name,
								 bifang_lag_text(&seen->backlog.uncommitted, over))));
	seen->lags = over != BF_LAG_WITHIN;
}

/* The job ingests only the feeds that have no follower, or that theirs has left to it. */
static void
count_feeds(const BifangOptions *o, const BifangLakeTable *row, BfSurvey *seen)
{
	const List *feeds = bifang_all_feeds_of(o->relid, false);

	if (feeds == NIL)
		return;
	seen->source.oid = ((BifangOptions *) linitial(feeds))->serverid;
	strlcpy(seen->source.name, GetForeignServer(seen->source.oid)->servername, BF_NAME_BYTES);
	seen->backlog.feeds = seen->backlog.feeds_behind = 0;
	seen->backlog.verify_at = bifang_feeds_check_due(o, row->id);
	bifang_foreach (const BifangOptions, feed, feeds)
	{
		const bool is_behind = bifang_feed_is_behind(feed, row, GetActiveSnapshot());

		if (feed->feed_paused || (!is_behind && bifang_has_feed_follower(feed->serverid)))
			continue;
		seen->backlog.feeds++;
		seen->backlog.feeds_behind += is_behind;
	}
}

/* A single mirror ingests after every pause, unless its table has an interval of its own. */
static void
add_mirror(const BifangOptions *o, BfSurvey *seen)
{
	const BifangMirrorProgress mirror = bifang_mirror_progress(o->relid);

	if (!mirror.is_single)
		return;
	seen->backlog.feeds++;
	seen->backlog.feeds_behind += !mirror.caught_up;
	if (o->ingest_age == 0)
		seen->limits.ingest_age = Min(seen->limits.ingest_age, seen->limits.pause);
}

/* A transaction that has the lock is about to commit to the table, and so to record its size. */
static void
record_missing_size(const BifangLakeTable *row)
{
	const BfIceTable *t;

	if (!bifang_size_is_missing(row->id))
		return;
	t = bifang_lake_table(CurrentMemoryContext, bifang_store_of_row(row), row->metadata_location);
	if (bifang_try_lock_table(row->id, BIFANG_TABLE_MAINTAIN) && bifang_catalog_lock_pointer(row))
		bifang_size_record(row->id, t);
}

static void
claim(void *relid)
{
	(void) bifang_table_begin_work(*(const Oid *) relid, "maintenance");
}

/* A table that was empty in the database's template needs only the template's metadata file. It
 * gets its own before the template can delete that. A failure is left to the first flush. */
static void
leave_template(const BifangOptions *o, const BifangLakeTable *row)
{
	const BfIceTable *t =
		bifang_lake_table(CurrentMemoryContext, bifang_store_of_row(row), row->metadata_location);
	const char *origin = bf_ice_property(t->metadata, BIFANG_ORIGIN_PROPERTY);

	if (t->metadata->snapshots.n == 0 && t->location.original == NULL && origin != NULL &&
		!bifang_options_outside(o) && bifang_owner_lives(origin) &&
		ConditionalLockRelationOid(o->relid, BIFANG_WORK_LOCK) &&
		bifang_try_lock_table(row->id, BIFANG_TABLE_MAINTAIN))
		(void) bifang_attempt(claim, &(Oid){o->relid});
}

static void
look_at_all(const BifangOptions *o, const BifangLakeTable *row, BfSurvey *seen, int64 now)
{
	bifang_limits_of(o, &seen->limits);
	bifang_backlog_digest(row, GetActiveSnapshot(), &seen->backlog, &seen->digest);
	bifang_backlog_add_upkeep(o, row, &seen->backlog);
	seen->source.oid = InvalidOid;
	add_mirror(o, seen);
	seen->backlog.verify_at = bifang_mirror_check_due(o, row);
	record_missing_size(row);
	leave_template(o, row);
	seen->whole_at = Min(seen->backlog.look_at, now + WHOLE_LOOK_US);
}

/* A prepared transaction does not tell when it commits, so a table is looked at again while
 * somebody has it. That is asked before the snapshot is taken. */
bool
bifang_look(const BfJobSubject *b, BfJobOutcome *outcome)
{
	const int64 now = GetCurrentTimestamp();
	const bool is_in_use = bifang_table_is_in_use(b->table_id);
	BfSurvey seen = outcome->seen;
	BifangIdentitySwitch before;
	BifangLakeTable row;
	BifangOptions o;

	if (!ConditionalLockRelationOid(b->relid, AccessShareLock))
		return false;
	outcome->gone = get_rel_name(b->relid) == NULL || !bifang_table_is_ours(b->relid);
	if (outcome->gone)
		return false;
	PushActiveSnapshot(GetTransactionSnapshot());
	before = bifang_become_owner(b->relid);
	bifang_options_get(b->relid, &o);
	outcome->gone = !bifang_is_maintained(&o, &row) || row.id != b->table_id;
	if (!outcome->gone)
	{
		if (now >= seen.whole_at ||
			!bifang_backlog_renew(&row, GetActiveSnapshot(), &seen.digest, &seen.backlog))
			look_at_all(&o, &row, &seen, now);
		else
			seen.backlog.verify_at = Min(seen.backlog.verify_at, bifang_mirror_check_due(&o, NULL));
		count_feeds(&o, &row, &seen);
		seen.backlog.deliver_at = b->outside && bifang_intents_exist(row.id) ? now : BF_TIME_NEVER;
		warn_of_lag(b, &seen, now);
		seen.backlog.look_at = is_in_use ? now : bf_survey_next_look(&seen, b->outside, now);
		outcome->seen = seen;
	}
	bifang_become_again(before);
	PopActiveSnapshot();
	return !outcome->gone;
}
