/*
 * kernels/avx2.c: x86-64 with AVX2.
 */
#include "kernels/internal.h"

#ifdef __x86_64__
#include <immintrin.h>

#define BFI_TARGET __attribute__((target("avx2,popcnt")))
#define BFI_REGISTER_BYTES 32
#include "kernels/any_width.h"

#define LOAD(p) _mm256_loadu_si256((const __m256i *) (const void *) (p))
#define LOAD_TWICE(p) _mm256_broadcastsi128_si256(_mm_loadu_si128((const void *) (p)))
#define STORE(p, v) _mm256_storeu_si256((__m256i *) (void *) (p), (v))
#define SIGNS32(v) ((uint64_t) _mm256_movemask_ps(_mm256_castsi256_ps(v)))
#define SIGNS64(v) ((uint64_t) _mm256_movemask_pd(_mm256_castsi256_pd(v)))

/* Each half of the register gets the 16 bytes in which four numbers lie, each lane the four bytes
 * of its number. Up to 16 bits both halves get the whole group. */
static BFI_TARGET void
unpack(const uint8_t *in, uint32_t width, uint32_t groups, uint32_t *out)
{
	uint32_t half = width <= 16 ? 0 : width / 2;
	int skipped = (int) half * 8;
	__m256i bit =
		_mm256_sub_epi32(_mm256_mullo_epi32(_mm256_setr_epi32(0, 1, 2, 3, 4, 5, 6, 7),
											_mm256_set1_epi32((int) width)),
						 _mm256_setr_epi32(0, 0, 0, 0, skipped, skipped, skipped, skipped));
	__m256i bytes = _mm256_add_epi32(
		_mm256_mullo_epi32(_mm256_srli_epi32(bit, 3), _mm256_set1_epi32(0x01010101)),
		_mm256_set1_epi32(0x03020100));
	__m256i shift = _mm256_and_si256(bit, _mm256_set1_epi32(7));
	__m256i mask = _mm256_set1_epi32((int) (UINT32_MAX >> (32 - width)));

	BF_ASSERT(width >= 1 && width <= 32);
#define GROUPS(load)                                                                     \
	_Pragma("GCC unroll 4") for (uint32_t i = groups; i > 0; i--, in += width, out += 8) \
		BFI_PREFETCH(in),                                                                \
		STORE(out,                                                                       \
			  _mm256_and_si256(_mm256_srlv_epi32(_mm256_shuffle_epi8(load, bytes), shift), mask))

	if (width <= 8)
		GROUPS(_mm256_set1_epi64x((int64_t) bf_load64le(in)));
	else if (width <= 16)
		GROUPS(LOAD_TWICE(in));
	else if (width <= BFI_UNPACK_WIDTH_MAX)
		GROUPS(_mm256_set_m128i(_mm_loadu_si128((const void *) (in + half)),
								_mm_loadu_si128((const void *) in)));
	else
		bfi_kernels_scalar()->unpack(in, width, groups, out);
}

static BFI_TARGET void
gather_of_eight(const uint32_t *entries, const uint32_t *codes, int32_t n, uint32_t *out)
{
	__m256i table = LOAD(entries);
	int32_t i = 0;

#pragma GCC unroll 4
	for (; i + 8 <= n; i += 8)
		STORE(out + i, _mm256_permutevar8x32_epi32(table, LOAD(codes + i)));
	bfi_kernels_scalar()->gather32(entries, codes + i, n - i, out + i);
}

/* 32 codes as bytes. Each four of the result are a column of every second group of four rows:
 * 0 8 16 24, 1 9 17 25, 4 12 20 28, 5 13 21 29; in the upper half the rows that are 2 further. */
static inline BFI_TARGET __m256i
transposed_bytes(const uint32_t *codes)
{
	__m256i bytes = _mm256_packus_epi16(_mm256_packus_epi32(LOAD(codes), LOAD(codes + 8)),
										_mm256_packus_epi32(LOAD(codes + 16), LOAD(codes + 24)));
	__m128i columns = _mm_setr_epi8(0, 4, 8, 12, 1, 5, 9, 13, 2, 6, 10, 14, 3, 7, 11, 15);

	return _mm256_permutevar8x32_epi32(
		_mm256_shuffle_epi8(bytes, _mm256_broadcastsi128_si256(columns)),
		_mm256_setr_epi32(0, 1, 4, 5, 2, 3, 6, 7));
}

