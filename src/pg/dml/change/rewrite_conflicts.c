/*
 * pg/dml/change/rewrite_conflicts.c: transactions that delete or lock one row on both sides of a
 * rewrite.
 *
 * They know the row by two places, so neither waits for the other. Each statement stores the
 * digests of its rows (row_digests.c), and then looks at those of the others. So the later one
 * raises 40001.
 */
#include "pg/dml/change/internal.h"

#include "utils/snapmgr.h"

#include "read/row_digest/statement.h"
#include "pg/catalog/changes/changes.h"
#include "pg/catalog/changes/row_digests.h"
#include "pg/server/error.h"
#include "pg/server/lists.h"

static void
add_locked(BfMap *rivals, const BifangClaimant *c, bool exclusive)
{
	bifang_foreach (BfDigestRecord, record,
					bifang_row_digests_of_locks(rivals->arena, c->table_id, exclusive))
		if (record->seen != c->seen)
			BIFANG_CALL(bf_digest_concurrent_add, rivals, record);
}

/* Returns the changes that the snapshot does not see. Their copies are included, because a row that
 * was deleted in the log has its digest only there. */
static List *
unseen_changes(int64 table_id, Snapshot seen, Snapshot dirty)
{
	List *changes = bifang_changes_between(table_id, seen, dirty);
	const int n = list_length(changes);

	for (int i = 0; i < n; i++)
	{
		const BifangChange *first = list_nth(changes, i);

		if (i > 0 && ((const BifangChange *) list_nth(changes, i - 1))->lane == first->lane)
			continue;
		bifang_foreach (BifangChange, copy,
						bifang_changes_of_lane(table_id, bf_change_lane_of_copies(first->lane),
											   first->id, PG_INT64_MAX, dirty))
			if (copy->statement_id >= first->id)
				changes = lappend(changes, copy);
	}
	return changes;
}

void
bifang_rewrite_conflicts_find(BfArena *a, const BifangClaimant *c, BfMap *out)
{
	SnapshotData dirty;

	InitDirtySnapshot(dirty);
	bf_map_init(out, a, 0);
	bifang_foreach (const BifangChange, other, unseen_changes(c->table_id, c->snap, &dirty))
	{
		BfDigestRecord r;

		if (other->source.file != NULL && other->snapshot_id != c->seen &&
			other->statement_id != c->statement_id &&
			bifang_row_digests_find(a, other->id, &dirty, &r) && (r.has_values || !c->is_upsert))
			BIFANG_CALL(bf_digest_concurrent_add, out, &r);
	}
	add_locked(out, c, true);
	if (!c->shares)
		add_locked(out, c, false);
}

void
bifang_rewrite_conflicts_check(const BfMap *rivals, const BfDigestRecord *own)
{
	bool met = BIFANG_RESULT(bool, bf_digest_concurrent_overlap, rivals, own);

	if (met)
		ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
						errmsg("could not serialize access due to concurrent update"),
						errdetail("Another transaction has changed or locked one of the rows, and "
								  "another engine has rewritten its data file in between."),
						errhint("Run the transaction again.")));
}
