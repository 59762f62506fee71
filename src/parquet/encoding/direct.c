/*
 * parquet/encoding/direct.c: see direct.h.
 */
#include "parquet/encoding/direct.h"

#include "base/minmax.h"

#define INTEGERS_HEAD_BYTES 16
/* Kernels unpack at most so many bits quickly. Wider distances take 32. */
#define QUICK_WIDTH_MAX 25
/* Distances may take so many bits more than the codes that they replace. */
#define CODE_GROWTH_MAX 8
#define TEXTS_BYTES_MAX ((size_t) 24 << 20)

typedef struct State
{
	const uint8_t *section;
} State;

/* ---- reading ---- */

static BfStatus
begin(BfiValues *v, const uint8_t *p, size_t len, BfError *err)
{
	(void) len;
	(void) err;
	((State *) v->state)->section = p;
	return BF_OK;
}

static const uint8_t *
section_of(const BfiValues *v)
{
	return ((const State *) v->state)->section;
}

static uint32_t
width_of(const BfiValues *v)
{
	return bf_load32le(section_of(v) + 8);
}

static int64_t
least_of(const BfiValues *v)
{
	return (int64_t) bf_load64le(section_of(v));
}

static bool
is_wide(const BfiValues *v)
{
	return bf_load32le(section_of(v) + 12) == sizeof(int64_t);
}

/* Makes values of the n distances in v->scratch. */
static void
add_least(const BfiValues *v, int32_t n, void *out)
{
	typedef uint32_t Four __attribute__((vector_size(16), aligned(1), may_alias));
	const int64_t least = least_of(v);
	const uint32_t *distances = v->scratch;
	size_t i = 0;

	if (is_wide(v))
	{
		bf_kernels()->widen((const int32_t *) distances, n, least, out);
		return;
	}
#pragma GCC unroll 4
	for (; i + 4 <= (size_t) n; i += 4)
		*(Four *) ((uint32_t *) out + i) = *(const Four *) (distances + i) + (uint32_t) least;
	for (; i < (size_t) n; i++)
		((uint32_t *) out)[i] = distances[i] + (uint32_t) least;
}

static BfStatus
decode_integers(BfiValues *v, int32_t n, void *out, BfError *err)
{
	const uint8_t *packed = section_of(v) + INTEGERS_HEAD_BYTES;
	const size_t done = (size_t) (v->n - v->left);
	const bool are_values = least_of(v) == 0 && !is_wide(v);
	uint32_t *distances = are_values ? out : v->scratch;

	(void) err;
	if (width_of(v) == 32)
		memcpy(distances, packed + done * 4, (size_t) n * 4);
	else
		bfi_unpack32(packed, done * width_of(v), width_of(v), distances, (uint32_t) n);
	if (!are_values)
		add_least(v, n, out);
	return BF_OK;
}

static BfStatus
pick_integers(BfiValues *v, int32_t n, BfiPicks picks, void *out, BfError *err)
{
	const uint8_t *packed = section_of(v) + INTEGERS_HEAD_BYTES;
	const int64_t done = v->n - v->left - picks.first;
	const uint32_t width = width_of(v);

	(void) n;
	(void) err;
	for (int32_t i = 0; i < picks.n; i++)
		v->scratch[i] = bfi_unpack_one(packed, (uint64_t) (done + picks.rows[i]) * width, width);
	add_least(v, picks.n, out);
	return BF_OK;
}

static BfStatus
decode_texts(BfiValues *v, int32_t n, void *out, BfError *err)
{
	const uint8_t *starts = section_of(v) + (size_t) (v->n - v->left) * 4;
	const uint8_t *bytes = section_of(v) + ((size_t) v->n + 1) * 4;
	uint32_t start = bf_load32le(starts);
	BfView *views = out;

	(void) err;
#pragma GCC unroll 4
	for (size_t i = 0; i < (size_t) n; i++)
	{
		const uint32_t end = bf_load32le(starts + i * 4 + 4);

		views[i] = (BfView){bytes + start, end - start};
		start = end;
	}
	return BF_OK;
}

const BfiMethods *
bfi_direct_methods(BfiDirect direct)
{
	static const BfiMethods integers = {.state_bytes = sizeof(State),
										.begin = begin,
										.decode = decode_integers,
										.skip = bfi_skip_by_number,
										.pick = pick_integers};
	static const BfiMethods texts = {.state_bytes = sizeof(State),
									 .views_in_page = true,
									 .begin = begin,
									 .decode = decode_texts,
									 .skip = bfi_skip_by_number};

	BF_ASSERT(direct.form != BFI_DIRECT_NONE);
	return direct.form == BFI_DIRECT_INTEGERS ? &integers : &texts;
}

/* ---- making ---- */

static BfStatus
decode_all(BfArena *a, const BfiDirectSource *from, size_t size, void **out, BfError *err)
{
	BfiValues v = {
		.physical = from->physical, .width = from->width, .bytes_max = TEXTS_BYTES_MAX, .batch = a};
	uint8_t *values;

	BF_NEW_RAW(a, v.scratch, 2 * BF_BATCH_ROWS, err);
	BF_TRY_PTR(a, v.spare, bf_arena_alloc(a, BF_BATCH_ROWS * sizeof(BfView)), err);
	BF_TRY_PTR(a, values, bf_arena_alloc_array(a, (size_t) from->n, size), err);
	BF_TRY(bfi_values_init(a, &v, err));
	if (from->integers != NULL)
		v.dict = *from->integers;
	BF_TRY(bfi_values_begin(&v, from->encoding, from->section, from->n, 0, err));
	while (v.left > 0)
		BF_TRY(bfi_values_decode(&v, BF_MIN(v.left, BF_BATCH_ROWS),
								 values + (size_t) (v.n - v.left) * size, err));
	*out = values;
	return BF_OK;
}

