/*
 * engine/sort/order.h: an order of rows, and the sort of rows that are in memory.
 *
 * Floats are ordered as in SQL: NaN above all, and -0 equal to 0.
 */
#ifndef BF_ENGINE_SORT_ORDER_H
#define BF_ENGINE_SORT_ORDER_H

#include "engine/compute/aggregate.h"
#include "engine/compute/columns.h"

/* Bytes of working memory that the sort needs for each row, beside the row's columns. */
#define BF_ORDER_BYTES_PER_ROW 32
/*
 * The radix sort takes WORD_BYTES of a text at a time. Texts that share their first DEPTH_MAX bytes
 * are sorted by comparison.
 */
#define BF_ORDER_WORD_BYTES 7
#define BF_ORDER_DEPTH_MAX 70

typedef struct BfSortKey
{
	int32_t lane;
	bool descending;
	bool nulls_first;
	const BfCollation *collation; /* compares BYTES values; borrowed; NULL means memcmp */
} BfSortKey;

typedef struct BfOrder
{
	int32_t n_keys;
	const BfSortKey *keys; /* the sort keys, most significant first; borrowed */
} BfOrder;

/* True if a key's collation can only be called on the main thread. */
extern bool bf_order_needs_owner(BfOrder order);

/* Compares two texts by a sort key. *result is negative if a comes first, and 0 if they tie. */
static inline BfStatus
bf_order_compare_texts(const BfSortKey *key, BfView a, BfView b, int *result, BfError *err)
{
	*result = bf_view_compare(a, b);
	if (*result != 0 && key->collation != NULL)
		BF_TRY(key->collation->compare(key->collation, a, b, result, err));
	*result = key->descending ? (*result < 0) - (*result > 0) : *result;
	return BF_OK;
}

/*
 * Returns a number that orders texts which are equal before `depth`: their next seven bytes, and
 * how many are left, up to eight.
 */
static inline uint64_t
bf_order_text_word(BfView text, uint32_t depth)
{
	const uint32_t left = text.len - depth;
	uint64_t word = left;

	BF_ASSERT(left == 0 || text.ptr != NULL);
	if (left > BF_ORDER_WORD_BYTES)
		return (bf_load64be(text.ptr + depth) & ~UINT64_C(0xff)) | (BF_ORDER_WORD_BYTES + 1);
	for (uint32_t k = 0; k < left; k++)
		word |= (uint64_t) text.ptr[depth + k] << (56 - 8 * k);
	return word;
}

/* Compares two rows by all sort keys. *result is negative if a's comes first, and 0 if they tie. */
extern BfStatus bf_order_compare(BfOrder order, const BfLane *a, int32_t a_row, const BfLane *b,
								 int32_t b_row, int *result, BfError *err) BF_MUST_CHECK;

typedef struct BfOrderer BfOrderer;

extern BfStatus
bf_orderer_new(BfArena *a, BfOrder order, BfOrderer **out, BfError *err) BF_MUST_CHECK;
/* Sorts the rows stably, and sets *rows to their numbers in order. Any thread may call it. */
extern BfStatus bf_orderer_sort(BfOrderer *o, const BfColumns *columns, const uint32_t **rows,
								BfError *err) BF_MUST_CHECK;
extern void bf_orderer_release(BfOrderer *o);

#endif
