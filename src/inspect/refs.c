/*
 * inspect/refs.c: see refs.h.
 */
#include "inspect/refs.h"

#include <string.h>

#include "base/text.h"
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
