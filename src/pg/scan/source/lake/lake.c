/*
 * pg/scan/source/lake/lake.c: lake tables as a kind; see lake.h.
 */
#include "pg/scan/source/lake/lake.h"

#include "iceberg/commit/relabeled.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/catalog.h"
#include "pg/catalog/changes/changes.h"
#include "pg/catalog/feeds.h"
#include "pg/catalog/travel.h"
#include "pg/scan/follow/follow.h"
#include "pg/scan/source/lake/internal.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "manifest/pred.h"
#include "scan/statistics.h"

/* ---- pins ---- */

static int64
snapshot_of(const BifangPoint *p)
{
	return p->at.main == NULL ? -1 : p->at.main->id;
}

/* The snapshot decides it, so each process of a scan looks for itself. */
static void
open_changes(BifangWorklist *w, const BifangOptions *o)
{
	BifangLakeWork *lake = bifang_lake_work(w);
	const BifangPoint *p = &lake->point;
	const BfIceSnapshot *then = p->at.bifang != NULL ? p->at.bifang : p->at.main;
	bool own = p->current && p->table_id != 0;

	lake->since = lake->consumer != NULL ? bifang_consumer_position(lake->consumer)
										 : bifang_position_wanted(w->cxt, o, p);
	if (own && lake->since == NULL)
	{
		lake->touched =
			bifang_pending_touched(p->table_id, p->metadata_path, w->snap, &lake->n_pending);
		if (lake->touched != NIL || bifang_has_withdrawn(p->table->metadata))
			lake->touched = bifang_touched_with(
				lake->touched,
				bifang_follow_pending(p->table, o->relid, p->table_id, w->snap).places);
	}
	else
	{
		if (own)
			lake->pending = bifang_changes_pending(p->table_id, w->snap, true);
		lake->n_pending = list_length(lake->pending);
		lake->touched = bifang_touched(lake->pending);
	}
	lake->taken =
		bifang_taken_new(w->cxt, p->table, p->newest ? NULL : then, lake->touched, w->snap);
	if (lake->since != NULL && lake->served != NULL)
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("changes cannot be read through a remote server")));
	if (lake->since != NULL)
		bifang_lake_find_changes(w, o->relid);
}

void
bifang_lake_open_consumer(BifangWorklist *w, const BifangOptions *o, const BifangConsumer *c)
{
	MemoryContext caller = MemoryContextSwitchTo(w->cxt);

	bifang_lake_work(w)->consumer = c;
	open_changes(w, o);
	MemoryContextSwitchTo(caller);
}

static bool
is_served(const BifangOptions *o)
{
	return o->remote != NULL && o->location == NULL;
}

static void
open_lake(BifangWorklist *w, const BifangOptions *o)
{
	BifangLakeWork *lake = palloc0(sizeof *lake);

	w->own = lake;
	w->announce_unit = bifang_lake_announce_unit;
	bifang_feeds_check_parent(o->relid);
	if (is_served(o))
		bifang_served_open(w, o);
	else
		bifang_point_open(w->cxt, o, w->snap, &lake->point);
	bifang_lake_report_time_travel(&lake->point, o);
	w->schema = bifang_lake_columns(w);
	w->key_id = bf_ice_key_id(lake->point.table->metadata);
	w->pins->metadata_path = lake->point.metadata_path;
	w->pins->snapshot_id = snapshot_of(&lake->point);
	w->pins->current = lake->point.current;
	bifang_lake_find_key(w, o);
	bifang_lake_begin_pins(w);
	open_changes(w, o);
	if (bifang_travel_is_past(bifang_travel_of(o))
			? !lake->point.newest
			: lake->since != NULL && o->changes_since == NULL)
		bifang_travel_check_use(o, lake->since != NULL);
	lake->rest = bifang_remainder_of_scan(w, o);
}

static void
fix_lake(BifangWorklist *w, const BifangOptions *o)
{
	bifang_lake_pin_all(w);
	if (is_served(o))
		bifang_served_share(w);
}

static void
join_lake(BifangWorklist *w, const BifangOptions *o)
{
	BifangLakeWork *lake;

	if (is_served(o))
	{
		open_lake(w, o);
		return;
	}
	w->own = lake = palloc0(sizeof *lake);
	w->announce_unit = bifang_lake_announce_unit;
	Assert(w->pins->metadata_path != NULL && w->pins->n_sources == 0);
	bifang_point_of(w->cxt, o, w->pins->metadata_path, w->pins->current, &lake->point);
	w->schema = bifang_lake_columns(w);
	w->key_id = bf_ice_key_id(lake->point.table->metadata);
	if (snapshot_of(&lake->point) != w->pins->snapshot_id)
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("processes of a parallel scan see different snapshots")));
	lake->point.table_id = bifang_point_table_id(o, w->pins->metadata_path, w->snap);
	open_changes(w, o);
}

/* ---- plan ---- */

static bool
has_truncated_files(const BifangLakeWork *lake)
{
	ListCell *lc;

	foreach (lc, lake->touched)
		if (((BifangTouched *) lfirst(lc))->truncated != NULL)
			return ((BifangTouched *) lfirst(lc))->source.file != NULL; /* files come first */
	return false;
}

