/*
 * RLE_DICTIONARY, of old PLAIN_DICTIONARY: numbers of the entries of the chunk's dictionary.
 *
 *     section = u8 width, runs of codes of that many bits (rle.h)
 *
 * Codes are checked when they are handed out, so that whoever looks them up, here or
 * above, needs no check.
 */
#include "parquet/encoding/encoding.h"

/* So many stay in the CPU's first cache, beside their values. */
#define CODES_AT_ONCE 1024

static BfStatus
begin(BfiValues *v, const uint8_t *p, size_t len, BfError *err)
{
	BF_DATA(err, v->dict.n >= 0, v->at,
			"a dictionary-encoded page, but the chunk has no dictionary");
	BF_DATA(err, len > 0 && p[0] <= 32, v->at, "dictionary codes of %d bits",
			len > 0 ? (int) p[0] : -1);
	bfi_rle_init(v->state, p + 1, len - 1, p[0], v->at);
	return BF_OK;
}

static BfStatus
check_codes(const BfiValues *v, const uint32_t *codes, int32_t n, BfError *err)
{
	BF_DATA(err, v->dict.n > 0, v->at, "a code in an empty dictionary");
	if (BF_LIKELY(bf_kernels()->greatest_code(codes, n) < (uint32_t) v->dict.n))
		return BF_OK;
	while (*codes < (uint32_t) v->dict.n)
		codes++;
	BF_FAIL_AT(err, BF_ERR_CORRUPT, v->at, "code %u in a dictionary of %d values", *codes,
			   v->dict.n);
}

static BfStatus
decode_codes(BfiValues *v, int32_t n, uint32_t *out, BfError *err)
{
	BfiRle *r = v->state;

	BF_TRY(bfi_rle_u32(r, out, (uint32_t) n, err));
	/* A width that can't express a code behind the end needs no look at the codes. */
	if (r->width < 32 && (uint64_t) 1 << r->width <= (uint64_t) v->dict.n)
		return BF_OK;
	return check_codes(v, out, n, err);
}

BfStatus
bfi_dictionary_codes(BfiValues *v, int32_t n, uint32_t *out, BfError *err)
{
	BF_ASSERT(v->methods->codes && n >= 0 && n <= v->left);
	if (n == 0)
		return BF_OK;
	BF_TRY(decode_codes(v, n, out, err));
	v->left -= n;
	return BF_OK;
}

/* One copy per size. */
static inline __attribute__((always_inline)) void
gather(const uint8_t *dict, const uint32_t *codes, int32_t n, uint8_t *out, const size_t size)
{
#pragma GCC unroll 8
	for (size_t i = 0; i < (size_t) n; i++)
		memcpy(out + i * size, dict + codes[i] * size, size);
}

static void
look_up(const BfiValues *v, const uint32_t *codes, int32_t n, void *out)
{
	BF_ASSERT(v->dict.value_bytes == 1 || v->dict.value_bytes % 4 == 0);
	if (v->dict.near.n > 0 && n >= BF_NEAR_MAX)
	{
		bf_kernels()->gather_near(&v->dict.near, codes, n, out);
		return;
	}
	switch (v->dict.value_bytes)
	{
		case 1: gather(v->dict.values, codes, n, out, 1); break;
		case 4: bf_kernels()->gather32(v->dict.values, codes, n, out); break;
		case 8: bf_kernels()->gather64(v->dict.values, codes, n, out); break;
		default:
			BF_ASSERT(v->dict.value_bytes == 16);
			gather(v->dict.values, codes, n, out, 16);
			break;
	}
}

static BfStatus
decode(BfiValues *v, int32_t n, void *out, BfError *err)
{
	for (int32_t i = 0; i < n; i += CODES_AT_ONCE)
	{
		const int32_t k = n - i < CODES_AT_ONCE ? n - i : CODES_AT_ONCE;

		BF_TRY(decode_codes(v, k, v->scratch, err));
		look_up(v, v->scratch, k, (uint8_t *) out + (size_t) i * v->dict.value_bytes);
	}
	return BF_OK;
}

static BfStatus
pick(BfiValues *v, int32_t n, BfiPicks picks, void *out, BfError *err)
{
	BF_TRY(bfi_rle_pick(v->state, (uint32_t) n, picks, v->scratch, err));
	BF_TRY(check_codes(v, v->scratch, picks.n, err));
	look_up(v, v->scratch, picks.n, out);
	return BF_OK;
}

static BfStatus
skip(BfiValues *v, int32_t n, BfError *err)
{
	return bfi_rle_skip(v->state, (uint32_t) n, err);
}

static BfStatus
encode(const BfiNative *in, BfBuffer *out, BfSeams *seams, BfError *err)
{
	const uint32_t *codes = in->values;
	size_t before = out->len;
	uint32_t width;
	BfStatus status;

	(void) seams;
	BF_ASSERT(in->n > 0);
	/* At least 1: not every reader knows codes of no bits. */
	width = 32 - (uint32_t) __builtin_clz(bf_kernels()->greatest_code(codes, in->n) | 1);
	status = bf_buffer_u8(out, (uint8_t) width, err);
	if (status == BF_OK)
		status = bfi_rle_encode(codes, 4, (uint32_t) in->n, width, out, err);
	if (status != BF_OK)
		out->len = before;
	return status;
}

const BfiMethods bfi_encoding_dictionary = {
	.state_bytes = sizeof(BfiRle),
	.codes = true,
	.begin = begin,
	.decode = decode,
	.skip = skip,
	.pick = pick,
	.encode = encode,
};
