/*
 * pg/scan/source/rocketmq/rocketmq.c: store directories of RocketMQ brokers as a kind; see
 * rocketmq.h.
 */
#include "pg/scan/source/rocketmq/rocketmq.h"

#include "pg/scan/source/location.h"
#include "pg/server/encoding.h"
#include "pg/server/host.h"
#include "pg/server/pins.h"

/* A guess. */
#define MESSAGE_BYTES 400

static const BifangLogColumns log_columns = {"a RocketMQ store", &bf_rocket_schema, BF_ROCKET_BODY,
											 BF_ROCKET_STORE_TIME};

static void
describe(BifangWorklist *w, const BifangOptions *o)
{
	BifangRocket *own = palloc0(sizeof *own);

	bifang_records_describe(w, o, &log_columns);
	own->records = *(BifangRecords *) w->own;
	own->topic = o->topic == NULL ? NULL : pstrdup(bifang_to_utf8(o->topic));
	w->own = own;
}

/* Where retention has moved it since, reading there fails: the snapshot's rows don't get fewer. */
static int64
pinned_start(const BifangWorklist *w, const char *path, const BfRocketStore *store)
{
	int64 start = bf_rocket_start(store);

	if (!bifang_pinned_number(w->snap, "commit log start", path, &start))
		bifang_pin_number(w->snap, "commit log start", path, start);
	return start;
}

static void
open_stores(BifangWorklist *w, const BifangOptions *o)
{
	List *paths = bifang_pinned_location(NULL, o->location, NULL, o->format->name, w->snap);
	BfArena *a = bifang_arena(w->cxt, "store", BIFANG_ARENA_MAX_METADATA);
	BfScanPins *pins = w->pins;
	ListCell *lc;

	describe(w, o);
	pins->sources =
		palloc_extended((Size) list_length(paths) * sizeof *pins->sources, MCXT_ALLOC_HUGE);
	foreach (lc, paths)
	{
		BfRocketStore *store = bifang_rocket_open(a, lfirst(lc), NULL, NULL);
		int64 bytes = 0;

		if (store == NULL)
			continue;
		for (int32 i = 0; i < bf_rocket_n_files(store); i++)
			bytes += Max(bifang_written_bytes(bf_rocket_file_path(store, i)), 0);
		pins->sources[pins->n_sources++] =
			(BfScanSource){.path = lfirst(lc),
						   .bytes = bytes,
						   .rows = bytes / MESSAGE_BYTES,
						   .offset_start = pinned_start(w, lfirst(lc), store),
						   .offset_end = -1};
		bf_arena_reset(a);
	}
	bifang_arena_free(a);
	if (pins->n_sources == 0)
		bifang_rocket_no_store(o->location);
}

static void
for_each_store(BifangWorklist *w,
			   void (*each)(const BifangWorklist *w, BfScanSource *f, BfRocketStore *store))
{
	const BifangRocket *own = w->own;
	BfArena *a = bifang_arena(w->cxt, "store", BIFANG_ARENA_MAX_SCAN);

	for (int32 i = 0; i < w->pins->n_sources; i++)
	{
		BfScanSource *f = &w->pins->sources[i];
		BfRocketStore *store = bifang_rocket_open(a, f->path, own->topic, NULL);

		if (store == NULL)
			bifang_rocket_no_store(f->path);
		each(w, f, store);
		bf_arena_reset(a);
	}
	bifang_arena_free(a);
}

static void
fix_ends(BifangWorklist *w, const BifangOptions *o)
{
	(void) o;
	for_each_store(w, bifang_rocket_fix_end);
}

static void
estimate(const BifangWorklist *w, BfScanSource *f, BfRocketStore *store)
{
	int64 rows;

	(void) w;
	BIFANG_CALL(bf_rocket_estimate, store, &rows);
	if (rows >= 0)
		f->rows = rows;
}

static void
look(BifangWorklist *w, Oid relid)
{
	(void) relid;
	for_each_store(w, estimate);
}

static void
plan_stores(BifangWorklist *w, uint32 prune)
{
	(void) prune;
	((BifangRocket *) w->own)->selected = NULL;
	BIFANG_CALL(bf_scan_plan_stores, &w->list, w->pins);
}

const BifangKind bifang_kind_rocketmq = {
	.format = {.name = "rocketmq",
			   .is = "store directories of RocketMQ brokers",
			   .location = "store directory or glob",
			   .log = true,
			   .log_columns = &log_columns,
			   .values = true,
			   .needs_location = true},
	.tiers = bf_scan_rocket_tiers,
	.check_columns = bifang_values_check_columns,
	.open = open_stores,
	.join = describe,
	.fix = fix_ends,
	.plan = plan_stores,
	.column = bifang_records_column,
	.open_unit = bifang_rocket_open_unit,
	.units_share = true,
	.look = look,
	.searches = bf_scan_rocket_searches,
	.searches_lists = true,
	.import = bifang_rocket_import,
};