static void
leave_out_truncated(const BifangLakeWork *lake, BfIcePlan *plan)
{
	int32 n = 0;

	for (int32 i = 0; i < plan->n_files; i++)
	{
		const BifangTouched *t = bifang_touched_find(
			lake->touched, bifang_source_of_file(lake->point.table, plan->files[i].path));

		if (t == NULL || t->truncated == NULL)
			plan->files[n++] = plan->files[i];
	}
	plan->n_files = n;
}

/* The files of the lake: another process's word, else manifests. */
static BfIcePlan *
lake_plan(BifangWorklist *w, uint32 prune)
{
	BifangLakeWork *lake = bifang_lake_work(w);
	BfScanList *l = &w->list;
	BfIceScan scan = {.point = lake->point.at, .prune = prune, .cache = bifang_manifest_cache()};
	bool facts;
	BfIcePlan *plan;

	bifang_lake_pin_all(w);
	if (w->given.ptr != NULL)
	{
		BIFANG_CALL(bf_ice_plan_unpack, l->arena, lake->point.table, w->given, &plan);
		w->given.ptr = NULL;
		return plan;
	}
	scan.coverage = w->pins->current && w->pins->n_ledgers > 0;
	/* An estimate's files are only counted, and facts are about each. */
	BIFANG_CALL(bf_scan_asks_for_facts, l, &facts);
	scan.totals_only = l->how == BF_SCAN_ESTIMATE && !facts && !has_truncated_files(lake);
	BIFANG_CALL(bf_scan_pred_below, l->arena, l->pred, lake->point.at.schema->n_fields, &scan.pred);
	for (int i = 0; i < BF_ICE_MISSES_MAX; i++)
		BIFANG_CALL(bf_scan_pred_below, l->arena, w->misses[i], lake->point.at.schema->n_fields,
					&scan.misses[i]);
	BIFANG_CALL(bf_ice_plan_scan, l->arena, lake->point.table, &scan, &plan);
	if (has_truncated_files(lake))
		leave_out_truncated(lake, plan);
	return plan;
}

static void
plan_rows(BifangWorklist *w, uint32 prune)
{
	BifangLakeWork *lake = bifang_lake_work(w);
	BfIcePlan *plan;
	int64 unknown;

	if (lake->deletes != NULL)
		bf_delete_set_replan(lake->deletes);
	lake->by_key = bifang_lake_plan_by_key(w, prune, lake_plan);
	if (lake->by_key)
		return;
	lake->plan = plan = lake_plan(w, prune);
	BIFANG_CALL(bf_scan_plan_lake, &w->list, w->pins, plan, &unknown);
	if (unknown >= 0)
		ereport(ERROR, (errcode(ERRCODE_FDW_TABLE_NOT_FOUND),
						errmsg("\"%s\" references rows of ledger " INT64_FORMAT
							   ", which this database does not have",
							   w->pins->metadata_path, unknown),
						errhint("The table is written through another database.")));
}

static void
plan_one_ledger(BifangWorklist *w)
{
	static const BfScanPart all = {.change = BF_CHANGE_INSERT};
	const BfScanLedger *l = bifang_lake_pin(w, w->only_ledger);
	BfRangeSet entries = {1, palloc(sizeof(BfRange))};

	if (l == NULL || l->place == BF_SCAN_GONE || w->from_entry >= l->end)
		return;
	entries.ranges[0] = (BfRange){w->from_entry, l->end - 1};
	BIFANG_CALL(bf_scan_add_ledger, &w->list, l, &entries, &all);
}

static void
plan_lake(BifangWorklist *w, uint32 prune)
{
	static const BfIcePlan no_files = {.snapshot_id = -1, .bifang_snapshot_id = -1};
	BifangLakeWork *lake = bifang_lake_work(w);
	BfScanList *l = &w->list;

	lake->plan = &no_files;
	if (lake->is_all_hidden)
		return;
	if (w->only_ledger != 0)
		plan_one_ledger(w);
	else if (w->only_source != 0)
		bifang_lake_plan_row(w);
	else if (lake->rest != NULL)
		bifang_remainder_plan(w, lake->rest);
	else if (lake->since != NULL)
		bifang_lake_plan_changes(w);
	else
		plan_rows(w, prune);
	l->totals.exact &= lake->touched == NIL;
	for (int32 i = l->n_units - 1; i >= 0 && l->units[i].file == NULL; i--)
		l->totals.exact &=
			!bifang_taken_touches(lake->taken, (BifangSource){l->units[i].ledger_id, NULL});
}

static BfView
pack_plan(const BifangWorklist *w, BfArena *a)
{
	Assert(bifang_lake_work(w)->plan != NULL);
	return BIFANG_RESULT(BfView, bf_ice_plan_pack, a, bifang_lake_work(w)->plan);
}

static double
table_rows(const BifangWorklist *w)
{
	const BifangLakeWork *lake = bifang_lake_work(w);

	return bf_scan_table_rows(&w->list.totals, &lake->plan->counters, lake->point.at.main);
}

