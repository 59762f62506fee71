/*
 * lake/inspect/refs.c: see refs.h.
 */
#include "lake/inspect/refs.h"

#include <string.h>

#include "base/text.h"
#include "iceberg/commit/commit_repair.h"
#include "iceberg/outside/outside.h"
#include "iceberg/spec/shared.h"
#include "iceberg/table/history.h"

/* The tag stands in for the branch bifang in other engines, and here the branch itself is shown. */
bool
bf_inspect_shows_ref(const BfIceMetadata *m, const BfIceRef *ref)
{
	return strcmp(ref->name, BF_ICE_THINNED_TAG) != 0 || bf_ice_is_local_copy(m);
}

BfStatus
bf_inspect_refs_at(BfArena *a, const BfIceMetadata *m, int64_t snapshot_id, const char **out,
				   BfError *err)
{
	BfBuffer *names;

	*out = NULL;
	BF_TRY(bf_buffer_new(a, INT32_MAX, &names, err));
	for (int32_t i = 0; i < m->refs.n; i++)
		if (m->refs.all[i].snapshot_id == snapshot_id && bf_inspect_shows_ref(m, &m->refs.all[i]))
			BF_TRY(bf_buffer_printf(names, err, "%s%s", names->len == 0 ? "" : ", ",
									m->refs.all[i].name));
	return names->len > 0 ? bf_text_end(names, out, err) : BF_OK;
}

int32_t
bf_inspect_overwrites(const BfIceMetadata *m, const BfIceSnapshot **out, int32_t n_max)
{
	const BfIceSnapshot *s = bf_ice_ref(m, BF_ICE_BRANCH_MAIN);
	int32_t n = 0;

	for (int32_t i = 0; s != NULL && i < m->snapshots.n && n < n_max; i++)
	{
		if (bf_ice_effect(s) == BF_ICE_OVERWRITES && bf_ice_summary(s, BF_ICE_REPAIR) == NULL)
			out[n++] = s;
		s = bf_ice_ancestor(m, s);
	}
	return n;
}
