/*
 * pg/scan/source/kafka/kafka.c: a topic of a cluster as a kind; see kafka.h.
 */
#include "pg/scan/source/kafka/kafka.h"

#include "utils/memutils.h"

#include "read/readers/broker/kafka_fetched.h"
#include "pg/scan/read/import.h"
#include "pg/scan/source/topics.h"
#include "pg/scan/read/unit.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "scan/kafka_pins.h"

static void
open_kafka(BifangWorklist *w, const BifangOptions *o)
{
	const char *topic = bifang_to_utf8(o->topic);
	BifangTopicView view = {0};

	bifang_topic_describe(w, o);
	if (!bifang_intake_view(o->relid, &view))
		view = o->feeds_parent ? bifang_feed_waiting(o, w)
							   : (BifangTopicView){bifang_moment_of(o, w->snap)};
	((BifangRecords *) w->own)->fetched = view.window;
	BIFANG_CALL(bf_kafka_pins_fill,
				bifang_arena(CurrentMemoryContext, "partitions", BIFANG_ARENA_MAX_METADATA), topic,
				&view.m, view.witnesses, w->pins);
}

/* ---- units ---- */

static void
plan_partitions(BifangWorklist *w, uint32 prune)
{
	w->list.piece_rows = bf_kafka_piece_rows(w->pins);
	bifang_topic_plan(w, prune);
}

/* Whether it is still the same topic has to be asked behind the last unit that a process reads. One
 * that reads alone goes through the list from either end. */
static bool
may_be_last(const BifangScan *s, const BfScanUnit *u)
{
	const BfScanList *l = &s->work->list;

	Assert(u >= l->units && u < l->units + l->n_units);
	return s->turn.shared != NULL || u == l->units || u == l->units + l->n_units - 1;
}

static BfReader *
open_log(BifangScan *s, BfArena *a, const BfProjection *fields, const void *part)
{
	BfKafkaSettings settings = bifang_kafka_settings(&s->options, false);
	BfKafkaFetchedHow how = {.name = s->open.unit->path,
							 .time_or_null = s->options.out_of_range == BF_RANGE_NULL,
							 .n_fetched = &s->open.count->log.entries_decoded};
	BfKafkaClient *c = bifang_kafka_client(s->open.cxt, &settings);

	Assert(!s->open.for_thread);
	bf_kafka_use_window(c, ((const BifangRecords *) s->work->own)->fetched);
	return BIFANG_RESULT(BfReader *, bf_exec_kafka_fetched, a, c, part, fields, &how);
}

static void
open_unit(BifangScan *s, BfArena *a, BfScanUnit *u)
{
	BfKafkaPart part = {
		.topic = bifang_to_utf8(s->options.topic),
		.partition = u->source->partition,
		.offsets = u->ranges,
		.witness = bf_kafka_pinned_witness(s->work->pins, u->source->partition, may_be_last(s, u))};
	int64 time_last_ms;

	bifang_records_times(s, u, &part.time_first_ms, &time_last_ms);
	bifang_scan_keep(s, u, &part.time_first_ms, sizeof part.time_first_ms);
	bifang_records_read(s, a, open_log, &part);
}

/* ---- IMPORT ---- */

static void
import_topics(BifangImport *im)
{
	BfKafkaSettings settings = bifang_kafka_settings(&im->options, false);
	MemoryContext cxt = bifang_asking_context();
	const char **names;
	int32 n;

	if (im->options.location != NULL)
		ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_OPTION_NAME),
						errmsg("topics of brokers have no option \"location\"")));
	BIFANG_CALL_OF(bifang_to_utf8(im->stmt->server_name), bf_kafka_topics,
				   bifang_kafka_client(cxt, &settings),
				   bifang_arena(cxt, "topics", BIFANG_ARENA_MAX_METADATA), &names, &n);
	qsort(names, (size_t) n, sizeof *names, pg_qsort_strcmp);
	for (int32 i = 0; i < n; i++)
		/* Those with two underscores are the brokers' own. */
		if (strncmp(names[i], "__", 2) != 0 || im->stmt->list_type == FDW_IMPORT_SCHEMA_LIMIT_TO)
			bifang_topic_import(im, names[i]);
	MemoryContextDelete(cxt);
}

static const BifangFeedCalls feed_calls = {.partitions = bifang_feed_partitions,
										   .lag = bifang_feed_lag,
										   .take = bifang_intake_take,
										   .mark_after = bifang_intake_mark_after,
										   .record = bifang_intake_record,
										   .seek = bifang_feed_seek,
										   .reach_back = bifang_feed_reach_back,
										   .read_rest = bifang_feed_read_rest,
										   .follow = bifang_kafka_follow,
										   .throttled_us = bifang_kafka_throttled_us,
										   .poll = bifang_feeds_poll,
										   .report = bifang_feed_report};

static int32
count_topics(const BifangOptions *o)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "topics", BIFANG_ARENA_MAX_METADATA);
	BfKafkaSettings settings = bifang_kafka_settings(o, false);
	const char **names;

	settings.impatient = true;
	return BIFANG_RESULT(int32_t, bf_kafka_topics,
						 bifang_kafka_client(CurTransactionContext, &settings), a, &names);
}

const BifangKind bifang_kind_kafka = {
	.format = {.name = "kafka",
			   .is = "a topic of a Kafka cluster",
			   .log = true,
			   .transactions = true,
			   .cluster = true,
			   .count_topics = count_topics,
			   .log_columns = &bifang_topic_columns,
			   .values = true,
			   .sink = bifang_kafka_sink},
	.tiers = bf_scan_kafka_tiers,
	.check_columns = bifang_values_check_columns,
	.outbox = bifang_outbox_step,
	.open = open_kafka,
	.join = bifang_topic_describe,
	.plan = plan_partitions,
	.field_stats = bf_scan_partition_stats,
	.column = bifang_records_column,
	.open_unit = open_unit,
	.searches = bf_scan_topic_searches,
	.feed = &feed_calls,
	.import = import_topics,
};
