/*
 * pg/scan/source/kafka/waiting.c: the records of a feed that a query reads: those behind the mark.
 *
 * A query asks the brokers for the ends of all partitions, and fetches the few records that wait
 * into a window (net/kafka_window.h). Its scans share both. The planner needs only a number, and
 * takes the one that this backend has seen last if that is recent.
 */
#include "pg/scan/source/kafka/kafka.h"

#include "access/xact.h"
#include "miscadmin.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "pg/catalog/waiting_records.h"
#include "pg/scan/source/records.h"
#include "pg/server/cache.h"
#include "pg/server/dump_script.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/pins.h"

#define RECENT_MS 10000
/* A statement's notes: the servers that have not answered it, and the feeds that it goes without.
 */
#define SILENT "silent brokers"
#define LEFT_OUT "feed left out"

static const BifangTopicView nothing = {.m.witness.partition = -1};

/* ---- outages ---- */

static void
go_without(const BifangOptions *o, const BfError *err)
{
	if (o->brokers_down == BF_DOWN_ERROR)
		ereport(
			ERROR,
			(errcode(ERRCODE_CONNECTION_FAILURE),
			 errmsg("\"%s\": %s", o->topic, bifang_shown(err->text)),
			 errhint("Use FROM ONLY to read the ingested rows, or set option \"brokers_down\" of "
					 "\"%s\" to 'warn'.",
					 get_rel_name(o->relid))));
	if (!bifang_statement_has_note((BifangNote){LEFT_OUT, o->relid}))
		ereport(WARNING,
				(errcode(ERRCODE_CONNECTION_FAILURE),
				 errmsg("the result lacks the records of topic \"%s\" that are not ingested yet",
						o->topic),
				 errdetail("The brokers cannot be reached: %s.", bifang_shown(err->text))));
	bifang_statement_note((BifangNote){LEFT_OUT, o->relid});
	bifang_statement_note((BifangNote){SILENT, o->serverid});
}

/* False: the brokers are down, and the table's option lets the query go on. */
static bool
succeeded(const BifangOptions *o, BfStatus status, BfError *err)
{
	if (status == BF_OK)
		return true;
	(void) bf_error_object(err, bifang_to_utf8(o->topic));
	if (!bifang_is_outage(err))
		bifang_report(err);
	go_without(o, err);
	return false;
}

static bool
reach_topic(const BifangOptions *o, Snapshot snap, BfKafkaMoment *m)
{
	const bool is_silent = o->brokers_down == BF_DOWN_WARN &&
						   bifang_statement_has_note((BifangNote){SILENT, o->serverid});
	BfError err = {0};

	return succeeded(o,
					 is_silent ? bf_net_unreachable(&err, "they have not answered this statement")
							   : bifang_ends_try(o, snap, m, &err),
					 &err);
}

/* ---- estimates ---- */

typedef struct Seen
{
	TimestampTz at;
	char moment[FLEXIBLE_ARRAY_MEMBER];
} Seen;

static BifangCache last_seen = {BIFANG_WATCH_SERVERS | BIFANG_WATCH_FOREIGN_TABLES, 256};

static void
remember(const BifangOptions *o, const BfKafkaMoment *m)
{
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang waiting records", ALLOCSET_SMALL_SIZES);
	Seen *seen = MemoryContextAllocZero(cxt, offsetof(Seen, moment) + bf_moment_bytes(m));

	seen->at = GetCurrentTimestamp();
	(void) bf_moment_pack(m, seen->moment);
	(void) bifang_cache_put(&last_seen, psprintf("%u", o->relid),
							bifang_cache_version(last_seen.watched), seen, cxt);
}

