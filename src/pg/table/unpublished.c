/*
 * pg/table/unpublished.c: whether branch main lacks something that PostgreSQL has committed.
 *
 * The answer comes from catalog rows and the table's metadata file. No manifest is read.
 */
#include "pg/table/unpublished.h"

#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "iceberg/table/boundary.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/changes/changes.h"
#include "pg/catalog/log/tail.h"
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

/* A ledger, and the first of its entries that main lacks. */
typedef struct Lacking
{
	const BifangLedger *ledger;
	int64 first_entry;
} Lacking;

static List *
lacking_rows(const BifangLakeTable *row, Snapshot then)
{
	List *lacking = NIL;
	const BfIceTable *t;
	BfCoverage on_main;
	BfArena *a;

	if (bifang_catalog_some_ledgers(row->id, 0, 1, then) == NIL)
		return NIL;
	t = bifang_lake_table(CurrentMemoryContext, bifang_store_of_row(row), row->metadata_location);
	a = bifang_arena(CurrentMemoryContext, "coverage", BIFANG_ARENA_MAX_METADATA);
	BIFANG_CALL(bf_ice_covered_parquet, a, t, bf_ice_ref(t->metadata, BF_ICE_BRANCH_MAIN),
				&on_main);
	bifang_foreach (const BifangLedger, l,
					bifang_catalog_some_ledgers(row->id, on_main.whole_below, PG_INT32_MAX, then))
	{
		const BfRangeSet lost = bifang_ledger_lost(a, l),
						 *covered = bf_coverage_of(&on_main, l->id);
		BfRangeSet left = {0};

		if (bf_ledger_has_rows(l))
			BIFANG_CALL(bf_entries_left, a, l->end_entry, &lost, covered, &left);
		if (left.n > 0)
			lacking = lappend(lacking, BIFANG_NEW(Lacking, l, left.ranges[0].first));
	}
	return lacking;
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
	lacks = bifang_options_show_present(&o) && bifang_catalog_lookup(&o, now, &row) &&
			(lacks_deletes(row.id, then, now) || lacking_rows(&row, then) != NIL);
	UnregisterSnapshot(now);
	bifang_scratch_end(scratch);
	return lacks;
}

bool
bifang_has_unpublished(const BifangLakeTable *row)
{
	Snapshot snap = RegisterSnapshot(bifang_newest_snapshot());
	const bool lacks = lacks_deletes(row->id, snap, snap) || lacking_rows(row, snap) != NIL;

	UnregisterSnapshot(snap);
	return lacks;
}

/* Entries in a ledger's files have only the time of the last one that was written with them. */
static bool
add_times(const Lacking *rows, Snapshot snap, TimestampTz *first, TimestampTz *last)
{
	const BifangLedger *l = rows->ledger;
	const TimestampTz until = bifang_catalog_written_at(l->id, l->end_entry - 1, snap);
	TimestampTz since = l->created_at;

	if (rows->first_entry >= l->files_entry)
		since = bifang_catalog_tail_written_at(l->id, rows->first_entry, snap);
	else if (rows->first_entry > 0)
		since = PG_INT64_MAX;
	*first = Min(*first, since);
	*last = Max(*last, until);
	return since != PG_INT64_MAX;
}

bool
bifang_unpublished_times(const BifangLakeTable *row, TimestampTz *first, TimestampTz *last)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang unpublished");
	const TimestampTz now = GetCurrentTimestamp();
	Snapshot snap = RegisterSnapshot(bifang_newest_snapshot());
	bool knows_first = true;

	*first = now;
	*last = 0;
	bifang_foreach (const BifangChange, c, bifang_changes_pending(row->id, snap, false))
	{
		*first = Min(*first, c->made_at);
		*last = Max(*last, c->made_at);
	}
	bifang_foreach (const Lacking, rows, lacking_rows(row, snap))
		knows_first &= add_times(rows, snap, first, last);
	*last = Min(Max(*last, *first), now);
	UnregisterSnapshot(snap);
	bifang_scratch_end(scratch);
	return knows_first;
}
