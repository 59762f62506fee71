/*
 * mirror/change.h: the values of one changed row (pgoutput.h), in the source table's column order.
 */
#ifndef BF_MIRROR_CHANGE_H
#define BF_MIRROR_CHANGE_H

#include "mirror/pgoutput.h"
#include "mirror/shape.h"

/* Fills in the new row's unchanged TOAST values from the old row, where the old row has them. */
extern void bf_change_complete(BfPgChange *change, int32_t n);
/*
 * Reorders the decoded row `sent` into `values`, in the order of the shape's columns. `positions`
 * comes from bf_shape_map_columns(). A column that is newer than the row gets its initial default.
 * Returns `values`.
 */
extern BfPgValue *
bf_change_arrange(const BfPgLayout *layout, const int *positions, const BfPgValue *sent,
				  const BfSourceShape *shape, BfPgValue *values);
/* True if both rows have the same known, non-NULL values at these column positions. */
extern bool
bf_change_values_equal(const BfPgValue *old, const BfPgValue *now, BfSourceIds positions);
extern bool bf_value_is_ascii(const BfPgValue *text);

#endif
