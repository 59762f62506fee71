/*
 * pg/scan/source/kafka_dir/unit.c: which part of a partition a scan reads, and its reader.
 */
#include "pg/scan/source/kafka_dir/kafka_dir.h"

#include "read/readers/broker/kafka_reader.h"
#include "pg/scan/source/records.h"
#include "pg/scan/read/unit.h"
#include "pg/server/error.h"

/* The part of the log that the predicate leaves. With read_committed its end is the last stable
 * offset. */
static BfKafkaRange
kafka_range(const BifangScan *s, const BfScanUnit *u)
{
	BfKafkaRange r = {.offset_end = u->source->offset_end,
					  .offsets = &u->ranges,
					  .pinned = u->source->offset_start >= 0,
					  .pinned_start = u->source->offset_start,
					  .none_open = s->options.isolation == BF_READ_COMMITTED,
					  .time_or_null = s->options.out_of_range == BF_RANGE_NULL};

	bifang_records_times(s, u, &r.time_first_ms, &r.time_last_ms);
	return r;
}

/* Offsets are the unit's ranges. */
static void
keep(BifangScan *s, const BfScanUnit *u, const BfKafkaRange *r)
{
	const int64 more[] = {r->offset_end, r->time_first_ms, r->time_last_ms};

	bifang_scan_keep(s, u, more, sizeof more);
}

static BfReader *
open_log(BifangScan *s, BfArena *a, const BfProjection *fields, const void *range)
{
	const BfScanUnit *u = s->open.unit;
	BfKafkaColumn *columns = palloc0((Size) (fields->n_fields + 1) * sizeof *columns);

	for (int32 i = 0; i < fields->n_fields; i++)
		columns[i] = (BfKafkaColumn) fields->fields[i];
	return BIFANG_RESULT(BfReader *, bf_exec_kafka_reader, a, u->path, u->source->partition,
						 s->options.isolation == BF_READ_COMMITTED, range, columns,
						 fields->n_fields, &s->open.count->log);
}

void
bifang_kafka_dir_open_unit(BifangScan *s, BfArena *a, BfScanUnit *u)
{
	BfScanPins *pins = s->work->pins;
	BfKafkaRange range;

	Assert(u->source >= pins->sources && u->source < pins->sources + pins->n_sources);
	if (u->source->offset_end < 0)
		bifang_kafka_dir_fix_end(s->work, &s->options, &pins->sources[u->source - pins->sources],
								 &s->count.log.io);
	Assert(u->source->offset_end >= 0);
	range = kafka_range(s, u);
	keep(s, u, &range);
	bifang_records_read(s, a, open_log, &range);
}
