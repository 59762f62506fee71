/*
 * read/value/doubts.c: see doubts.h.
 */
#include "read/value/doubts.h"

#include "base/minmax.h"

static void
note_assumed_id(BfValueSeen *seen, bool of_key, int64_t id)
{
	for (int i = 0; i < 2; i++)
	{
		_Atomic int64_t *kept = &((BfValueDoubts *) seen)->ids[of_key][i];
		int64_t other = atomic_load(kept);

		if ((other < 0 && atomic_compare_exchange_strong(kept, &other, id)) || other == id)
			return;
	}
}

static void
note_doubt(BfValueSeen *seen, BfValueDoubt doubt, const char *column)
{
	if (atomic_load(&((BfValueDoubts *) seen)->doubted[doubt]) == NULL)
		atomic_store(&((BfValueDoubts *) seen)->doubted[doubt], column);
}

void
bf_value_doubts_init(BfValueDoubts *d)
{
	*d = (BfValueDoubts){{note_assumed_id, note_doubt}, {{-1, -1}, {-1, -1}}, {NULL}};
}

void
bf_value_doubts_continue(BfValueDoubts *d, int64_t last[2])
{
	for (int of_key = 0; of_key < 2; of_key++)
	{
		int64_t first = atomic_load(&d->ids[of_key][0]);
		int64_t second = atomic_load(&d->ids[of_key][1]);

		if (first >= 0 && last[of_key] >= 0)
			note_assumed_id(&d->calls, of_key, last[of_key]);
		if (first >= 0)
			last[of_key] = second >= 0 ? second : first;
	}
}

void
bf_value_tell_doubt(BfValueDoubt doubt, const char *column, BfNotices *out)
{
	switch (doubt)
	{
		case BF_DOUBT_SECONDS:
			bf_notice(out,
					  "column \"%s\" has numbers that look like seconds, but were read as "
					  "milliseconds",
					  column);
			bf_notice_detail(out, "They became times early in 1970.");
			bf_notice_hint(out,
						   "Set the column option \"unit\" to 's', or to 'ms' if that is meant.");
			break;
		case BF_DOUBT_FAR_TIME:
			bf_notice(out, "column \"%s\" has numbers that became times before 1653 or after 2286",
					  column);
			bf_notice_detail(
				out, "Without a unit, they were read as milliseconds since 1970, or as days "
					 "for a date.");
			bf_notice_hint(
				out, "Set the column option \"unit\" to 's', 'ms', 'us' or 'ns'. Read digits like "
					 "20240229130000 as bigint.");
			break;
		case BF_DOUBT_HIDDEN:
			bf_notice(out,
					  "column \"%s\" reads the envelope, but the row in it has a "
					  "member of that name too",
					  column);
			bf_notice_hint(out,
						   "Set the column option \"member\" to 'after.%s' for the row "
						   "of a change event, to "
						   "'payload.%s' for another row, or to '/%s' for the envelope.",
						   column, column, column);
			break;
		case BF_DOUBT_ENCODED:
			bf_notice(out,
					  "column \"%s\" has dates, times or decimals as Kafka Connect encodes them",
					  column);
			bf_notice_hint(out,
						   "Declare it as date, time, timestamp or numeric to decode them, or set "
						   "its option "
						   "\"member\" to '/%s' to keep them encoded.",
						   column);
			break;
		case BF_DOUBT_DELETED:
			bf_notice(out, "rows that the source has deleted are kept, with 'd' in column \"%s\"",
					  column);
			bf_notice_hint(
				out, "Set option \"envelope\" to 'debezium' to delete them, or add the column "
					 "\"__deleted\" to keep them.");
			break;
		case BF_DOUBTS: break;
	}
}

void
bf_value_tell_of_ids(BfValueDoubts *seen, bool of_key, const char *object, const char *failure,
					 BfNotices *out)
{
	const char *word = of_key ? "key" : "value";
	long long first = atomic_load(&seen->ids[of_key][0]);
	long long second = atomic_load(&seen->ids[of_key][1]);

	if (failure != NULL)
	{
		bf_notice(out, "could not check option \"%s_schema\" against the schema registry", word);
		bf_notice_detail(out, "\"%s\": %s.", object, failure);
		bf_notice_hint(
			out, "Give the schema with its id, as {\"%lld\": ...}, to do without the registry.",
			first);
	}
	if (second >= 0)
	{
		bf_notice(out,
				  "records have the schema ids %lld and %lld, but option \"%s_schema\" has "
				  "one schema",
				  BF_MIN(first, second), BF_MAX(first, second), word);
		bf_notice_detail(out,
						 "Records that were written with another schema may have wrong values.");
		bf_notice_hint(out,
					   "Give one schema for each id, as {\"%lld\": ..., \"%lld\": ...}, or "
					   "confirm one for all as {\"*\": ...}.",
					   BF_MIN(first, second), BF_MAX(first, second));
	}
}
