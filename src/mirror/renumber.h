/*
 * mirror/renumber.h: a stored shape after its table was restored or made again.
 */
#ifndef BF_MIRROR_RENUMBER_H
#define BF_MIRROR_RENUMBER_H

#include "mirror/shape.h"

/* Copies the stored columns into room for as many, with the numbers that they have now. A column
 * whose name is gone was renamed if its number has a new name. Else it was dropped, and gets 0. */
extern void
bf_shape_renumber(const BfSourceShape *stored, const BfSourceShape *now, BfSourceColumn *out);

#endif
