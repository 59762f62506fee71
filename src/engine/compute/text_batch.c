/*
 * engine/compute/text_batch.c: the functions of texts that take many rows at once; see text.h.
 */
#include "engine/compute/text_internal.h"

#include "engine/compute/text.h"
#include "kernels/kernels.h"

/* A cancel is noticed after each 64 digests. */
#define DIGESTED_BYTES_MAX (1 << 20)

/* ---- concatenation ---- */

/* The rows of one word, so that their texts are still cached when they are copied. */
static BfStatus
concatenate(const BfExpr *e, BfiTexts *t, const BfiTextRows *in, int32_t word, BfView *out,
			BfError *err)
{
	const bool joins = e->low != BF_TEXT_CONCAT;
	size_t bytes = 0;

	for (int32_t k = joins; k < e->n_args; k++)
		for (uint64_t left = in->rows[word] & bf_lane_valid(in->args[k], word); left != 0;
			 left &= left - 1)
		{
			const int32_t row = word * 64 + __builtin_ctzll(left);

			bytes += bf_lane_view(in->args[k], row).len;
			bytes += joins ? bf_lane_view(in->args[0], row).len : 0;
		}
	BF_TRY(bfi_texts_reserve(t, bytes, err));
	for (uint64_t left = in->rows[word]; left != 0; left &= left - 1)
	{
		const int32_t row = word * 64 + __builtin_ctzll(left);
		BfView separator = {0};
		uint8_t *to = t->at;

		for (int32_t k = 0; !joins && k < e->n_args; k++)
			to = bfi_text_put(to, bf_lane_view(in->args[k], row));
		for (int32_t k = 1; joins && k < e->n_args; k++)
			if (bf_valid(in->args[k]->valid, row))
			{
				to = bfi_text_put(bfi_text_put(to, separator), bf_lane_view(in->args[k], row));
				separator = bf_lane_view(in->args[0], row);
			}
		out[row] = bfi_texts_finish(t, to);
	}
	return BF_OK;
}

/* ---- digests ---- */

static BfStatus
digest(BfiTexts *t, const BfiTextRows *in, int32_t word, BfView *out, BfError *err)
{
	uint8_t digests[64 * BF_MD5_DIGEST_BYTES];
	const uint8_t *next = digests;
	BfView texts[64];
	uint32_t longest = 0;
	int32_t n = 0;

	for (uint64_t left = in->rows[word]; left != 0; left &= left - 1, n++)
	{
		texts[n] = bf_lane_view(in->args[0], word * 64 + __builtin_ctzll(left));
		longest = texts[n].len > longest ? texts[n].len : longest;
	}
	if (longest > DIGESTED_BYTES_MAX)
		BF_FAIL(err, BF_ERR_VALUE, "a text is too long for a digest on vectors");
	if (longest > 1024)
		BF_TRY(bf_check_cancel(bf_arena_host(t->arena), err));
	BF_TRY(bfi_texts_reserve(t, (size_t) n * 2 * BF_MD5_DIGEST_BYTES, err));
	bf_kernels()->digest.md5(texts, n, digests);
	for (uint64_t left = in->rows[word]; left != 0; left &= left - 1)
	{
		uint8_t *to = t->at;

		for (int i = 0; i < BF_MD5_DIGEST_BYTES; i += 4, next += 4, to += 8)
			bfi_text_hex(next, to);
		out[word * 64 + __builtin_ctzll(left)] = bfi_texts_finish(t, to);
	}
	return BF_OK;
}

/* ---- both ---- */

bool
bfi_text_takes_batches(const BfExpr *e)
{
	return e->low == BF_TEXT_CONCAT || e->low == BF_TEXT_JOIN || e->low == BF_TEXT_JOIN_SOME ||
		   e->low == BF_TEXT_MD5;
}

BfStatus
bfi_text_batch(const BfExpr *e, BfiTexts *t, const BfiTextRows *in, BfView *out, BfError *err)
{
	BF_ASSERT(bfi_text_takes_batches(e));
	for (int32_t w = 0; w < bf_lane_words(in->n); w++)
		if (in->rows[w] != 0)
			BF_TRY(e->low == BF_TEXT_MD5 ? digest(t, in, w, out, err)
										 : concatenate(e, t, in, w, out, err));
	return BF_OK;
}
