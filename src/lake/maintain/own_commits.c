/*
 * lake/maintain/own_commits.c: see own_commits.h.
 */
#include "lake/maintain/own_commits.h"

#include <string.h>

#include "iceberg/commit/commit.h"
#include "iceberg/outside/outside.h"
#include "iceberg/table/history.h"
#include "iceberg/table/private.h"

bool
bf_has_our_commits(const BfIceMetadata *m)
{
	return bf_ice_property(m, BF_ICE_PRIVATE_BRANCH) != NULL ||
		   bf_ice_property(m, BF_ICE_COVERED) != NULL ||
		   bf_ice_ref(m, BF_ICE_BRANCH_BIFANG) != NULL;
}

bool
bf_has_undelivered_deletes(const BfIceMetadata *m)
{
	for (int32_t i = 0; bf_ice_is_local_copy(m) && i < m->snapshots.n; i++)
	{
		const BfIceSnapshot *s = &m->snapshots.all[i];

		if (s->sequence_number > bf_ice_local_sequence(m) && !bf_ice_is_of_bifang(s) &&
			bf_ice_changes(s) > 0)
			return true;
	}
	return false;
}

bool
bf_file_is_undelivered(const BfIceMetadata *m, const BfIceDataFile *f)
{
	const BfIceSnapshot *s = f->logical ? NULL : bf_ice_snapshot(m, f->snapshot_id);

	return s != NULL && !bf_ice_is_foreign(s) && s->sequence_number > bf_ice_local_sequence(m) &&
		   s->operation != NULL && strcmp(s->operation, "replace") != 0;
}