static BifangTopicView
estimate(const BifangOptions *o, Snapshot snap, const BifangFeedMark *mark)
{
	const BifangCacheEntry *known = bifang_cache_find(&last_seen, psprintf("%u", o->relid));
	Seen *seen = known != NULL ? known->value : NULL;
	BfKafkaMoment m = {0};

	if (seen != NULL && !TimestampDifferenceExceeds(seen->at, GetCurrentTimestamp(), RECENT_MS))
	{
		m = bf_moment_unpack(seen->moment);
		return (BifangTopicView){
			bf_moment_unpack(bifang_copy_bytes(seen->moment, bf_moment_bytes(&m)))};
	}
	if (!reach_topic(o, snap, &m))
		return nothing;
	for (int32 p = 0; p < Min(m.n_partitions, mark->n); p++)
		m.starts[p] = Min(mark->offsets[p], m.ends[p]);
	remember(o, &m);
	return (BifangTopicView){m};
}

/* ---- records ---- */

/* Others may have ingested what an old snapshot can no longer find. */
static void
check_not_overtaken(const BifangOptions *o, const BifangFeedMark *mark)
{
	Snapshot snap;
	BifangFeedMark now;

	if (IsInParallelMode())
		return;
	snap = RegisterSnapshot(GetLatestSnapshot());
	(void) bifang_feed_mark(o, snap, &now);
	UnregisterSnapshot(snap);
	if (now.n > 0 && strcmp(bifang_feed_mark_text(&now), bifang_feed_mark_text(mark)) != 0)
		ereport(
			ERROR,
			(errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
			 errmsg("topic \"%s\" no longer has the records that were ingested after this snapshot",
					o->topic),
			 errhint("Run the transaction again.")));
}

/* The view lives in `keep`. */
static BifangTopicView
fetch_waiting(const BifangOptions *o, Snapshot snap, const BifangFeedMark *mark, MemoryContext keep)
{
	BifangTopicView view = nothing;
	BfError err = {0};
	const char *loss;
	BifangAsking *a;
	BfStatus status;

	if (!reach_topic(o, snap, &view.m))
		return nothing;
	a = bifang_asking_begin(o, view.m, keep);
	status = bifang_asking_continue(a, mark, (BfIngestAsk){.reads = true}, &loss, &err);
	bifang_asking_pause(a);
	if (!succeeded(o, status, &err))
		return nothing;
	if (loss != NULL)
	{
		check_not_overtaken(o, mark);
		bifang_refuse_loss(loss);
	}
	remember(o, &a->topic.m);
	view.m = bf_moment_unpack(
		bf_moment_pack(&a->topic.m, MemoryContextAllocZero(keep, bf_moment_bytes(&a->topic.m))));
	view.window = a->topic.window;
	view.witnesses = MemoryContextAlloc(keep, (Size) view.m.n_partitions * sizeof *view.witnesses);
	for (int32 p = 0; p < view.m.n_partitions; p++)
		view.witnesses[p] = bf_ingest_probe_record(mark, p);
	return view;
}

/* Records are shared only among the scans of one role, whose mapping has fetched them. */
BifangTopicView
bifang_feed_waiting(const BifangOptions *o, const BifangWorklist *w)
{
	const char *key = psprintf("waiting in %u for %u %d %s %s", o->relid, o->userid, o->isolation,
							   o->topic, o->brokers != NULL ? o->brokers : "");
	BifangTopicView view;
	BifangFeedMark mark;
	const char *pin;
	Size bytes;

	/* A dump has the offsets, so its rows must end there. */
	if (!bifang_feed_mark(o, w->snap, &mark) || bifang_is_dumping() ||
		bifang_waiting_records_are_excluded(o->relid, w->snap))
		return nothing;
	bifang_feed_check_mark(o, &mark);
	if (mark.past.has_schema_ids && w->own != NULL)
		bifang_records_continue(w, mark.past.schema_ids);
	pin = bifang_pin_get(w->snap, key, &bytes);
	if (pin != NULL)
		return *(BifangTopicView *) memcpy(&view, pin, sizeof view);
	if (w->estimates)
		return estimate(o, w->snap, &mark);
	view = fetch_waiting(o, w->snap, &mark, bifang_pins_context(w->snap, w->cxt));
	if (bf_moment_offsets(&view.m) > 0)
		bifang_waiting_records_note(o->relid, w->snap);
	if (view.m.n_partitions > 0)
		bifang_pin_put(w->snap, key, (const char *) &view, sizeof view);
	return view;
}
