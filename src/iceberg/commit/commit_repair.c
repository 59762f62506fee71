/*
 * iceberg/commit/commit_repair.c: see commit_repair.h.
 */
#include "iceberg/commit/commit_repair.h"

#include "iceberg/commit/commit_internal.h"

BfStatus
bf_ice_set_ledger_deletes(BfArena *a, const BfIceTable *t, const BfIceLedgerDeletes *d,
						  const char **metadata_path, BfError *err)
{
	BfiCommit c;

	bfi_commit_init(&c, a, t, NULL, 0);
	BF_TRY(bfi_commit_begin(&c, err));
	BF_TRY(bfi_commit_set_ledger_deletes(&c, d, err));
	/* Without the property, readers would take the vectors that the branch's head names. */
	if (d->n == 0)
		BF_TRY(bfi_json_set(json_object_get(c.root, "properties"), BF_ICE_DELETED_ENTRIES,
							json_string(""), err));
	return bfi_commit_publish(&c, metadata_path, err);
}

BfStatus
bf_ice_drop_private_branch(BfArena *a, const BfIceTable *t, const char **metadata_path,
						   BfError *err)
{
	json_t *snapshots;
	BfiCommit c;

	bfi_commit_init(&c, a, t, NULL, 0);
	BF_TRY(bfi_commit_begin(&c, err));
	BF_NEVER(err, !c.private_branch);
	snapshots = json_object_get(c.root, "snapshots");
	for (size_t i = json_array_size(snapshots); i-- > 0;)
		if (json_object_get(json_object_get(json_array_get(snapshots, i), "summary"),
							BF_ICE_COVERED) != NULL)
			(void) json_array_remove(snapshots, i);
	(void) json_object_del(json_object_get(c.root, "refs"), BF_ICE_BRANCH_BIFANG);
	return bfi_commit_publish(&c, metadata_path, err);
}
