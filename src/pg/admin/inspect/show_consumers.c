/*
 * pg/admin/inspect/show_consumers.c: how far a table's consumers are behind, for the views
 * bifang.consumers and bifang.lag.
 *
 * A consumer's age is that of the snapshot after its position, which it keeps from expiring. It has
 * an alert from half of the age at which snapshots expire.
 */
#include "pg/admin/inspect/internal.h"

#include "miscadmin.h"
#include "utils/builtins.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "iceberg/commit/commit.h"
#include "lake/maintain/times.h"
#include "pg/catalog/catalog.h"
#include "pg/catalog/consumers.h"
#include "pg/catalog/tables/creators.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "scan/change_feed.h"

typedef struct Standing
{
	const BifangOptions *options;
	const BifangConsumer *consumer;
	int64 age_ms;		 /* -1: not known */
	const char *problem; /* NULL: none */
	const char *alert;
} Standing;

/* Within a gap of thinned snapshots, only the consumer's own time tells where it is. */
static int64
age_ms_of(const BifangConsumer *c, const BfChangeFeed *feed)
{
	const BfPosition *since = feed->since;
	const BfIceSince main = bf_ice_since_thinned(feed->table->metadata, BF_ICE_BRANCH_MAIN,
												 since->main_id, since->main_sequence);
	const BfIceSnapshot *next[] = {main.oldest, feed->branch.oldest};
	const int64 now_ms = (GetCurrentTimestamp() + BF_SERVER_EPOCH_US) / 1000;
	const int64 advanced_ms = (c->advanced_at + BF_SERVER_EPOCH_US) / 1000;
	int64 first_ms = now_ms;

	for (size_t i = 0; i < lengthof(next); i++)
		if (next[i] != NULL)
			first_ms = Min(first_ms, Max(bf_ice_gap(next[i]).first_ms, advanced_ms));
	return now_ms - first_ms;
}

static void
examine(void *arg)
{
	Standing *s = arg;
	BfArena *a = bifang_arena(CurrentMemoryContext, "changes", BIFANG_ARENA_MAX_METADATA);
	BfChangeFeed feed;
	BfIceExpiry rule;
	BifangPoint point;
	const char *why;

	bifang_point_open(CurrentMemoryContext, s->options, GetActiveSnapshot(), &point);
	why = bifang_consumer_why_lost(s->consumer, &point, GetActiveSnapshot(), a, &feed);
	s->age_ms = why == NULL ? age_ms_of(s->consumer, &feed) : -1;
	bifang_arena_free(a);
	(void) bf_ice_expiry(point.table->metadata, &rule);
	if (why != NULL)
	{
		s->alert = "lost";
		s->problem =
			psprintf("consumer \"%s\" has lost its position. %s " BIFANG_LOST_CONSUMER_HINT,
					 s->consumer->name, why);
	}
	else if (s->age_ms > rule.max_snapshot_age_ms / 2)
	{
		s->alert = "behind";
		s->problem = psprintf("consumer \"%s\" is behind, and keeps the table's snapshots from "
							  "expiring. Call bifang.consume(), or drop the consumer.",
							  s->consumer->name);
	}
}

static void
show_text(BifangShow *r, const char *text)
{
	bifang_show_or_null(r, text == NULL ? (Datum) 0 : CStringGetTextDatum(text), text == NULL);
}

/* An error leaves the age unknown. The table's own row in bifang.lag reports it. */
static void
show_consumer(BifangShow *r, const BifangOptions *o, const BifangConsumer *c)
{
	Standing s = {.options = o, .consumer = c, .age_ms = -1};
	Interval age = {0};

	if (c->position != NULL)
		(void) bifang_attempt_with_short_timeout(o->serverid, examine, &s);
	age.time = s.age_ms * 1000;
	show_text(r, c->name);
	show_text(r, GetUserNameFromId(bifang_creator_role(c->owner), true));
	bifang_show(r, BoolGetDatum(c->retention_deletes));
	bifang_show_or_null(r, TimestampTzGetDatum(c->advanced_at), c->advanced_at == 0);
	bifang_show_or_null(r, IntervalPGetDatum(&age), s.age_ms < 0);
	show_text(r, s.problem);
	show_text(r, s.alert);
	bifang_show_end_row(r);
}

void
bifang_show_consumers(BifangShow *r, const BifangOptions *o)
{
	BifangLakeTable row;

	if (!bifang_options_own(o) || !bifang_catalog_lookup(o, GetActiveSnapshot(), &row))
		return;
	o = bifang_options_at_present(o);
	bifang_foreach (const BifangConsumer, c, bifang_consumers(row.id, GetActiveSnapshot()))
		show_consumer(r, o, c);
}
