/*
 * kernels/neon.c: little-endian AArch64, where every CPU has NEON.
 */
#include "kernels/internal.h"

#ifdef __AARCH64EL__
#include <arm_neon.h>

#include "kernels/any_width.h"

/* x[i] - low <= span, without signs. */
#define INSIDE32(i) vcleq_u32(vreinterpretq_u32_s32(vld1q_s32(x + (i))) - (uint32_t) low, span)
#define INSIDE64(i) vcleq_u64(vreinterpretq_u64_s64(vld1q_s64(x + (i))) - (uint64_t) low, span)
#define LESS(i) vcltq_s64(vld1q_s64(x + (i)), vld1q_s64(y + (i)))
#define EQUAL(i) vceqq_s64(vld1q_s64(x + (i)), vld1q_s64(y + (i)))
#define FOUR(TEST, i) \
	vuzp1q_u32(vreinterpretq_u32_u64(TEST(i)), vreinterpretq_u32_u64(TEST((i) + 2)))

/* No instruction collects the results of comparisons: each lane is given its weight, and all are
 * added. */
static inline uint64_t
eight_bits(uint32x4_t first, uint32x4_t second)
{
	const uint16x8_t weights = {1, 2, 4, 8, 16, 32, 64, 128};

	return vaddvq_u16(vuzp1q_u16(vreinterpretq_u16_u32(first), vreinterpretq_u16_u32(second)) &
					  weights);
}

/* The four numbers that begin at these bits of 16 bytes. */
static inline uint32x4_t
four_numbers(const uint8_t *in, uint32x4_t bit, uint32_t mask)
{
	uint8x16_t bytes =
		vqtbl1q_u8(vld1q_u8(in), vreinterpretq_u8_u32((bit >> 3) * 0x01010101 + 0x03020100));

	return vreinterpretq_u32_u8(bytes) >> (bit & 7) & mask;
}

static void
unpack(const uint8_t *in, uint32_t width, uint32_t groups, uint32_t *out)
{
	uint32_t half = width / 2;
	uint32x4_t bit = {0, width, 2 * width, 3 * width};
	uint32_t mask = UINT32_MAX >> (32 - width);

	BF_ASSERT(width >= 1 && width <= 32);
	for (; width <= BFI_UNPACK_WIDTH_MAX && (size_t) groups * width >= half + 8;
		 groups--, in += width, out += 8)
	{
		vst1q_u32(out, four_numbers(in, bit, mask));
		vst1q_u32(out + 4, four_numbers(in + half, bit + width % 2 * 4, mask));
	}
	bfi_kernels_scalar()->unpack(in, width, groups, out);
}

static void
between32(const int32_t *x, int32_t n, int32_t low, int32_t high, uint64_t *bits)
{
	uint32x4_t span = vdupq_n_u32((uint32_t) high - (uint32_t) low);
	int32_t done = 0;

	BF_ASSERT(low <= high);
	BFI_TO_WORDS(8, eight_bits(INSIDE32(i), INSIDE32(i + 4)));
	bfi_kernels_scalar()->between32(x + done, n - done, low, high, bits);
}

static void
between64(const int64_t *x, int32_t n, int64_t low, int64_t high, uint64_t *bits)
{
	uint64x2_t span = vdupq_n_u64((uint64_t) high - (uint64_t) low);
	int32_t done = 0;

	BF_ASSERT(low <= high);
	BFI_TO_WORDS(8, eight_bits(FOUR(INSIDE64, i), FOUR(INSIDE64, i + 4)));
	bfi_kernels_scalar()->between64(x + done, n - done, low, high, bits);
}

static void
less(const int64_t *x, const int64_t *y, int32_t n, uint64_t *bits)
{
	int32_t done = 0;

	BFI_TO_WORDS(8, eight_bits(FOUR(LESS, i), FOUR(LESS, i + 4)));
	bfi_kernels_scalar()->less(x + done, y + done, n - done, bits);
}