static BfStatus
make_integers(BfArena *a, const BfiDirectSource *from, bool has_codes, BfiDirect *direct,
			  BfView *section, BfError *err)
{
	const uint32_t value_bytes = has_codes ? from->integers->value_bytes : from->width;
	const size_t n_packed = ((size_t) from->n + 7) / 8 * 8;
	int64_t least, greatest;
	uint32_t *distances;
	uint64_t span;
	uint32_t width;
	uint8_t *bytes;
	int64_t *wide;
	void *values;

	BF_TRY(decode_all(a, from, value_bytes, &values, err));
	wide = values;
	if (value_bytes == sizeof(int32_t))
	{
		BF_NEW_RAW(a, wide, from->n, err);
		bf_kernels()->widen(values, from->n, 0, wide);
	}
	bf_kernels()->bounds(wide, from->n, &least, &greatest);
	span = (uint64_t) greatest - (uint64_t) least;
	width = span == 0 ? 0 : 64 - (uint32_t) __builtin_clzll(span);
	if (width > (value_bytes == sizeof(int32_t) ? QUICK_WIDTH_MAX : 31) ||
		(has_codes && width > from->section.ptr[0] + (uint32_t) CODE_GROWTH_MAX))
		return BF_OK;
	width = width > QUICK_WIDTH_MAX ? 32 : width;
	/* Distances from 0 need no addition. */
	if (least > 0 && greatest >> BF_MIN(width, 31) == 0)
		least = 0;
	BF_NEW(a, distances, n_packed, err);
	BF_NEW_RAW(a, bytes, INTEGERS_HEAD_BYTES + n_packed / 8 * width + BFI_PACK_SLACK, err);
	bf_kernels()->narrow(wide, from->n, least, distances);
	bf_store64le(bytes, (uint64_t) least);
	bf_store32le(bytes + 8, width);
	bf_store32le(bytes + 12, value_bytes);
	bfi_pack32(distances, (uint32_t) n_packed, width, bytes + INTEGERS_HEAD_BYTES);
	*direct = (BfiDirect){.form = BFI_DIRECT_INTEGERS, .is_of_dictionary = has_codes};
	*section = (BfView){bytes, (uint32_t) (INTEGERS_HEAD_BYTES + n_packed / 8 * width)};
	return BF_OK;
}

static bool
is_ascii(const uint8_t *bytes, size_t n)
{
	uint64_t seen = 0;
	size_t at = 0;

	for (; at + 8 <= n; at += 8)
		seen |= bf_load64le(bytes + at);
	for (; at < n; at++)
		seen |= bytes[at];
	return (seen & UINT64_C(0x8080808080808080)) == 0;
}

/* If all bytes together are UTF-8, so is each value, unless one begins inside a character. */
static BfStatus
make_texts(BfArena *a, const BfiDirectSource *from, BfiDirect *direct, BfView *section,
		   BfError *err)
{
	const size_t head_bytes = ((size_t) from->n + 1) * 4;
	BfiDirect found = {BFI_DIRECT_TEXTS, .are_texts = true};
	const BfView *views;
	size_t n_bytes = 0;
	uint8_t *bytes;
	void *values;

	BF_TRY(decode_all(a, from, sizeof *views, &values, err));
	views = values;
	for (int32_t i = 0; i < from->n; i++)
		n_bytes += views[i].len;
	if (n_bytes > TEXTS_BYTES_MAX)
		return BF_OK;
	BF_NEW_RAW(a, bytes, head_bytes + n_bytes, err);
	for (size_t i = 0, at = 0; i < (size_t) from->n; at += views[i++].len)
	{
		bf_store32le(bytes + i * 4, (uint32_t) at);
		if (views[i].len == 0)
			continue;
		memcpy(bytes + head_bytes + at, views[i].ptr, views[i].len);
		found.longest = BF_MAX(found.longest, views[i].len);
		found.are_texts &= (views[i].ptr[0] & 0xc0) != 0x80;
	}
	bf_store32le(bytes + head_bytes - 4, (uint32_t) n_bytes);
	found.are_texts = found.are_texts && bf_kernels()->is_text(bytes + head_bytes, n_bytes);
	found.are_ascii = found.are_texts && is_ascii(bytes + head_bytes, n_bytes);
	*direct = found;
	*section = (BfView){bytes, (uint32_t) (head_bytes + n_bytes)};
	return BF_OK;
}

BfStatus
bfi_direct_make(BfArena *a, const BfiDirectSource *from, BfiDirect *direct, BfView *section,
				BfError *err)
{
	const BfiEncoding *e = bfi_encoding_find(from->encoding);

	if (from->n == 0 || e == NULL)
		return BF_OK;
	if (e->methods->codes)
		return from->integers == NULL ? BF_OK : make_integers(a, from, true, direct, section, err);
	if (from->physical == BFI_BYTE_ARRAY)
		return make_texts(a, from, direct, section, err);
	if (from->physical == BFI_INT32 || from->physical == BFI_INT64)
		return make_integers(a, from, false, direct, section, err);
	return BF_OK;
}
