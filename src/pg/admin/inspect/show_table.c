/*
 * pg/admin/inspect/show_table.c: SQL functions that show what a lake table is made of.
 *
 *   bifang.manifest(regclass)   Parquet files, logical ranges and live ranges of a table, now;
 *                               resolved_manifest adds the place that each is read from
 *   bifang.files(regclass)      data files at the point in time that the table is read at; with
 *                               manifests and partitions
 */
#include "pg/catalog/show.h"

#include "miscadmin.h"
#include "utils/snapmgr.h"

#include "lake/write/file_names.h"
#include "pg/admin/inspect/internal.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/catalog.h"
#include "pg/catalog/point.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

/* What repair() found to be gone. */
static BfCoverage
lost_entries(BfArena *a, List *ledgers)
{
	BfCoverage lost = {.n = 0};

	bifang_foreach (const BifangLedger, l, ledgers)
	{
		BfRangeSet entries = bifang_ledger_lost(a, l);

		if (entries.n > 0)
			BIFANG_CALL(bf_coverage_add, a, &lost, l->id, &entries, &lost);
	}
	return lost;
}

/* All files at a point, those that could not be read too: here they are only told of. */
static const BfIcePlan *
all_files(const BfIceTable *t, const BfIcePoint *at)
{
	BfIceScan scan = {.point = *at, .cache = bifang_manifest_cache()};
	BfArena *a = bifang_arena(CurrentMemoryContext, "files", BIFANG_ARENA_MAX_METADATA);

	return BIFANG_RESULT(BfIcePlan *, bf_inspect_files, a, t, scan);
}

static int
compare_id_with_ledger(const void *id, const void *cell)
{
	const BifangLedger *l = lfirst((const ListCell *) cell);

	return (*(const int64 *) id > l->id) - (*(const int64 *) id < l->id);
}

/* The ledger of a logical file, among ledgers in the order of their ids; or NULL. */
static const BifangLedger *
ledger_of(const BfIceDataFile *f, const List *ledgers)
{
	const ListCell *found;

	if (!f->logical || ledgers == NIL)
		return NULL;
	found = bsearch(&f->log.ledger_id, list_head(ledgers), (size_t) list_length(ledgers),
					sizeof *found, compare_id_with_ledger);
	return found == NULL ? NULL : lfirst(found);
}

static void
put_resolved(BifangShow *r, BfArena *a, const BfShownRow *listed, const BifangLedger *ledger)
{
	bool is_load = ledger != NULL && bf_ledger_is_load(ledger);
	BfShownRow in_files;
	BfShownRow in_tail;

	BIFANG_CALL(bf_shown_resolved, a, listed, ledger, is_load, &in_files, &in_tail);
	bifang_show_row(r, in_files);
	bifang_show_row(r, in_tail);
}

static void
put_manifest(BifangShow *r, const BifangOptions *o, bool resolve)
{
	Snapshot snapshot = GetActiveSnapshot();
	BifangPoint point;
	const BfIceAt now = {.kind = BF_ICE_AT_CURRENT};
	BfShownTiers tiers;
	BfShownRow row;
	BfIcePoint current;
	List *ledgers = NIL;
	BfArenaMark mark;
	BfArena *a;

	bifang_point_open(CurrentMemoryContext, o, snapshot, &point);
	BIFANG_CALL(bf_ice_at_resolve, point.table, &now, &current);
	tiers.plan = all_files(point.table, &current);
	a = bifang_arena(CurrentMemoryContext, "manifest", BIFANG_ARENA_MAX_METADATA);
	if (point.current && point.table_id != 0)
		ledgers = bifang_catalog_read_ledgers(point.table_id, snapshot);
	tiers.lost = lost_entries(a, ledgers);
	mark = bf_arena_mark(a);
	for (int32 i = 0; i < tiers.plan->n_files; i++)
	{
		CHECK_FOR_INTERRUPTS();
		bf_arena_rewind(a, mark);
		BIFANG_CALL(bf_shown_tier_of_file, a, &tiers, &tiers.plan->files[i], &row);
		if (resolve)
			put_resolved(r, a, &row, ledger_of(&tiers.plan->files[i], ledgers));
		else
			bifang_show_row(r, row);
	}
	bifang_foreach (const BifangLedger, l, ledgers)
	{
		const char *path = bf_ledger_path(l);

		CHECK_FOR_INTERRUPTS();
		bf_arena_rewind(a, mark);
		BIFANG_CALL(bf_shown_tier_of_ledger, a, &tiers, l->id, l->end_entry, path, &row);
		if (resolve)
			put_resolved(r, a, &row, l);
		else
			bifang_show_row(r, row);
	}
	bifang_arena_free(a);
}