/* A shuffle looks 16 bytes up, and gives 0 where the index has its top bit. In the order above,
 * shifts put rows in their places. */
static inline __attribute__((always_inline)) BFI_TARGET void
gather_32_near(const BfNearNumbers *entries, const int n, const uint32_t *codes, int64_t *out)
{
	__m256i bytes = transposed_bytes(codes);
	__m256i low = _mm256_setzero_si256();
	__m256i high = low;

#pragma GCC unroll 4
	for (int first = 0; first < n; first += 16)
	{
		__m256i index = _mm256_add_epi8(_mm256_xor_si256(bytes, _mm256_set1_epi8((char) first)),
										_mm256_set1_epi8(0x70));

		low = _mm256_or_si256(low, _mm256_shuffle_epi8(LOAD_TWICE(entries->low + first), index));
		high = _mm256_or_si256(high, _mm256_shuffle_epi8(LOAD_TWICE(entries->high + first), index));
	}
#pragma GCC unroll 8
	for (int group = 0; group < 8; group++)
	{
		BfiWords four = (BfiWords) (group % 2 == 0 ? _mm256_unpacklo_epi8(low, high)
												   : _mm256_unpackhi_epi8(low, high));

		*(BfiWords *) (out + 4 * group) =
			(four >> group / 2 * 16 & UINT16_MAX) + (uint64_t) entries->base;
	}
}

static BFI_TARGET void
gather_near(const BfNearNumbers *entries, const uint32_t *codes, int32_t n, int64_t *out)
{
	const BfNearNumbers own = *entries; /* which no store can change */
	int32_t i = 0;

	for (; own.n <= 16 && i + 32 <= n; i += 32)
		gather_32_near(&own, 16, codes + i, out + i);
	for (; i + 32 <= n; i += 32)
		gather_32_near(&own, BF_NEAR_MAX, codes + i, out + i);
	bfi_kernels_scalar()->gather_near(entries, codes + i, n - i, out + i);
}

/* x - low <= high - low without signs; with the top bits flipped a signed comparison tells. */
static BFI_TARGET void
between32(const int32_t *x, int32_t n, int32_t low, int32_t high, uint64_t *bits)
{
	__m256i base = _mm256_set1_epi32(low ^ INT32_MIN);
	__m256i top = _mm256_sub_epi32(_mm256_set1_epi32(high), base);
	int32_t done = 0;

	BF_ASSERT(low <= high);
	BFI_TO_WORDS(8, SIGNS32(_mm256_cmpgt_epi32(_mm256_sub_epi32(LOAD(x + i), base), top)) ^ 0xff);
	bfi_kernels_scalar()->between32(x + done, n - done, low, high, bits);
}

static BFI_TARGET void
between64(const int64_t *x, int32_t n, int64_t low, int64_t high, uint64_t *bits)
{
	__m256i base = _mm256_set1_epi64x(low ^ INT64_MIN);
	__m256i top = _mm256_sub_epi64(_mm256_set1_epi64x(high), base);
	int32_t done = 0;

	BF_ASSERT(low <= high);
	BFI_TO_WORDS(4, SIGNS64(_mm256_cmpgt_epi64(_mm256_sub_epi64(LOAD(x + i), base), top)) ^ 0xf);
	bfi_kernels_scalar()->between64(x + done, n - done, low, high, bits);
}

static BFI_TARGET void
less(const int64_t *x, const int64_t *y, int32_t n, uint64_t *bits)
{
	int32_t done = 0;

	BFI_TO_WORDS(4, SIGNS64(_mm256_cmpgt_epi64(LOAD(y + i), LOAD(x + i))));
	bfi_kernels_scalar()->less(x + done, y + done, n - done, bits);
}

static BFI_TARGET void
equal(const int64_t *x, const int64_t *y, int32_t n, uint64_t *bits)
{
	int32_t done = 0;

	BFI_TO_WORDS(4, SIGNS64(_mm256_cmpeq_epi64(LOAD(y + i), LOAD(x + i))));
	bfi_kernels_scalar()->equal(x + done, y + done, n - done, bits);
}

/* Moves each number's bit of its word to the sign. */
#define BITS_OF_EIGHT(words, p) \
	SIGNS32(_mm256_sllv_epi32(words, _mm256_andnot_si256(LOAD(p), _mm256_set1_epi32(31))))

