/*
 * pg/outside/conflict.c: commits of other engines against our pending changes.
 *
 * In this database's catalog a trigger refuses a commit that conflicts (change/guard.c). An outside
 * catalog takes it, so it is found afterwards. For rows of data files, scan/follow/ decides.
 *
 * A pending change of a ledger is wrong if main has its rows and it has no copies for them: it was
 * made while main was set back.
 */
#include "pg/outside/internal.h"

#include "miscadmin.h"

#include "base/map.h"
#include "iceberg/table/boundary.h"
#include "pg/catalog/cache.h"
#include "pg/scan/read/taken.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"
#include "scan/ledger_entries.h"

int64
bifang_outside_newest_seen(const List *changes)
{
	int64 seen = -1;

	bifang_foreach (const BifangChange, c, changes)
		if (c->source.file != NULL)
			seen = Max(seen, c->snapshot_id);
	return seen;
}

static bool
takes_covered(BfArena *a, const BifangChange *c, const BfRangeSet *covered, Snapshot snap)
{
	const BifangTouched one = {.source = c->source,
							   .changes = list_make1(unconstify(BifangChange *, c))};
	const BfRows *rows = c->kind == BIFANG_CHANGE_TRUNCATE ? bifang_truncated_entries(a, c, snap)
														   : bifang_touched_rows(a, &one, snap);

	return BIFANG_RESULT(bool, bf_entries_overlap, covered, rows);
}

void
bifang_outside_check_log(const BifangLakeTable *row, BfStore *store, const char *metadata_path,
						 const List *changes, Snapshot snap)
{
	/* A digest of the last file and changes that passed, so that queries do not repeat the work. */
	static uint64 passed = 0;
	uint64 digest = bf_hash(0, metadata_path, strlen(metadata_path));
	List *of_log = NIL;
	const BfIceTable *t;
	BfCoverage covered;
	BfArena *a;

	bifang_foreach (BifangChange, c, changes)
	{
		if (c->source.file != NULL || c->kind == BIFANG_CHANGE_AFTER || c->copied)
			continue;
		of_log = lappend(of_log, c);
		digest = bf_hash(digest, &c->id, sizeof c->id);
	}
	if (of_log == NIL || digest == passed)
		return;
	t = bifang_lake_table(CurrentMemoryContext, store, metadata_path);
	a = bifang_arena(CurrentMemoryContext, "deleted entries", BIFANG_ARENA_MAX_SCAN);
	BIFANG_CALL(bf_ice_covered_parquet, a, t, bf_ice_ref(t->metadata, BF_ICE_BRANCH_MAIN),
				&covered);
	bifang_foreach (const BifangChange, c, of_log)
	{
		const BfRangeSet *ranges = bf_coverage_of(&covered, c->source.key);

		CHECK_FOR_INTERRUPTS();
		if (ranges->n > 0 && takes_covered(a, c, ranges, snap))
			bifang_outside_conflict(
				row,
				psprintf("main was set to snapshot " INT64_FORMAT
						 ", which has rows that were deleted or updated here while it was set back",
						 t->metadata->snapshots.current_id));
	}
	bifang_arena_free(a);
	passed = digest;
}
