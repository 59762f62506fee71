/*
 * vec/packed.h: rows as bytes and back, and keys that memcmp orders: what a sort moves around.
 *
 * A row is its values one after the other, each
 *
 *     0                              NULL
 *     1, the bytes of its storage    numbers, dates, times
 *     1, uint32 length, the bytes    text and its kin
 *     1, its members                 a struct
 *     1, uint32 count, its items     a list; of a map key, value, key, value...
 *
 * A key is, for each of its values, a byte 0 or 255 for a NULL that comes first or last, or
 *
 *     integers    128 + n for one of n bytes, 127 - n for a negative one; the bytes, big-endian
 *     floats      as the integer that their bits are ordered like: -0 before 0, NaN last
 *     bytes       128; the bytes with 0 written as 0 255; 0 0
 *
 * with all bits turned where the order descends. Small numbers are short, so that a sort which
 * looks at the first eight bytes seldom needs more. Neither is stored beyond a sort, or checked.
 */
#ifndef BF_VEC_PACKED_H
#define BF_VEC_PACKED_H

#include "vec/batch.h"

/* Appends; the value is of a type that Iceberg sorts by. */
extern BfStatus bf_packed_key(BfBuffer *out, const BfValue *v, bool descending, bool nulls_first,
							  BfError *err) BF_MUST_CHECK;
/* Appends; vectors have any form. */
extern BfStatus
bf_packed_row(BfBuffer *out, const BfBatch *b, int32_t row, BfError *err) BF_MUST_CHECK;

/* Makes a batch of bf_batch_new empty. */
extern void bf_packed_clear(BfBatch *b);
/* Gives it one more row, whose views point into `row`. Children grow in `a`. */
extern BfStatus
bf_packed_append(BfArena *a, BfBatch *b, const uint8_t *row, BfError *err) BF_MUST_CHECK;

#endif
