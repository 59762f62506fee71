/*
 * vec/fill.h: nested vectors, filled row by row.
 *
 * The vector is flat and has its own buffers and children (bf_vector_init_field). Rows are put in
 * ascending order; where the items of one begin is where those of the row before end, so nothing
 * else has to be remembered, and a row may be begun again.
 *
 *     bf_fill_begin(v, row, true);
 *     bf_fill_items(a, v, row, 2, &first, err);      then rows first, first + 1 of the children
 *     bf_fill_end(v, row + 1);
 */
#ifndef BF_VEC_FILL_H
#define BF_VEC_FILL_H

#include "vec/batch.h"

/* Items of all rows of a vector. */
#define BF_FILL_ITEMS_MAX (1 << 28)

/* A batch whose nested vectors have room for BF_BATCH_ROWS rows, and the others for `room`. */
extern BfStatus bf_fill_batch_new(BfArena *a, const BfField *fields, int32_t n, int32_t room,
								  BfBatch **out, BfError *err) BF_MUST_CHECK;
/* Room for n rows, in the members of a struct too; what is there stays. */
extern BfStatus bf_fill_reserve(BfArena *a, BfVector *v, int32_t n, BfError *err) BF_MUST_CHECK;
/* A NULL is complete then, with NULL members; a list or map is empty. */
extern void bf_fill_begin(BfVector *v, int32_t row, bool valid);
/* The row's list or map gets n more items, which are the children's rows from *first on. */
extern BfStatus bf_fill_items(BfArena *a, BfVector *v, int32_t row, int64_t n, int32_t *first,
							  BfError *err) BF_MUST_CHECK;
/* The vector has n rows, and its children what belongs to them. */
extern void bf_fill_end(BfVector *v, int32_t n);

#endif
