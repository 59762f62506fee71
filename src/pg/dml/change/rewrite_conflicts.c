/*
 * pg/dml/change/rewrite_conflicts.c: see rewrite_conflicts.h.
 */
#include "pg/dml/change/rewrite_conflicts.h"

#include "miscadmin.h"
#include "utils/snapmgr.h"

#include "pg/catalog/changes/changes.h"
#include "pg/catalog/changes/row_digests.h"
#include "pg/server/error.h"
#include "pg/server/lists.h"

/* Row ids are left aside, because not every engine keeps them. */
static const BfRowDigest *
digest_of(const BfDigestRecord *r, int64 i)
{
	return r->scheme.kind == BF_DIGEST_KEY ? &r->digests.all[i].identity
										   : &r->digests.all[i].values;
}

/* Files that one snapshot has added exist side by side, so their rows are different ones. */
static void
add_rows(BfMap *rivals, const BfDigestRecord *r)
{
	BfError err = {0};
	int64_t *unused;

	for (int64 i = 0; i < r->digests.n; i++)
	{
		const BfRowDigest *digest = digest_of(r, i);

		CHECK_FOR_INTERRUPTS();
		BIFANG_CHECK(bf_map_put_borrowed(rivals, digest, sizeof *digest,
										 bf_map_hash(rivals, digest, sizeof *digest),
										 r->file_sequence, &unused, &err),
					 &err);
	}
}

static void
add_locked(BfMap *rivals, const BifangClaimant *c, bool exclusive)
{
	ListCell *lc;

	foreach (lc, bifang_row_digests_of_locks(rivals->arena, c->table_id, exclusive))
		if (((const BfDigestRecord *) lfirst(lc))->seen != c->seen)
			add_rows(rivals, lfirst(lc));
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
		ListCell *lc;

		if (i > 0 && ((const BifangChange *) list_nth(changes, i - 1))->lane == first->lane)
			continue;
		foreach (lc, bifang_changes_of_lane(table_id, bifang_lane_of_copies(first->lane), first->id,
											PG_INT64_MAX, dirty))
			if (((const BifangChange *) lfirst(lc))->statement_id >= first->id)
				changes = lappend(changes, lfirst(lc));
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
			add_rows(out, &r);
	}
	add_locked(out, c, true);
	if (!c->shares)
		add_locked(out, c, false);
}

void
bifang_rewrite_conflicts_check(const BfMap *rivals, const BfDigestRecord *own)
{
	for (int64 i = 0; i < own->digests.n; i++)
	{
		const BfRowDigest *digest = digest_of(own, i);
		const int64_t *file_sequence = bf_map_find(rivals, digest, sizeof *digest,
												   bf_map_hash(rivals, digest, sizeof *digest));

		CHECK_FOR_INTERRUPTS();
		if (file_sequence != NULL && *file_sequence != own->file_sequence)
			ereport(ERROR,
					(errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
					 errmsg("could not serialize access due to concurrent update"),
					 errdetail("Another transaction has changed or locked one of the rows, and "
							   "another engine has rewritten its data file in between."),
					 errhint("Run the transaction again.")));
	}
}
