/*
 * pg/ingest/job/outages.c: finds the sources of a table that do not answer.
 */
#include "pg/ingest/job/ingest.h"

#include "pg/catalog/feeds.h"
#include "pg/ingest/capture/registry.h"
#include "pg/ingest/mirrors.h"
#include "pg/maintain/backlog.h"
#include "pg/server/attempt.h"
#include "pg/server/lists.h"
#include "pg/server/roles.h"

#define PATIENCE_S 3

static void
ping_source(void *arg)
{
	const BifangMirrorSet *set = arg;
	const BifangIdentitySwitch before = bifang_become_role(set->owner);

	bifang_remote_upstream_ping(set->asked.source_server, PATIENCE_S);
	bifang_become_again(before);
}

static bool
source_is_down(Oid relid)
{
	const Oid schema = bifang_schema_of_mirror(relid);
	BifangMirrorSet *set = OidIsValid(schema) ? bifang_set_of_schema(schema) : NULL;

	return set != NULL && !bifang_set_is_local(set) && bifang_attempt(ping_source, set) != NULL;
}

static bool
brokers_are_down(const BifangOptions *feed)
{
	BifangOptions hurried = *feed;
	BifangFeedBacklog answer;

	hurried.broker_timeout = Min(feed->broker_timeout, PATIENCE_S);
	answer = bifang_backlog_of_feed(&hurried);
	return answer.problem != NULL && answer.lag.loss == NULL;
}

List *
bifang_ingest_outages(Oid relid, const List *known)
{
	const BifangIdentitySwitch before = bifang_become_owner(relid);
	List *down = NIL;

	if (!list_member_oid(known, relid) && source_is_down(relid))
		down = lappend_oid(down, relid);
	bifang_foreach (const BifangOptions, feed, bifang_feeds_of(relid, true))
		if (feed->brokers_down == BF_DOWN_WARN && !feed->feed_paused &&
			!list_member_oid(known, feed->relid) && brokers_are_down(feed))
			down = lappend_oid(down, feed->relid);
	bifang_become_again(before);
	return down;
}
