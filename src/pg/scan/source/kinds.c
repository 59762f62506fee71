/*
 * pg/scan/source/kinds.c: the table of kinds; see kind.h.
 */
#include "pg/scan/read/kind.h"

#include "pg/scan/source/database/database.h"
#include "pg/scan/source/files/files.h"
#include "pg/scan/source/kafka/kafka.h"
#include "pg/scan/source/kafka_dir/kafka_dir.h"
#include "pg/scan/source/lake/lake.h"
#include "pg/scan/source/offload_files/offload_files.h"
#include "pg/scan/source/pulsar/pulsar.h"
#include "pg/scan/source/readers.h"
#include "pg/scan/source/rocketmq/rocketmq.h"

#define KINDS_MAX 32

/* People are told of lake tables, of plain files, and then of these in their order. */
static const BifangKind *const others[] = {
	&bifang_kind_offload_files, &bifang_kind_kafka_dir, &bifang_kind_kafka,
	&bifang_kind_rocketmq,		&bifang_kind_pulsar,	&bifang_kind_database,
};

static const BifangFormat *
format_of(const BifangKind *kind)
{
	StaticAssertStmt(offsetof(BifangKind, format) == 0, "a kind is found by its format");
	Assert(kind->format.name != NULL && kind->format.is != NULL && kind->import != NULL);
	Assert(kind->format.database || (kind->tiers[0].name != NULL && kind->open != NULL &&
									 kind->plan != NULL && kind->open_unit != NULL));
	return &kind->format;
}

void
bifang_kinds_init(void)
{
	static const BifangFormat *formats[KINDS_MAX + 1];
	int n = 0;

	formats[n++] = format_of(&bifang_kind_lake);
	for (const BifangKind *kind = bifang_file_kinds; kind->format.name != NULL; kind++)
		formats[n++] = format_of(kind);
	for (int i = 0; i < (int) lengthof(others); i++)
		formats[n++] = format_of(others[i]);
	Assert(n <= KINDS_MAX);
	bifang_formats_set(formats);
}

void
bifang_kinds_follow(void)
{
	for (const BifangFormat *const *format = bifang_formats(); *format != NULL; format++)
		if (((const BifangKind *) *format)->feed != NULL)
			((const BifangKind *) *format)->feed->follow();
}

int64
bifang_kinds_throttled_us(void)
{
	int64 us = 0;

	for (const BifangFormat *const *format = bifang_formats(); *format != NULL; format++)
		if (((const BifangKind *) *format)->feed != NULL)
			us += ((const BifangKind *) *format)->feed->throttled_us();
	return us;
}

void
bifang_outboxes(BifangOutboxStep step, SubTransactionId subid)
{
	for (const BifangFormat *const *format = bifang_formats(); *format != NULL; format++)
		if (((const BifangKind *) *format)->outbox != NULL)
			((const BifangKind *) *format)->outbox(step, subid);
}

/* Only lake tables have consumers and read points. */
Oid
bifang_consume_changes(FunctionCallInfo fcinfo)
{
	return bifang_lake_consume(fcinfo);
}

Datum
bifang_read_point_row(FunctionCallInfo fcinfo)
{
	return bifang_lake_read_point(fcinfo);
}
