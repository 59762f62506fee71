/*
 * mirror/dropped_partitions.c: see dropped_partitions.h.
 */
#include "mirror/dropped_partitions.h"

#include <stdio.h>
#include <string.h>

#define MARK_BYTES sizeof "/* 4294967295 */"

/* If the root has kept its OID, a leaf with the same bounds may well be another table. */
bool
bf_kept_leaf_is_gone(const BfSourceShape *old, const BfSourceShape *now, const BfSourceLeaf *leaf,
					 bool by_bounds)
{
	return leaf->n_bounds > 0 &&
		   (bf_shape_has_dropped(now, leaf, by_bounds) ||
			(old->relid == now->relid && bf_shape_leaf(now, leaf->relid) == NULL));
}

BfStatus
bf_kept_add(const char *kept, uint32_t leaf, const char *condition, BfBuffer *out, BfError *err)
{
	if (kept != NULL)
		BF_TRY(bf_buffer_printf(out, err, "%s OR ", kept));
	return bf_buffer_printf(out, err, BF_KEPT_MARK " %s", leaf, condition);
}

bool
bf_kept_has(const char *kept, uint32_t leaf)
{
	char mark[MARK_BYTES];

	(void) snprintf(mark, sizeof mark, BF_KEPT_MARK, leaf);
	return kept != NULL && strstr(kept, mark) != NULL;
}

/* A leaf's condition has no OR outside parentheses. */
BfStatus
bf_kept_reattach(const char *kept, uint32_t leaf, const char *condition, BfBuffer *out,
				 BfError *err)
{
	char mark[MARK_BYTES];

	(void) snprintf(mark, sizeof mark, BF_KEPT_MARK, leaf);
	for (const char *at; (at = strstr(kept, mark)) != NULL; kept = at + strlen(mark))
		BF_TRY(bf_buffer_printf(out, err, "%.*s(%s) IS NOT TRUE AND", (int) (at - kept), kept,
								condition));
	return bf_buffer_printf(out, err, "%s", kept);
}

bool
bf_kept_may_overlap(const char *kept, const char *condition)
{
	return kept != NULL && (strstr(kept, "IS NOT TRUE") != NULL || strstr(kept, condition) != NULL);
}
