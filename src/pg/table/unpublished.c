/*
 * pg/table/unpublished.c: whether branch main lacks something that PostgreSQL has committed.
 *
 * The answer comes from catalog rows and the table's metadata file. No manifest is read.
 */
#include "pg/table/unpublished.h"

#include "utils/snapmgr.h"

#include "iceberg/table/boundary.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/changes/changes.h"
#include "pg/catalog/store/access.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "pg/table/table.h"
#include "scan/ledger_entries.h"

/* The changes of a lane become visible in the order of their ids. */
static bool
lacks_deletes(int64 table_id, Snapshot then, Snapshot now)
{
	bifang_foreach (const BifangChange, c, bifang_changes_pending(table_id, now, false))
		if (c->origin == NULL && c->id <= bifang_changes_lane_end(table_id, c->lane, then))
			return true;
	return false;
}

static bool
lacks_rows(const BifangLakeTable *row, Snapshot then)
{
	const BfIceTable *t;
	BfCoverage on_main;
	BfArena *a;

	if (bifang_catalog_some_ledgers(row->id, 0, 1, then) == NIL)
		return false;
	t = bifang_lake_table(CurrentMemoryContext, bifang_store_of_row(row), row->metadata_location);
	a = bifang_arena(CurrentMemoryContext, "coverage", BIFANG_ARENA_MAX_METADATA);
	BIFANG_CALL(bf_ice_covered_parquet, a, t, bf_ice_ref(t->metadata, BF_ICE_BRANCH_MAIN),
				&on_main);
	bifang_foreach (const BifangLedger, l,
					bifang_catalog_some_ledgers(row->id, on_main.whole_below, PG_INT32_MAX, then))
	{
		const BfRangeSet lost = bifang_ledger_lost(a, l),
						 *covered = bf_coverage_of(&on_main, l->id);

		if (bf_ledger_has_rows(l) &&
			BIFANG_RESULT(BfRangeSet, bf_entries_left, a, l->end_entry, &lost, covered).n > 0)
			return true;
	}
	return false;
}

bool
bifang_main_lacks(Oid relid, Snapshot then)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang unpublished");
	Snapshot now = RegisterSnapshot(bifang_newest_snapshot());
	BifangLakeTable row;
	BifangOptions o;
	bool lacks;

	bifang_options_get(relid, &o);
	lacks = bifang_table_is_managed(&o) && bifang_catalog_lookup(&o, now, &row) &&
			(lacks_deletes(row.id, then, now) || lacks_rows(&row, then));
	UnregisterSnapshot(now);
	bifang_scratch_end(scratch);
	return lacks;
}

bool
bifang_has_unpublished(const BifangLakeTable *row)
{
	Snapshot snap = RegisterSnapshot(bifang_newest_snapshot());
	const bool lacks = lacks_deletes(row->id, snap, snap) || lacks_rows(row, snap);

	UnregisterSnapshot(snap);
	return lacks;
}
