/*
 * iceberg/commit/relabeled.c: see relabeled.h.
 */
#include "iceberg/commit/relabeled.h"

#include <stdio.h>

#include "iceberg/commit/commit.h"

#define RELABELED_KEY "bifang.relabeled-ms"
#define NUMBER_BYTES sizeof "-9223372036854775808"

BfStatus
bf_ice_note_relabeled(BfArena *a, const BfIceTable *t, const char **metadata_path, BfError *err)
{
	const BfIceSnapshot *head = bf_ice_ref(t->metadata, BF_ICE_BRANCH_MAIN);
	char ms[NUMBER_BYTES];

	*metadata_path = NULL;
	if (head == NULL)
		return BF_OK;
	(void) snprintf(ms, sizeof ms, "%lld", (long long) head->timestamp_ms);
	return bf_ice_set_property(a, t, RELABELED_KEY, ms, metadata_path, err);
}

bool
bf_ice_has_former_labels(const BfIceMetadata *m, const BfIcePoint *at)
{
	return at->past && (at->main != NULL ? at->main->timestamp_ms : 0) <
						   bf_ice_property_number(m, RELABELED_KEY, 0, INT64_MAX, 0);
}