static void
show_manifest(BifangShow *r, const BifangOptions *o)
{
	put_manifest(r, o, false);
}

PG_FUNCTION_INFO_V1(bifang_manifest);

Datum
bifang_manifest(PG_FUNCTION_ARGS)
{
	return bifang_inspect_each(fcinfo, show_manifest);
}

static void
show_resolved_manifest(BifangShow *r, const BifangOptions *o)
{
	put_manifest(r, o, true);
}

PG_FUNCTION_INFO_V1(bifang_resolved_manifest);

Datum
bifang_resolved_manifest(PG_FUNCTION_ARGS)
{
	return bifang_inspect_each(fcinfo, show_resolved_manifest);
}

/* The partition columns whose values the caller may not read. */
static BfHiddenFields
hidden_sources(const BifangOptions *o, const BfIceTable *t)
{
	BfHiddenFields hidden = {0, palloc(0)};

	for (int32 i = 0; i < t->metadata->specs.n; i++)
	{
		const BfIceSpec *spec = &t->metadata->specs.all[i];

		hidden.ids = repalloc(hidden.ids, (Size) (hidden.n + spec->n_fields) * sizeof *hidden.ids);
		for (int32 f = 0; f < spec->n_fields; f++)
			if (!bifang_sees_field(o, t->schema, spec->fields[f].source_id))
				hidden.ids[hidden.n++] = spec->fields[f].source_id;
	}
	return hidden;
}

/* The plan of all files at the point that the table's options and settings name. */
static const BfIcePlan *
lake_plan(const BifangOptions *o, BifangPoint *point, BfHiddenFields *hidden)
{
	bifang_point_open(CurrentMemoryContext, o, GetActiveSnapshot(), point);
	*hidden = hidden_sources(o, point->table);
	return all_files(point->table, &point->at);
}

static void
show_files(BifangShow *r, const BifangOptions *o)
{
	BifangPoint point;
	BfHiddenFields hidden;
	const BfIcePlan *plan = lake_plan(o, &point, &hidden);
	BfArena *a = bifang_arena(CurrentMemoryContext, "partition", BIFANG_ARENA_MAX_METADATA);
	BfShownRow row;

	for (int32 i = 0; i < plan->n_files; i++)
	{
		CHECK_FOR_INTERRUPTS();
		bf_arena_reset(a);
		BIFANG_CALL(bf_shown_file, a, point.table->metadata, &plan->files[i], hidden, &row);
		bifang_show_row(r, row);
	}
}

PG_FUNCTION_INFO_V1(bifang_files);

Datum
bifang_files(PG_FUNCTION_ARGS)
{
	return bifang_inspect_each(fcinfo, show_files);
}

static void
show_partitions(BifangShow *r, const BifangOptions *o)
{
	BifangPoint point;
	BfHiddenFields hidden;
	const BfIcePlan *plan = lake_plan(o, &point, &hidden);
	BfArena *a = bifang_arena(CurrentMemoryContext, "partitions", BIFANG_ARENA_MAX_SCAN);
	BfPartitionTotal *all;
	int32 n;

	BIFANG_CALL(bf_inspect_partitions, a, point.table->metadata, plan, hidden, &all, &n);
	for (const BfPartitionTotal *sum = all; sum < all + n; sum++)
	{
		CHECK_FOR_INTERRUPTS();
		bifang_show_row(r, bf_shown_partition(sum));
	}
	bifang_arena_free(a);
}

PG_FUNCTION_INFO_V1(bifang_partitions);

Datum
bifang_partitions(PG_FUNCTION_ARGS)
{
	return bifang_inspect_each(fcinfo, show_partitions);
}

static void
put_manifests(BifangShow *r, const BfIceTable *t, const BfIceSnapshot *s)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "manifests", BIFANG_ARENA_MAX_METADATA);
	BfIceManifest *list;
	int32 n;

	BIFANG_CALL(bf_inspect_manifests, a, t, s, &list, &n);
	for (int32 i = 0; i < n; i++)
		bifang_show_row(r, bf_shown_manifest(&list[i]));
	bifang_arena_free(a);
}

static void
show_manifests(BifangShow *r, const BifangOptions *o)
{
	BifangPoint point;

	bifang_point_open(CurrentMemoryContext, o, GetActiveSnapshot(), &point);
	if (point.at.is_private)
		put_manifests(r, point.table, point.at.bifang);
	put_manifests(r, point.table, point.at.main);
}

PG_FUNCTION_INFO_V1(bifang_manifests);

Datum
bifang_manifests(PG_FUNCTION_ARGS)
{
	return bifang_inspect_each(fcinfo, show_manifests);
}
