/*
 * mirror/renumber.h: a stored shape after its table was restored or made again.
 */
#ifndef BF_MIRROR_RENUMBER_H
#define BF_MIRROR_RENUMBER_H

#include "mirror/shape.h"

/* The column that a stored one is now. One whose name is gone was renamed if its number has a new
 * name. NULL: it was dropped. */
extern const BfSourceColumn *
bf_column_successor(const BfSourceShape *stored, const BfSourceShape *now, const BfSourceColumn *c);
/* Copies the stored columns into room for as many, with the numbers that they have now. A dropped
 * one gets 0 if another column has its number. */
extern void
bf_shape_renumber(const BfSourceShape *stored, const BfSourceShape *now, BfSourceColumn *out);

#endif
