/*
 * mirror/kept.h: the stored condition for the rows that a mirror keeps of dropped partitions.
 *
 * Each partition's condition follows a mark with its OID. NULL keeps no rows.
 */
#ifndef BF_MIRROR_KEPT_H
#define BF_MIRROR_KEPT_H

#include "base/bytes.h"
#include "mirror/shape.h"

#define BF_KEPT_MARK "/* %u */"
/* The kept rows without those of a condition. */
#define BF_KEPT_WITHOUT "(%s) AND (%s) IS NOT TRUE"
/* The kept rows that have a value in the column of that number; see bounds.h. */
#define BF_KEPT_WITH_VALUE "(%s) AND \1%d\2::text IS NOT NULL"

/* Was the leaf a partition in `old`, and is none in `now`? See bf_shape_has_dropped(). */
extern bool bf_kept_leaf_is_gone(const BfSourceShape *old, const BfSourceShape *now,
								 const BfSourceLeaf *leaf, bool by_bounds);
/* Appends the condition for the kept rows and those of another dropped leaf. */
extern BfStatus bf_kept_add(const char *kept, uint32_t leaf, const char *condition, BfBuffer *out,
							BfError *err) BF_MUST_CHECK;
extern bool bf_kept_has(const char *kept, uint32_t leaf);
/* Appends `kept` without the marks of a leaf that the source has again. The rows of `condition` are
 * then kept only for other leaves. */
extern BfStatus bf_kept_return(const char *kept, uint32_t leaf, const char *condition,
							   BfBuffer *out, BfError *err) BF_MUST_CHECK;
/* Could the kept rows and those of the condition be the same, judging by their text? */
extern bool bf_kept_may_meet(const char *kept, const char *condition);

#endif
