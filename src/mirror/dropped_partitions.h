/*
 * mirror/dropped_partitions.h: the stored SQL condition that selects the rows of dropped
 * partitions, for a mirror that keeps such rows.
 *
 * Each partition's condition follows a marker: an SQL comment with the partition's OID. A NULL
 * condition means that no rows are kept.
 */
#ifndef BF_MIRROR_DROPPED_PARTITIONS_H
#define BF_MIRROR_DROPPED_PARTITIONS_H

#include "base/bytes.h"
#include "mirror/shape.h"

#define BF_KEPT_MARK "/* %u */"
/* Format of the SQL for the rows that meet a first condition, but not a second. */
#define BF_KEPT_WITHOUT "(%s) AND (%s) IS NOT TRUE"
/*
 * Format of the SQL for the rows of dropped partitions that are not NULL in a column, given by
 * number (bounds.h).
 */
#define BF_KEPT_WITH_VALUE "(%s) AND \1%d\2::text IS NOT NULL"

/*
 * True if the leaf was a partition in `old`, but is not in `now`. With `by_bounds`, a restored
 * table's partition with the same bounds counts as that leaf.
 */
extern bool bf_kept_leaf_is_gone(const BfSourceShape *old, const BfSourceShape *now,
								 const BfSourceLeaf *leaf, bool by_bounds);
/*
 * Appends `kept`, the SQL condition for the rows of dropped partitions, extended by the `condition`
 * of a newly dropped partition.
 */
extern BfStatus bf_kept_add(const char *kept, uint32_t leaf, const char *condition, BfBuffer *out,
							BfError *err) BF_MUST_CHECK;

/* True if `kept`, the condition for dropped partitions' rows, lists this leaf. False for NULL. */
extern bool bf_kept_has(const char *kept, uint32_t leaf);
/*
 * Appends `kept`, the condition for dropped partitions' rows, without a partition that the source
 * has attached again. Rows that meet that partition's `condition` are then kept only if another
 * dropped partition covers them.
 */
extern BfStatus bf_kept_reattach(const char *kept, uint32_t leaf, const char *condition,
								 BfBuffer *out, BfError *err) BF_MUST_CHECK;
/* True if the conditions `kept` and `condition` may select common rows, judging by their text. */
extern bool bf_kept_may_overlap(const char *kept, const char *condition);

#endif