static BfStatisticsLake
statistics_source(const BifangWorklist *w)
{
	const BifangPoint *p = &bifang_lake_work(w)->point;

	return (BfStatisticsLake){{bifang_footer_cache(), w->store, w->pins},
							  w->list.arena,
							  p->table,
							  &p->at,
							  w->schema,
							  bifang_manifest_cache()};
}

static uint64
statistics_version(const BifangWorklist *w)
{
	const BfStatisticsLake from = statistics_source(w);

	return BIFANG_RESULT(uint64_t, bf_statistics_lake_version, &from);
}

static void
statistics(const BifangWorklist *w, BfStatistics *k)
{
	const BfStatisticsLake from = statistics_source(w);

	BIFANG_CALL(bf_statistics_of_lake, &from, k);
}

/* ---- people ---- */

static void
explain_point(const BifangWorklist *w, ExplainState *es)
{
	const BfIcePoint *at = &bifang_lake_work(w)->point.at;

	if (at->main != NULL)
		ExplainPropertyInteger("Lake Snapshot", NULL, at->main->id, es);
	if (at->bifang != NULL && at->bifang != at->main)
		ExplainPropertyInteger("Bifang Snapshot", NULL, at->bifang->id, es);
	if (w->list.n_units == 0 && at->main == NULL && w->list.totals.live_rows == 0)
		ExplainPropertyText("Tiers", "none: the table is empty", es);
}

static void
explain_lake(const BifangWorklist *w, BifangExplainPart part, ExplainState *es)
{
	const BfIcePlanCounters *c = &bifang_lake_work(w)->plan->counters;
	const BfNamedCounter pruned[] = {
		{"manifests", c->manifests_skipped},
		{"by partition", c->files_by_partition},
		{"by bounds", c->files_by_bounds},
	};

	switch (part)
	{
		case BIFANG_EXPLAIN_TABLE: explain_point(w, es); break;
		case BIFANG_EXPLAIN_PRUNED:
			if (c->files_by_partition + c->files_by_bounds + c->manifests_skipped > 0)
				bifang_explain_counters("Files Pruned", pruned, lengthof(pruned), es);
			break;
		case BIFANG_EXPLAIN_REST:
			if (bifang_lake_work(w)->served != NULL && es->analyze)
				ExplainPropertyInteger("Remote Requests", NULL,
									   bifang_served_requests(bifang_lake_work(w)->served), es);
			bifang_explain_count("Primary Key Look-ups", bifang_lake_work(w)->n_keys, es);
			bifang_explain_count("Pending Changes", bifang_lake_work(w)->n_pending, es);
			bifang_explain_count("Files Deleted Whole", w->files_dropped, es);
			bifang_explain_count("Delete Files", c->delete_files, es);
			bifang_explain_count("Delete Files Unused", c->delete_files_unused, es);
			break;
	}
}

static bool
has_former_labels(const BifangWorklist *w)
{
	const BifangPoint *p = &bifang_lake_work(w)->point;

	return bf_ice_has_former_labels(p->table->metadata, &p->at);
}

static void
hide_rows(BifangWorklist *w, const List *rows, bool all)
{
	BifangLakeWork *lake = bifang_lake_work(w);
	List *copies = NIL;

	lake->is_all_hidden = all;
	lake->hidden = rows;
	bifang_foreach (const BifangTouched, t, rows)
	{
		const BifangTouched *known = bifang_touched_find(lake->touched, t->source);

		if (known != NULL && known->followed != NULL)
			BIFANG_CALL(bf_rows_add_all, unconstify(BfRows *, t->followed), known->followed);
		copies = lappend(copies, bifang_copy_bytes(t, sizeof *t));
	}
	if (rows == NIL)
		return;
	Assert(lake->point.newest);
	lake->touched = bifang_touched_with(lake->touched, copies);
	lake->taken = bifang_taken_new(w->cxt, lake->point.table, NULL, lake->touched, w->snap);
}

static const BifangFileCalls file_calls = {
	.hide = hide_rows,
	.identify_columns = bifang_lake_identify_columns,
	.identify_unit = bifang_lake_identify_unit,
	.is_changing = bifang_lake_is_changing,
	.sections = bifang_lake_sections,
	.origins = bifang_lake_origins,
	.rows_left = bifang_lake_rows_left,
	.has_former_labels = has_former_labels,
};

const BifangKind bifang_kind_lake = {
	.format = {.name = "iceberg",
			   .is = "a lake table",
			   .location = "directory or metadata file of a table",
			   .lake = true,
			   .option_groups = BF_OPTIONS_CHECKSUMS},
	.tiers = bf_scan_lake_tiers,
	.open = open_lake,
	.fix = fix_lake,
	.join = join_lake,
	.plan = plan_lake,
	.pack_plan = pack_plan,
	.column = bifang_lake_column,
	.open_unit = bifang_lake_open_unit,
	.files = &file_calls,
	.table_rows = table_rows,
	.news = statistics_version,
	.known = statistics,
	.explain = explain_lake,
	.import = bifang_lake_import,
};