static void
equal(const int64_t *x, const int64_t *y, int32_t n, uint64_t *bits)
{
	int32_t done = 0;

	BFI_TO_WORDS(8, eight_bits(FOUR(EQUAL, i), FOUR(EQUAL, i + 4)));
	bfi_kernels_scalar()->equal(x + done, y + done, n - done, bits);
}

static void
widen(const int32_t *x, int32_t n, int64_t plus, int64_t *out)
{
	int64x2_t more = vdupq_n_s64(plus);
	int32_t i = 0;

	for (; i + 4 <= n; i += 4)
	{
		int32x4_t four = vld1q_s32(x + i);

		vst1q_s64(out + i, vaddw_s32(more, vget_low_s32(four)));
		vst1q_s64(out + i + 2, vaddw_high_s32(more, four));
	}
	bfi_kernels_scalar()->widen(x + i, n - i, plus, out + i);
}

/* Pairs are put in order first, which halves the chains that wait for themselves. */
static void
bounds(const int64_t *x, int32_t n, int64_t *low, int64_t *high)
{
	int64x2_t least = vdupq_n_s64(INT64_MAX);
	int64x2_t greatest = vdupq_n_s64(INT64_MIN);
	int32_t i = 0;

	for (; i + 4 <= n; i += 4)
	{
		int64x2_t a = vld1q_s64(x + i);
		int64x2_t b = vld1q_s64(x + i + 2);
		int64x2_t lesser = vbslq_s64(vcltq_s64(a, b), a, b);
		int64x2_t greater = vbslq_s64(vcltq_s64(a, b), b, a);

		least = vbslq_s64(vcltq_s64(lesser, least), lesser, least);
		greatest = vbslq_s64(vcltq_s64(greatest, greater), greater, greatest);
	}
	bfi_kernels_scalar()->bounds(x + i, n - i, low, high);
	for (i = 0; i < BFI_STEP; i++)
	{
		*low = least[i] < *low ? least[i] : *low;
		*high = greatest[i] > *high ? greatest[i] : *high;
	}
	BF_ASSERT(n == 0 || *low <= *high);
}

/* Only places where the needle's first and last byte fit are compared; narrowing leaves four bits
 * of each place. */
static int64_t
find(const uint8_t *text, size_t n, BfView needle)
{
	size_t last = needle.len - 1;
	uint8x16_t head = vdupq_n_u8(needle.ptr[0]);
	uint8x16_t tail = vdupq_n_u8(needle.ptr[last]);
	size_t i = 0;
	int64_t rest;

	BF_ASSERT(needle.len > 0);
	for (; i + last + 16 <= n; i += 16)
	{
		uint8x16_t both =
			vceqq_u8(vld1q_u8(text + i), head) & vceqq_u8(vld1q_u8(text + i + last), tail);
		uint64_t fits =
			vget_lane_u64(vreinterpret_u64_u8(vshrn_n_u16(vreinterpretq_u16_u8(both), 4)), 0);

		for (fits &= UINT64_C(0x1111111111111111); fits != 0; fits &= fits - 1)
			if (memcmp(text + i + __builtin_ctzll(fits) / 4, needle.ptr, last) == 0)
				return (int64_t) i + __builtin_ctzll(fits) / 4;
	}
	rest = i < n ? bfi_kernels_scalar()->find(text + i, n - i, needle) : -1;
	return rest < 0 ? -1 : (int64_t) i + rest;
}
#endif

bool
bfi_kernels_neon(BfKernels *k)
{
	k->name = "neon";
#ifdef __AARCH64EL__
	bfi_take_any_width(k);
	k->unpack = unpack;
	k->between32 = between32;
	k->between64 = between64;
	k->less = less;
	k->equal = equal;
	k->widen = widen;
	k->bounds = bounds;
	k->find = find;
	return true;
#else
	return false;
#endif
}
