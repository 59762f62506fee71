/*
 * mirror/bounds.h: turns the bounds of a source table's partition into an SQL condition that
 * selects the partition's rows in the mirror.
 *
 * A condition writes each column as \1<attribute number in the source>\2, so it survives a rename.
 * Of the text that the source sends, only constants get into a condition.
 */
#ifndef BF_MIRROR_BOUNDS_H
#define BF_MIRROR_BOUNDS_H

#include "base/bytes.h"
#include "mirror/shape.h"

#define BF_BOUND_COLUMN_BEGIN '\1'
#define BF_BOUND_COLUMN_END '\2'

/* A partitioned source table, and the columns whose bounds can be tested in its mirror. */
typedef struct BfSourcePartitions
{
	const BfSourceShape *shape;
	/* columns usable for list bounds: equal values stay equal in the mirror */
	BfSourceIds for_lists;
	BfSourceIds for_ranges; /* columns usable for range bounds: values also keep their order */
	bool maps_values;		/* the mirror replaces values that the lake cannot hold */
} BfSourcePartitions;

/*
 * The next two functions build conditions from partition bounds. They append nothing if the
 * mirror's values cannot identify the partition's rows. They read bounds as pg_get_expr() writes
 * them with standard_conforming_strings. Stored conditions are compared as text, so the output must
 * not change.
 */

/*
 * Appends the condition that selects the rows of one leaf partition. If only an ancestor's bounds
 * can be expressed, as for a hash partition of one day, the leaf gets the ancestor's condition,
 * provided that `together` lists all leaves below that ancestor.
 */
extern BfStatus bf_leaf_sql(BfSourcePartitions b, const BfSourceLeaf *leaf, BfSourceIds together,
							BfBuffer *out, BfError *err) BF_MUST_CHECK;
/*
 * Appends the condition that selects the rows of the leaf partitions with these OIDs, or nothing if
 * the bounds of one of them cannot be expressed.
 */
extern BfStatus
bf_leaves_sql(BfSourcePartitions b, BfSourceIds leaves, BfBuffer *out, BfError *err) BF_MUST_CHECK;

/*
 * Returns the source column that a partition's condition refers to at `at`, or NULL if the shape
 * lacks that column. `at` points to a BF_BOUND_COLUMN_BEGIN, and *behind is set to the text after
 * the reference.
 */
extern const BfSourceColumn *
bf_bound_column(const BfSourceShape *shape, const char *at, const char **behind);
/*
 * Appends a partition's condition with its attribute numbers translated from the table definition
 * `old` to `now` (renumber.h). Appends nothing if one of its columns was dropped, or has both
 * another name and another type.
 */
extern BfStatus
bf_bounds_renumber(const char *condition, const BfSourceShape *old, const BfSourceShape *now,
				   BfBuffer *out, BfError *err) BF_MUST_CHECK;

#endif
