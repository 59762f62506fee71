/*
 * pg/admin/inspect/show_lag.c: the functions behind the view bifang.lag.
 */
#include "pg/catalog/cache.h"
#include "pg/admin/inspect/internal.h"
#include "pg/catalog/store/access.h"

#include "access/xlog.h"
#include "miscadmin.h"
#include "utils/acl.h"
#include "utils/builtins.h"
#include "utils/inval.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"
#include "utils/timestamp.h"

#include "pg/catalog/catalog.h"
#include "pg/ingest/mirrors.h"
#include "pg/maintain/backlog.h"
#include "pg/maintain/lag.h"
#include "pg/scan/follow/conflicts.h"
#include "pg/server/activity.h"
#include "pg/server/attempt.h"
#include "pg/server/lists.h"
#include "pg/server/version.h"
#include "pg/table/table.h"

PG_FUNCTION_INFO_V1(bifang_table_consumers);
PG_FUNCTION_INFO_V1(bifang_table_danger);
PG_FUNCTION_INFO_V1(bifang_table_lag);

#define BROKER_WAIT_S 2
#define PROBLEM_COLUMN 12
#define WORKER_COLUMN 15

typedef struct Seen
{
	const BifangOptions *options;
	BfBacklog backlog;
	BfLagOver over;
	bool overdue;
	const char *problem;   /* NULL = none; then there is nothing else */
	const char *conflict;  /* with its outside catalog */
	const char *ownership; /* why the table's files are not this server's */
	List *feeds;
	int64 topic_offsets;
	bool near_loss;
	const char *feed_problem;
} Seen;

static void
see(void *arg)
{
	Seen *s = arg;
	const BifangOptions *o = s->options;
	Snapshot snap = GetActiveSnapshot();
	BfPolicyLimits limits;
	BifangLakeTable row;

	bf_backlog_clear(&s->backlog);
	if (o->ns == NULL || o->table == NULL || o->remote_catalog ||
		!bifang_catalog_lookup(o, snap, &row))
		return;
	bifang_limits_of(o, &limits);
	bifang_backlog_of(&row, snap, &s->backlog);
	s->over = bf_lag_over(&s->backlog.uncommitted, &limits.lag, GetCurrentTimestamp());
	s->overdue = o->worker && bifang_table_is_managed(o) &&
				 bf_policy_is_overdue(&s->backlog, &limits, GetCurrentTimestamp());
	s->ownership = bifang_table_ownership_problem(&row);
	if (bifang_options_outside(o))
		s->conflict = bifang_stored_conflict(bifang_lake_table(CurrentMemoryContext,
															   bifang_store_of_row(&row),
															   row.metadata_location),
											 row.id, snap);
}

/* Each cluster gets a short wait. */
static BifangFeedBacklog
see_feed(const BifangOptions *feed)
{
	const TimestampTz began = GetCurrentTimestamp();
	BifangOptions *hurried = memcpy(palloc(sizeof *feed), feed, sizeof *feed);
	BifangFeedBacklog f;

	if (bifang_server_is_unresponsive(feed->serverid))
		return (BifangFeedBacklog){.feed = feed, .problem = "the Kafka brokers do not answer"};
	hurried->broker_timeout = Min(feed->broker_timeout, BROKER_WAIT_S);
	f = bifang_backlog_of_feed(hurried);
	if (f.problem != NULL)
		bifang_note_if_unresponsive(feed->serverid, began, hurried->broker_timeout * 1000);
	return f;
}

static void
see_feeds(Seen *s)
{
	s->feeds = bifang_all_feeds_of(s->options->relid, true);
	bifang_foreach (const BifangOptions, feed, s->feeds)
	{
		BifangFeedBacklog f = see_feed(feed);

		s->topic_offsets += Min(f.lag.offsets, PG_INT64_MAX - s->topic_offsets);
		s->near_loss |= f.lag.near_loss;
		if (f.problem != NULL)
			s->feed_problem = f.problem;
	}
}

static void
show_numbers(BifangShow *r, const Seen *s)
{
	const BfBacklog *b = &s->backlog;

	bifang_show(r, Int64GetDatum(b->open.rows + b->closed.rows));
	bifang_show(r, Int64GetDatum(b->open.bytes + b->closed.bytes));
	bifang_show(r, Int64GetDatum(b->tail.rows));
	bifang_show(r, Int64GetDatum(b->tail.bytes));
	bifang_show(r, Int64GetDatum(b->open_ledgers));
	bifang_show(r, Int64GetDatum(b->closed_ledgers));
	bifang_show(r, Int64GetDatum(b->closed.bytes));
	bifang_show(r, Int64GetDatum(b->uncommitted.rows));
	bifang_show(r, Int64GetDatum(b->uncommitted.bytes));
	bifang_show_or_null(r, TimestampTzGetDatum(b->uncommitted.since), b->uncommitted.rows == 0);
	bifang_show_count(r, s->feeds == NIL || s->feed_problem != NULL ? -1 : s->topic_offsets);
	if (s->near_loss)
		bifang_show(r, CStringGetTextDatum("retention"));
	else if (s->over == BF_LAG_WITHIN)
		bifang_show_null(r);
	else
		bifang_show(r, CStringGetTextDatum(bf_lag_limit_name(s->over)));
}

static void
show_unpublished(BifangShow *r, const BfBacklog *b)
{
	BfBacklogPart all = b->unpublished;

	if (b->deleted.rows > 0)
		bf_backlog_add(&all, b->deleted.rows, 0, b->deleted.since);
	bifang_show(r, Int64GetDatum(all.rows));
	bifang_show_or_null(r, TimestampTzGetDatum(all.since), all.rows == 0);
}

