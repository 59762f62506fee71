/*
 * engine/compute/text_internal.h: the memory of new texts, which text.c, text_batch.c and print.c
 * share. Results are written one behind the other, so that a pattern can search them as one.
 */
#ifndef BF_ENGINE_COMPUTE_TEXT_INTERNAL_H
#define BF_ENGINE_COMPUTE_TEXT_INTERNAL_H

#include "engine/compute/internal.h"

#define BFI_TEXT_BLOCK_BYTES_MIN ((size_t) 16 << 10)
/*
 * Most bytes of text results for a batch. Beyond this, computing row by row is better, since that
 * keeps no results.
 */
#define BFI_TEXT_RESULT_BYTES_MAX ((size_t) 64 << 20)

struct BfiTexts
{
	BfArena *arena; /* holds the results; a child of the program's arena */
	uint8_t *at;	/* start of the free space in the arena's last block */
	size_t left;
	uint64_t batch; /* the batch that the results belong to; 0 if they belong to a dictionary */
	BfBuffer *entries;
	BfBuffer *pieces; /* scratch for a result whose length is not known beforehand */
	uint64_t input_epoch;
	uint64_t epoch;
};

/* Allocates the node's memory for text results, unless it exists already. */
extern BfStatus bfi_texts_prepare(BfArena *a, BfiNode *node, BfError *err) BF_MUST_CHECK;
/* Frees all text results, and starts collecting the results of `batch`. */
extern void bfi_texts_reset(BfiTexts *t, uint64_t batch);

/* Ensures that n bytes can be written at t->at. BF_ERR_VALUE: the results are too large. */
static inline BfStatus
bfi_texts_reserve(BfiTexts *t, size_t n, BfError *err)
{
	size_t block;

	if (BF_LIKELY(n <= t->left && t->at != NULL))
		return BF_OK;
	if (bf_arena_used(t->arena) + n > BFI_TEXT_RESULT_BYTES_MAX)
		BF_FAIL(err, BF_ERR_VALUE, "results are too large to be kept");
	block = n + BFI_TEXT_BLOCK_BYTES_MIN + bf_arena_used(t->arena);
	BF_NEW_RAW(t->arena, t->at, block, err);
	t->left = block;
	return BF_OK;
}

/* Returns the text written from t->at up to `end`, and advances t->at past it. */
static inline BfView
bfi_texts_finish(BfiTexts *t, uint8_t *end)
{
	BfView result = {t->at, (uint32_t) (end - t->at)};

	BF_ASSERT(result.len <= t->left);
	t->at = end;
	t->left -= result.len;
	return result;
}

/*
 * Copies bytes to `to`, and returns the end of the copy. Short texts are copied in two pieces that
 * overlap, which costs less than a call.
 */
static inline uint8_t *
bfi_text_put(uint8_t *to, BfView bytes)
{
	const uint32_t n = bytes.len;

	if (n > 16)
		memcpy(to, bytes.ptr, n);
	else if (n >= 8)
	{
		memcpy(to, bytes.ptr, 8);
		memcpy(to + n - 8, bytes.ptr + n - 8, 8);
	}
	else if (n >= 4)
	{
		memcpy(to, bytes.ptr, 4);
		memcpy(to + n - 4, bytes.ptr + n - 4, 4);
	}
	else if (n > 0)
	{
		to[0] = bytes.ptr[0];
		to[n / 2] = bytes.ptr[n / 2];
		to[n - 1] = bytes.ptr[n - 1];
	}
	return to + n;
}

/* Writes the 8 hexadecimal digits of 4 bytes. */
static inline void
bfi_text_hex(const uint8_t *from, uint8_t *to)
{
	const uint64_t ones = UINT64_C(0x0101010101010101);
	uint64_t w = bf_load32le(from);

	w = (w | w << 16) & UINT64_C(0x0000ffff0000ffff);
	w = (w | w << 8) & UINT64_C(0x00ff00ff00ff00ff);
	w = (w >> 4 | w << 8) & 15 * ones;
	bf_store64le(to, w + '0' * ones + ((w + 6 * ones) >> 4 & ones) * ('a' - '0' - 10));
}

/* The arguments of a text function that takes many rows at once (text_batch.c). */
typedef struct BfiTextRows
{
	const BfLane *const *args;
	const uint64_t *rows; /* bitmap of the rows whose result is wanted and not NULL */
	int32_t n;
} BfiTextRows;

extern bool bfi_text_takes_batches(const BfExpr *e);
/* Computes a text function for all selected rows at once. BF_ERR_VALUE applies to all of them. */
extern BfStatus bfi_text_batch(const BfExpr *e, BfiTexts *t, const BfiTextRows *in, BfView *out,
							   BfError *err) BF_MUST_CHECK;

#endif
