/*
 * engine/build/zone.c: see zone.h.
 */
#include "engine/build/zone.h"

#define SECONDS_AT_2000 (BF_DAYS_1970_TO_2000 * BF_DAY_SECONDS)
#define TIME_OF_1800 (-73048 * BF_DAY_US)
#define TIME_OF_2100 (36525 * BF_DAY_US)
/* To resolve a local time, PostgreSQL looks at the first transition from a day before it on. That
 * is the right one unless transitions follow each other faster than this. */
#define TRANSITIONS_APART (3 * BF_DAY_US)

static int64_t
seconds_of(int64_t timestamp)
{
	return timestamp / BF_SECOND_US + SECONDS_AT_2000;
}

int32_t
bf_emit_shift(BfBuilder *b, int32_t time, int32_t by)
{
	return bf_emit_within(b, BF_OP_ADD, time, by, BF_TIMESTAMP_MIN, BF_TIMESTAMP_END - 1);
}

/* A zone that has daylight saving time all year ends and begins it at one moment. PostgreSQL gives
 * the local times of the next day the offset between those two transitions. */
static bool
is_undone_at_once(const BfZoneRules *zone, const BfZonePeriod *p)
{
	int64_t offset;

	return p->ends && (!zone->offset_at(zone, p->end, &offset) || offset != p->next_offset);
}

static bool
add_step(BfBuilder *b, BfBuffer *table, int64_t start, int64_t value)
{
	const BfStep step = {start, value};

	return bf_builder_check(b, bf_buffer_append(table, &step, sizeof step, &b->err));
}

/* A local time that is skipped has the offset before the transition, and one that occurs twice has
 * the offset after it. Either way, the new offset applies from the new local time on. */
static bool
write_steps(BfBuilder *b, const BfZoneRules *zone, bool to_local, BfBuffer *table)
{
	const int64_t sign = to_local ? BF_SECOND_US : -BF_SECOND_US;
	int64_t start = TIME_OF_1800;

	while (start < TIME_OF_2100)
	{
		BfZonePeriod p;
		int64_t end;

		if (!zone->period_at(zone, seconds_of(start), &p))
			return false;
		end = p.ends ? (p.end - SECONDS_AT_2000) * BF_SECOND_US : TIME_OF_2100;
		if (end <= start || p.offset <= -BF_DAY_SECONDS || p.offset >= BF_DAY_SECONDS)
			return false;
		if (!to_local && (end - start < TRANSITIONS_APART || is_undone_at_once(zone, &p)))
		{
			start = end + TRANSITIONS_APART;
			table->len = 0;
			continue;
		}
		if (!add_step(b, table, to_local ? start : start + p.offset * BF_SECOND_US,
					  p.offset * sign))
			return false;
		start = end;
	}
	return add_step(b, table, to_local ? start : start - BF_DAY_US, 0) &&
		   table->len > sizeof(BfStep);
}

int32_t
bf_emit_zone(BfBuilder *b, int32_t time, const BfZoneRules *zone, bool to_local)
{
	int32_t offset = BF_EXPR_NONE;
	BfBuffer table;

	if (zone == NULL || time == BF_EXPR_NONE || (zone->is_fixed && zone->fixed_offset == 0))
		return time;
	bf_buffer_init(&table, bf_arena_host(b->arena), UINT32_MAX);
	if (zone->is_fixed)
		offset = bf_emit_int(b, zone->fixed_offset * (to_local ? BF_SECOND_US : -BF_SECOND_US));
	else if (write_steps(b, zone, to_local, &table))
		offset = bf_emit_step(b, time, (const BfStep *) (const void *) table.data,
							  table.len / sizeof(BfStep));
	bf_buffer_free(&table);
	return bf_emit_shift(b, time, offset);
}

int64_t
bf_common_granule(int64_t a, int64_t b)
{
	return b == 0 ? (a < 0 ? -a : a) : bf_common_granule(b, a % b);
}

int64_t
bf_zone_granule(const BfZoneRules *zone, int64_t seconds)
{
	int64_t at = seconds_of(BF_GRANULE_FIRST_US);

	while (seconds > 0 && at <= seconds_of(BF_GRANULE_LAST_US))
	{
		BfZonePeriod p;

		if (!zone->period_at(zone, at, &p) || (p.ends && p.end <= at))
			return 0;
		seconds = bf_common_granule(seconds, p.offset);
		if (!p.ends)
			break;
		seconds = bf_common_granule(seconds, p.end);
		at = p.end;
	}
	return seconds;
}