static const char *
worker_of(const BifangOptions *o)
{
	if (!o->worker)
		return "off";
	if (RecoveryInProgress())
		return "standby";
	return bifang_maintenance_runs() ? "running" : "not running";
}

static void
show_outage(BifangShow *r, const BifangOptions *o)
{
	const BfActivity *a = bf_activity_find(bifang_activities(), MyDatabaseId, o->serverid);
	const int64 since = a == NULL || !o->worker ? 0 : a->figures[BF_FIGURE_OUTAGE_SINCE];

	bifang_show_or_null(r, TimestampTzGetDatum(since), since == 0);
}

/* An error can show values of columns and tables that a reader may not see. */
static const char *
text_for_owner(Oid relid, const char *text)
{
	return !bifang_inspects_for_monitor() && bifang_owns_relation(relid, GetUserId())
			   ? text
			   : BIFANG_HIDDEN;
}

static void
show_lag(BifangShow *r, const BifangOptions *o)
{
	Seen s = {.options = o};
	bool seen;

	/* A table that can't be looked at is a row that says why, not the end of the view. */
	s.problem = bifang_attempt_with_short_timeout(o->serverid, see, &s);
	seen = s.problem == NULL;
	if (seen)
	{
		see_feeds(&s);
		show_numbers(r, &s);
		s.problem = s.conflict != NULL ? psprintf("it conflicts with its catalog: %s", s.conflict)
									   : s.feed_problem;
		if (s.ownership != NULL)
			s.problem = s.ownership;
	}
	while (r->n < PROBLEM_COLUMN)
		bifang_show_null(r);
	if (s.problem == NULL)
		bifang_show_null(r);
	else
		bifang_show(r, CStringGetTextDatum(text_for_owner(o->relid, s.problem)));
	if (seen)
		show_unpublished(r, &s.backlog);
	while (r->n < WORKER_COLUMN)
		bifang_show_null(r);
	bifang_show(r, CStringGetTextDatum(worker_of(o)));
	bifang_show(r, BoolGetDatum(s.overdue));
	show_outage(r, o);
	/* bifang.table_lag() and bifang.lag_of() have only the first columns of bifang.lag_row(). */
	r->n = Min(r->n, r->rsinfo->setDesc->natts);
	bifang_show_end_row(r);
}

typedef struct Inspection
{
	FunctionCallInfo fcinfo;
	void (*show)(BifangShow *r, const BifangOptions *o);
} Inspection;

static void
inspect(void *arg)
{
	const Inspection *i = arg;

	(void) bifang_inspect_each(i->fcinfo, i->show);
}

/* Monitoring takes no locks, so a table can be dropped meanwhile. It then has no rows. */
static Datum
inspect_unless_dropped(FunctionCallInfo fcinfo, void (*show)(BifangShow *r, const BifangOptions *o))
{
	ErrorData *error = bifang_attempt(inspect, &(Inspection){fcinfo, show});

	AcceptInvalidationMessages();
	if (!SearchSysCacheExists1(RELOID, PG_GETARG_DATUM(0)))
		(void) bifang_show_begin(fcinfo);
	else if (error != NULL)
		ReThrowError(error);
	return (Datum) 0;
}

Datum
bifang_table_lag(PG_FUNCTION_ARGS)
{
	return inspect_unless_dropped(fcinfo, show_lag);
}

Datum
bifang_table_consumers(PG_FUNCTION_ARGS)
{
	return inspect_unless_dropped(fcinfo, bifang_show_consumers);
}

static void
see_difference(void *arg)
{
	Seen *s = arg;
	BifangLakeTable row;

	if (!bifang_catalog_lookup(s->options, GetActiveSnapshot(), &row))
		return;
	bifang_foreach (const BifangFeedState, state, bifang_feed_states(row.id, GetActiveSnapshot()))
	{
		const int64 n_skipped = bifang_feed_mark_parse(state->offsets, state->topic).past.n_skipped;

		if (state->difference != NULL && s->options->verify_interval != 0)
			s->problem = text_for_owner(s->options->relid, state->difference);
		else if (n_skipped >= BIFANG_SKIPPED_ALERT)
			s->problem =
				text_for_owner(s->options->relid, psprintf("topic \"%s\" has had " INT64_FORMAT
														   " bad records since its last row",
														   state->topic, n_skipped));
	}
	if (s->problem != NULL && bifang_all_feeds_of(s->options->relid, false) == NIL)
		s->problem = NULL;
}

static void
show_alert(BifangShow *r, const char *message, const char *hint, const char *alert)
{
	bifang_show(r, CStringGetTextDatum(message));
	bifang_show(r, CStringGetTextDatum(hint));
	bifang_show(r, CStringGetTextDatum(alert));
	bifang_show_end_row(r);
}

/* An error is left out, because show_lag reports it. */
static void
show_danger(BifangShow *r, const BifangOptions *o)
{
	Seen s = {.options = o};
	const BifangMirrorAlert *mirror = bifang_mirror_alert(o->relid);

	if (mirror != NULL)
		show_alert(r, text_for_owner(o->relid, mirror->message), mirror->hint, mirror->name);
	if (mirror != NULL || o->ns == NULL || o->table == NULL || !bifang_options_own(o))
		return;
	if (bifang_attempt(see_difference, &s) == NULL && s.problem != NULL)
		show_alert(r, s.problem,
				   "Ingest the records again with bifang.seek_feed(), or accept the rows with "
				   "bifang.acknowledge().",
				   "differs");
}

Datum
bifang_table_danger(PG_FUNCTION_ARGS)
{
	return inspect_unless_dropped(fcinfo, show_danger);
}
