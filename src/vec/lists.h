/*
 * vec/lists.h: the elements and dimensions of nested lists.
 */
#ifndef BF_VEC_LISTS_H
#define BF_VEC_LISTS_H

#include "vec/batch.h"

/* Returns the element field inside all nested lists, and sets *levels to their depth. */
extern const BfField *bf_field_innermost(const BfField *f, int32_t *levels);
/*
 * Returns the vector of elements `levels` lists deep, and maps the rows [*first, *end) of v to
 * their range in that vector.
 */
extern const BfVector *
bf_vector_innermost(const BfVector *v, int32_t levels, int32_t *first, int32_t *end);
/* Sets the length of a row's lists on each level, or -1 on the levels inside an empty list. Returns
 * false if the lists of one level differ in length, or if an inner list is NULL. */
extern bool bf_vector_dimensions(const BfVector *v, int32_t row, int32_t levels, int32_t *lengths);

#endif
