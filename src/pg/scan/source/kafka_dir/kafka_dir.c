/*
 * pg/scan/source/kafka_dir/kafka_dir.c: partition directories of a Kafka broker as a kind; see
 * kafka_dir.h.
 */
#include "pg/scan/source/kafka_dir/kafka_dir.h"

#include "read/readers/broker/kafka_dir.h"
#include "pg/scan/source/location.h"
#include "pg/scan/source/topics.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/server/pins.h"
#include "pg/server/settings.h"
#include "scan/kafka_pins.h"

bool
bifang_kafka_dir_partition(const char *path, char **topic, int32 *partition)
{
	const char *name = bf_path_name(path);
	const char *end;

	if (bifang_path_kind(NULL, path) != BF_PATH_DIR || !bf_kafka_dir_name(name, &end, partition))
		return false;
	*topic = pnstrdup(name, (Size) (end - name));
	return true;
}

static void
open_kafka_dir(BifangWorklist *w, const BifangOptions *o)
{
	List *paths = bifang_pinned_location(NULL, o->location, NULL, o->format->name, w->snap);
	BfScanPins *pins = w->pins;
	const char *topic = o->topic;

	bifang_topic_describe(w, o);
	pins->sources =
		palloc_extended((Size) list_length(paths) * sizeof *pins->sources, MCXT_ALLOC_HUGE);
	bifang_foreach (const char, path, paths)
	{
		char *found;
		int32 partition;
		BfScanSource *f;

		if (!bifang_kafka_dir_partition(path, &found, &partition) ||
			(o->topic != NULL && strcmp(found, o->topic) != 0))
			continue;
		if (topic == NULL)
			topic = found;
		if (strcmp(found, topic) != 0)
			ereport(ERROR, (errcode(ERRCODE_FDW_INVALID_ATTRIBUTE_VALUE),
							errmsg("location \"%s\" names partitions of topics \"%s\" and \"%s\"",
								   o->location, topic, found),
							errhint("Choose one with option \"topic\".")));
		f = &pins->sources[pins->n_sources++];
		*f = (BfScanSource){.path = path, .partition = partition, .offset_end = -1};
		BIFANG_CALL(bf_kafka_dir_estimate, bifang_host(), bifang_written_bytes, f);
	}
	if (pins->n_sources == 0)
		ereport(ERROR,
				(errcode(ERRCODE_UNDEFINED_FILE),
				 errmsg(o->topic == NULL ? "location \"%s\" names no partition directory"
										 : "location \"%s\" names no partition of topic \"%s\"",
						o->location, o->topic),
				 errhint("Directories of a Kafka broker are called <topic>-<partition>.")));
}

/* ---- ends ---- */

/* Of two tables over one log, one with and one without what is not committed, neither sees past the
 * end that the other has found. */
void
bifang_kafka_dir_fix_end(const BifangWorklist *w, const BifangOptions *o, BfScanSource *f,
						 BfIoCounters *io)
{
	bool committed = o->isolation == BF_READ_COMMITTED;
	BfArena *a;
	BfLogDir *dir;
	BfLogCounters counters = {0};
	int64 start;
	int64 end;
	int64 stable;

	if (bifang_pinned_number(w->snap, committed ? "stable" : "end", f->path, &f->offset_end))
		return;
	a = bifang_arena(w->cxt, "log end", BIFANG_ARENA_MAX_SCAN);
	if (io != NULL)
		counters.io = *io;
	BIFANG_CALL(bf_log_dir_open, a, f->path, &counters, &dir);
	if (!bifang_enable_header_walk)
		bf_log_dir_check_all(dir);
	if (!bifang_pinned_number(w->snap, "end", f->path, &end))
	{
		BIFANG_CALL(bf_log_dir_bounds, dir, &start, &end);
		bifang_pin_number(w->snap, "end", f->path, end);
	}
	if (committed)
	{
		BIFANG_CALL(bf_log_dir_stable_offset, dir, &stable);
		end = Min(end, stable);
		bifang_pin_number(w->snap, "stable", f->path, end);
	}
	Assert(end >= 0);
	f->offset_end = end;
	bifang_arena_free(a);
	if (io != NULL)
		*io = counters.io;
}

static void
fix_ends(BifangWorklist *w, const BifangOptions *o)
{
	for (int32 i = 0; i < w->pins->n_sources; i++)
		if (w->pins->sources[i].offset_end < 0)
			bifang_kafka_dir_fix_end(w, o, &w->pins->sources[i], NULL);
}

/* ---- the kind ---- */

const BifangKind bifang_kind_kafka_dir = {
	.format = {.name = "kafka_log",
			   .is = "partition directories of a Kafka broker",
			   .location = "partition directory or glob",
			   .log = true,
			   .transactions = true,
			   .log_columns = &bifang_topic_columns,
			   .values = true,
			   .needs_location = true},
	.tiers = bf_scan_kafka_tiers,
	.check_columns = bifang_values_check_columns,
	.open = open_kafka_dir,
	.join = bifang_topic_describe,
	.fix = fix_ends,
	.plan = bifang_topic_plan,
	.field_stats = bf_scan_partition_stats,
	.column = bifang_records_column,
	.open_unit = bifang_kafka_dir_open_unit,
	.searches = bf_scan_topic_searches,
	.import = bifang_kafka_dir_import,
};