/* A set of up to 256 bits stays in a register. */
static BFI_TARGET void
test_bits(const uint64_t *set, uint32_t greatest, const uint32_t *numbers, int32_t n,
		  uint64_t *bits)
{
	const __m256i most = _mm256_set1_epi32((int) greatest);
	const bool is_small = greatest < 256;
	uint64_t small[4] = {0};
	int32_t done = 0;

	memcpy(small, set, is_small ? (greatest / 64 + 1) * sizeof *set : 0);
	for (; done + 64 <= n; done += 64)
	{
		uint32_t limited[64], places[64], words[64];
		uint64_t word = 0;

#pragma GCC unroll 8
		for (int i = 0; i < 64; i += 8)
		{
			STORE(limited + i, _mm256_min_epu32(LOAD(numbers + done + i), most));
			STORE(places + i, _mm256_srli_epi32(LOAD(limited + i), 5));
		}
		if (!is_small)
			bfi_gather32(set, places, 64, words);
#pragma GCC unroll 8
		for (int i = 0; i < 64; i += 8)
			word |=
				BITS_OF_EIGHT(is_small ? _mm256_permutevar8x32_epi32(LOAD(small), LOAD(places + i))
									   : LOAD(words + i),
							  limited + i)
				<< i;
		*bits++ = word;
	}
	bfi_kernels_scalar()->test_bits(set, greatest, numbers + done, n - done, bits);
}

static BFI_TARGET void
widen(const int32_t *x, int32_t n, int64_t plus, int64_t *out)
{
	__m256i more = _mm256_set1_epi64x(plus);
	int32_t i = 0;

	for (; i + 4 <= n; i += 4)
		STORE(out + i, _mm256_add_epi64(
						   _mm256_cvtepi32_epi64(_mm_loadu_si128((const void *) (x + i))), more));
	bfi_kernels_scalar()->widen(x + i, n - i, plus, out + i);
}

/* There are instructions for the least and greatest of 32 bits, and most values lie that near to
 * the first. Returns how many were looked at; 0 if some are further away. */
static BFI_TARGET int32_t
near_bounds(const int64_t *x, int32_t n, __m256i *least, __m256i *greatest)
{
	__m256i low = _mm256_set1_epi32(-1);
	__m256i high = _mm256_setzero_si256();
	__m256i base;
	size_t i = 0;

	if (n < 16 || x[0] < INT64_MIN / 2 || x[0] > INT64_MAX / 2)
		return 0;
	base = _mm256_set1_epi64x(x[0] + INT32_MIN);
	for (; i + 16 <= (size_t) n; i += 16)
#pragma GCC unroll 4
		for (size_t part = 0; part < 16; part += 4)
		{
			__m256i v = _mm256_sub_epi64(LOAD(x + i + part), base);

			low = _mm256_min_epu32(low, v);
			high = _mm256_max_epu32(high, v);
		}
	if (!_mm256_testz_si256(high, _mm256_set1_epi64x(~(int64_t) UINT32_MAX)))
		return 0;
	*least = _mm256_add_epi64(low, base);
	*greatest = _mm256_add_epi64(high, base);
	return (int32_t) i;
}

/* Pairs are put in order first, which halves the chains that wait for themselves. */
static BFI_TARGET void
bounds(const int64_t *x, int32_t n, int64_t *low, int64_t *high)
{
	__m256i least = _mm256_set1_epi64x(INT64_MAX);
	__m256i greatest = _mm256_set1_epi64x(INT64_MIN);
	int64_t lows[4];
	int64_t highs[4];
	int32_t i = near_bounds(x, n, &least, &greatest);

	for (; i + 8 <= n; i += 8)
	{
		__m256i a = LOAD(x + i);
		__m256i b = LOAD(x + i + 4);
		__m256i swap = _mm256_and_si256(_mm256_cmpgt_epi64(a, b), _mm256_xor_si256(a, b));

		a = _mm256_xor_si256(a, swap);
		b = _mm256_xor_si256(b, swap);
		least = _mm256_blendv_epi8(least, a, _mm256_cmpgt_epi64(least, a));
		greatest = _mm256_blendv_epi8(greatest, b, _mm256_cmpgt_epi64(b, greatest));
	}
	STORE(lows, least);
	STORE(highs, greatest);
	bfi_kernels_scalar()->bounds(x + i, n - i, low, high);
	for (i = 0; i < 4; i++)
	{
		*low = lows[i] < *low ? lows[i] : *low;
		*high = highs[i] > *high ? highs[i] : *high;
	}
	BF_ASSERT(n == 0 || *low <= *high);
}

