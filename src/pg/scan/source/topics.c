/*
 * pg/scan/source/topics.c: see topics.h.
 */
#include "pg/scan/source/topics.h"

#include "read/readers/broker/kafka_columns.h"
#include "pg/scan/source/declare.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"

const BifangLogColumns bifang_topic_columns = {"a Kafka log", &bf_kafka_schema, BF_KAFKA_VALUE,
											   BF_KAFKA_TIMESTAMP};

void
bifang_topic_describe(BifangWorklist *w, const BifangOptions *o)
{
	bifang_records_describe(w, o, &bifang_topic_columns);
}

void
bifang_topic_plan(BifangWorklist *w, uint32 prune)
{
	(void) prune;
	BIFANG_CALL(bf_scan_plan_partitions, &w->list, w->pins);
}

void
bifang_topic_import(BifangImport *im, const char *topic)
{
	/* Few care for epochs. */
	const BfSchema usual = {.n_fields = BF_KAFKA_LEADER_EPOCH, .fields = bf_kafka_schema.fields};

	Assert(im->options.format->log);
	if (!bifang_records_import_begin(im, bifang_import_name(topic), topic, &usual) ||
		(im->options.location != NULL && !bifang_import_location(im, im->options.location)))
		return;
	bifang_import_option(im, "topic", bifang_shown(topic));
	if (im->options.isolation != BF_READ_COMMITTED)
		bifang_import_option(im, "isolation", "read_uncommitted");
	bifang_import_end(im);
}
