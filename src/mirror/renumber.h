/*
 * mirror/renumber.h: matches the columns of a stored table definition to a source table that was
 * restored or recreated, and so may have other attribute numbers.
 */
#ifndef BF_MIRROR_RENUMBER_H
#define BF_MIRROR_RENUMBER_H

#include "mirror/shape.h"

/*
 * Returns the column of `now` that corresponds to the stored column `c`, or NULL if it was dropped.
 * Columns are matched by name. If the name is gone, a column with the same number and a new name
 * counts as renamed.
 */
extern const BfSourceColumn *
bf_column_successor(const BfSourceShape *stored, const BfSourceShape *now, const BfSourceColumn *c);
/*
 * Copies the stored columns to `out`, with the attribute numbers that they have in `now`. `out`
 * needs room for all stored columns. A dropped column gets 0 if another column has its number.
 */
extern void
bf_shape_renumber(const BfSourceShape *stored, const BfSourceShape *now, BfSourceColumn *out);

#endif