static BFI_TARGET int32_t
count_bits(const uint64_t *words, int32_t n_words)
{
	int32_t count = 0;

	BF_ASSERT(n_words <= INT32_MAX / 64);
	for (int32_t w = 0; w < n_words; w++)
		count += (int32_t) _mm_popcnt_u64(words[w]);
	return count;
}

/* Only places where the needle's first, middle and last byte fit are compared. */
static BFI_TARGET int64_t
find(const uint8_t *text, size_t n, BfView needle)
{
	size_t last = needle.len - 1;
	__m256i head = _mm256_set1_epi8((char) needle.ptr[0]);
	__m256i middle = _mm256_set1_epi8((char) needle.ptr[last / 2]);
	__m256i tail = _mm256_set1_epi8((char) needle.ptr[last]);
	size_t i = 0;
	int64_t rest;

	BF_ASSERT(needle.len > 0);
	for (; i + last + 32 <= n; i += 32)
	{
		uint32_t fits = (uint32_t) _mm256_movemask_epi8(
			_mm256_and_si256(_mm256_and_si256(_mm256_cmpeq_epi8(LOAD(text + i), head),
											  _mm256_cmpeq_epi8(LOAD(text + i + last / 2), middle)),
							 _mm256_cmpeq_epi8(LOAD(text + i + last), tail)));

		BFI_PREFETCH(text + i);
		for (; fits != 0; fits &= fits - 1)
			if (last <= 2 || memcmp(text + i + __builtin_ctz(fits), needle.ptr, last) == 0)
				return (int64_t) i + __builtin_ctz(fits);
	}
	rest = i < n ? bfi_kernels_scalar()->find(text + i, n - i, needle) : -1;
	return rest < 0 ? -1 : (int64_t) i + rest;
}

/* The stops are the three bytes from "[" on, and those from "{" on. */
static inline BFI_TARGET BfJsonMarks
marks_of(__m256i bytes, uint8_t wanted)
{
#define BITS(v) ((uint32_t) _mm256_movemask_epi8(v))
#define BITS_OF(byte) BITS(_mm256_cmpeq_epi8(bytes, _mm256_set1_epi8((char) (byte))))
	const __m256i lifted = _mm256_add_epi8(_mm256_or_si256(bytes, _mm256_set1_epi8(' ')),
										   _mm256_set1_epi8(INT8_MAX - '}'));

	return (BfJsonMarks){BITS_OF('"'), BITS_OF(','),
						 BITS(_mm256_cmpgt_epi8(lifted, _mm256_set1_epi8(INT8_MAX - 3))),
						 BITS_OF(wanted)};
}

/* Two loads overlap, so that none passes the end. */
static BFI_TARGET void
mark_json(const uint8_t *text, uint32_t n, uint8_t wanted, BfJsonMarks *out)
{
	const uint32_t half = n >= 32 ? 32 : 16;
	const uint32_t shift = n - half;
	const uint64_t kept = n >= 32 ? UINT32_MAX : UINT16_MAX;
	const BfJsonMarks low = marks_of(n >= 32 ? LOAD(text) : LOAD_TWICE(text), wanted);
	const BfJsonMarks high =
		marks_of(n >= 32 ? LOAD(text + shift) : LOAD_TWICE(text + shift), wanted);

	BF_ASSERT(n >= BF_MARKED_BYTES_MIN && n <= BF_MARKED_BYTES_MAX);
	out->quotes = (low.quotes & kept) | (high.quotes & kept) << shift;
	out->commas = (low.commas & kept) | (high.commas & kept) << shift;
	out->stops = (low.stops & kept) | (high.stops & kept) << shift;
	out->wanted = (low.wanted & kept) | (high.wanted & kept) << shift;
}
#endif

bool
bfi_kernels_avx2(BfKernels *k)
{
	k->name = "avx2";
#ifdef __x86_64__
	bfi_take_any_width(k);
	k->unpack = unpack;
	k->gather_of_eight = gather_of_eight;
	k->gather_near = gather_near;
	k->between32 = between32;
	k->between64 = between64;
	k->less = less;
	k->equal = equal;
	k->test_bits = test_bits;
	k->widen = widen;
	k->multiply = bfi_multiply;
	k->hash = bfi_hash;
	k->bounds = bounds;
	k->count_bits = count_bits;
	k->find = find;
	k->mark_json = mark_json;
	return __builtin_cpu_supports("avx2");
#else
	return false;
#endif
}
