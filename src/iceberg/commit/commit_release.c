/*
 * Ledgers that no snapshot needs: none names a logical file of them that would be read, and main
 * could be set back to any without their rows counting again.
 */
#include "iceberg/table/boundary.h"
#include "iceberg/commit/commit_internal.h"

BfStatus
bf_ice_releasable(BfArena *a, const BfIceTable *t, BfCoverage *ended, BfError *err)
{
	const BfIceMetadata *m = t->metadata;

	if (m->snapshots.current_id == -1)
		ended->n = 0;
	for (int32_t i = 0; i < m->snapshots.n && ended->n > 0; i++)
	{
		const BfIceSnapshot *s = &m->snapshots.all[i];
		bool tells = bf_ice_summary(s, BF_ICE_COVERED_PARQUET) != NULL;
		BfArenaMark mark = bf_arena_mark(a);
		BfCoverage covered = {.n = 0};

		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
		/* It covers what its parent does, which is asked too. */
		if (!tells && bf_ice_snapshot(m, s->parent_id) != NULL)
			continue;
		/* One of our branch that does not tell is from before any Parquet. */
		if (tells || bf_ice_summary(s, BF_ICE_COVERED) == NULL)
			BF_TRY(bf_ice_covered_parquet(a, t, s, &covered, err));
		bf_coverage_cut(ended, &covered);
		bf_arena_rewind(a, mark);
	}
	return BF_OK;
}

BfStatus
bf_ice_release(BfArena *a, const BfIceTable *t, int64_t below, const char **metadata_path,
			   BfError *err)
{
	json_t *properties;
	BfIceLedgerDeletes deletes;
	BfiCommit c;

	BF_ASSERT(below > 0 && t->metadata->snapshots.current_id != -1);
	bfi_commit_init(&c, a, t, NULL, 0);
	BF_TRY(bfi_commit_begin(&c, err));
	BF_TRY(bfi_json_child(c.root, "properties", false, &properties, err));
	if (below > bf_ice_released(t->metadata))
		BF_TRY(bfi_commit_set_count(properties, BF_ICE_RELEASED, below, err));
	BF_TRY(bf_ice_ledger_deletes(a, t->metadata, NULL, &deletes, err));
	if (deletes.n == 0)
		return bfi_commit_publish(&c, metadata_path, err);
	for (; deletes.n > 0 && deletes.items[0].ledger_id < below; deletes.n--)
		deletes.items++;
	BF_TRY(bfi_commit_set_ledger_deletes(&c, &deletes, err));
	return bfi_commit_publish(&c, metadata_path, err);
}
