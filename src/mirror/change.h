/*
 * mirror/change.h: the values of one changed row (pgoutput.h), in the order of a shape's columns.
 */
#ifndef BF_MIRROR_CHANGE_H
#define BF_MIRROR_CHANGE_H

#include "mirror/pgoutput.h"
#include "mirror/shape.h"

/* Fills the unchanged values of the new row from the old one, as far as that has them. */
extern void bf_change_complete(BfPgChange *change, int32_t n);
/* Puts a row of the layout into `values`, in the order of the shape's columns, by the positions
 * from bf_shape_place. A column that was added later has its initial value. Returns `values`. */
extern BfPgValue *
bf_change_arrange(const BfPgLayout *layout, const int *positions, const BfPgValue *sent,
				  const BfSourceShape *shape, BfPgValue *values);
/* Are the values at these positions known in both rows, and the same? */
extern bool bf_change_keeps(const BfPgValue *old, const BfPgValue *now, BfSourceIds positions);
extern bool bf_value_is_ascii(const BfPgValue *text);

#endif
