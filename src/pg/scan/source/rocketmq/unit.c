/*
 * pg/scan/source/rocketmq/unit.c: which part of a commit log a scan reads, and its reader.
 */
#include "pg/scan/source/rocketmq/rocketmq.h"

#include "pg/scan/read/unit.h"
#include "pg/server/settings.h"
#include "pg/server/stashes.h"

/* With the path that it is of. */
#define VERDICT_BYTES 128

/* Without the shared cache each backend checks an IndexFile, but not each look-up. */
static BfStash *
checked_indexes(void)
{
	static _Alignas(16) char block[BF_STASH_BYTES_MIN];
	static BfStash *own;
	BfStash *shared = bifang_stash(BIFANG_STASH_PREDICATES);

	if (shared == NULL && own == NULL)
		own = bf_stash_init(block, sizeof block, VERDICT_BYTES);
	return shared != NULL ? shared : own;
}

/* Indexes are asked once for all pieces that this process takes. */
static void
select_spans(BifangScan *s, const BfScanUnit *u, BfRocketStore *store)
{
	BifangRocket *own = s->work->own;
	BfScanList *list = &s->work->list;
	BfRange all = {u->source->offset_start, u->source->offset_end - 1};
	BfRocketWants wants;

	Assert(u->source->offset_end >= 0);
	if (own->selected == u->source)
		return;
	if (bifang_enable_rocketmq_indexes)
	{
		BIFANG_CALL(bf_scan_rocket_wants, list, u, &wants);
		BIFANG_CALL(bf_rocket_select, list->arena, store, &wants,
					wants.keys.n > 0 ? checked_indexes() : NULL, &own->spans);
	}
	else
		BIFANG_CALL(bf_rangeset_make, list->arena, &all, all.first <= all.last, &own->spans);
	own->selected = u->source;
	own->reached = -1;
}

static BfReader *
open_log(BifangScan *s, BfArena *a, const BfProjection *fields, const void *store)
{
	const BfScanUnit *u = s->open.unit;
	BifangRocket *own = s->work->own;
	BfRocketRead what = {.store = *(BfRocketStore *const *) store,
						 .share = {&own->spans, &u->ranges, u->source->offset_end, &own->reached},
						 .columns = fields->fields,
						 .n_columns = fields->n_fields,
						 .time_or_null = s->options.out_of_range == BF_RANGE_NULL,
						 .name = u->path,
						 .n_rows = &s->open.count->log.entries_decoded};

	return BIFANG_RESULT(BfReader *, bf_exec_rocket_reader, a, &what);
}

void
bifang_rocket_open_unit(BifangScan *s, BfArena *a, BfScanUnit *u)
{
	BfScanPins *pins = s->work->pins;
	const BifangRocket *own = s->work->own;
	BfRocketStore *store = bifang_rocket_open(a, u->path, own->topic, &s->open.count->log);

	Assert(u->source >= pins->sources && u->source < pins->sources + pins->n_sources);
	Assert(!s->open.for_thread);
	if (store == NULL)
		bifang_rocket_no_store(u->path);
	if (u->source->offset_end < 0)
		bifang_rocket_fix_end(s->work, &pins->sources[u->source - pins->sources], store);
	select_spans(s, u, store);
	bifang_scan_keep(s, u, own->spans.ranges, (size_t) own->spans.n * sizeof *own->spans.ranges);
	bifang_records_read(s, a, open_log, &store);
}
