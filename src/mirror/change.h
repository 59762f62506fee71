/*
 * mirror/change.h: the values of one changed row (pgoutput.h), in the order of a shape's columns.
 */
#ifndef BF_MIRROR_CHANGE_H
#define BF_MIRROR_CHANGE_H

#include "mirror/pgoutput.h"
#include "mirror/shape.h"

/* Fills the unchanged values of the new row from the old one, as far as that has them. */
extern void bf_change_complete(BfPgChange *change, int32_t n);
/* Puts a row of the layout into n_columns `values`, by the positions from bf_shape_place. A column
 * that was added later is NULL. Returns `values`. */
extern BfPgValue *bf_change_arrange(const BfPgLayout *layout, const int *positions,
									const BfPgValue *sent, int32_t n_columns, BfPgValue *values);
/* Are the values at these positions known in both rows, and the same? */
extern bool bf_change_keeps(const BfPgValue *old, const BfPgValue *now, BfSourceIds positions);

#endif
