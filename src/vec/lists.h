/*
 * vec/lists.h: lists within lists.
 */
#ifndef BF_VEC_LISTS_H
#define BF_VEC_LISTS_H

#include "vec/batch.h"

/* The field inside all *levels of lists. */
extern const BfField *bf_field_innermost(const BfField *f, int32_t *levels);
/* The vector inside so many levels, and the rows of it that belong to rows [*first, *end) of v. */
extern const BfVector *
bf_vector_innermost(const BfVector *v, int32_t levels, int32_t *first, int32_t *end);
/* Sets the length of a row's lists on each level, or -1 on the levels inside an empty list. Returns
 * false if the lists of one level differ in length, or if an inner list is NULL. */
extern bool bf_vector_dimensions(const BfVector *v, int32_t row, int32_t levels, int32_t *lengths);

#endif
