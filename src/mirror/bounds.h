/*
 * mirror/bounds.h: the bounds of a source's partition, as a condition on the mirror.
 *
 * A condition is SQL with \1<attribute number of the source>\2 for each column, so it outlives a
 * rename. Only constants of a source's text get into it.
 */
#ifndef BF_MIRROR_BOUNDS_H
#define BF_MIRROR_BOUNDS_H

#include "base/bytes.h"
#include "mirror/shape.h"

#define BF_BOUND_COLUMN_BEGIN '\1'
#define BF_BOUND_COLUMN_END '\2'

/* A source, and how its mirror stores the columns. */
typedef struct BfSourcePartitions
{
	const BfSourceShape *shape;
	BfSourceIds for_lists;	/* the columns whose equal values are equal in the mirror too */
	BfSourceIds for_ranges; /* the columns whose values also have the same order there */
	bool maps_values;		/* the mirror replaces values that the lake cannot hold */
} BfSourcePartitions;

/* These functions append nothing if the mirror's values do not tell the rows. They read bounds as
 * pg_get_expr() writes them with standard_conforming_strings. Stored conditions are compared by
 * their text, so that must not change. */

/* Appends the condition of one leaf. A leaf below exact bounds, such as one of a day's hash
 * partitions, has the condition of those if all leaves there are `together`. */
extern BfStatus bf_leaf_sql(BfSourcePartitions b, const BfSourceLeaf *leaf, BfSourceIds together,
							BfBuffer *out, BfError *err) BF_MUST_CHECK;
/* Appends the condition of the leaves with these OIDs. */
extern BfStatus
bf_leaves_sql(BfSourcePartitions b, BfSourceIds leaves, BfBuffer *out, BfError *err) BF_MUST_CHECK;

/* Reads the column at a BF_BOUND_COLUMN_BEGIN of a condition. NULL: the shape lacks it. */
extern const BfSourceColumn *
bf_bound_column(const BfSourceShape *shape, const char *at, const char **behind);
/* Appends the condition for its columns' successors (renumber.h), or nothing if one has none. */
extern BfStatus
bf_bounds_renumber(const char *condition, const BfSourceShape *old, const BfSourceShape *now,
				   BfBuffer *out, BfError *err) BF_MUST_CHECK;

#endif
