/*
 * kernels/avx512.c: x86-64 with AVX-512. Asking for VBMI, which unpack needs, also leaves out the
 * first generations, which lower their clock for these registers.
 */
#include "kernels/internal.h"

#ifdef __x86_64__
#include <immintrin.h>

#define BFI_TARGET __attribute__((target("avx512f,avx512bw,avx512dq,avx512vbmi")))
#define BFI_REGISTER_BYTES 64
#include "kernels/any_width.h"

#define LOAD(p) _mm512_loadu_si512(p)

/* Two groups at once; each lane gets the four bytes in which its number lies. */
static BFI_TARGET void
unpack(const uint8_t *in, uint32_t width, uint32_t groups, uint32_t *out)
{
	__m512i bit =
		_mm512_mullo_epi32(_mm512_set_epi32(15, 14, 13, 12, 11, 10, 9, 8, 7, 6, 5, 4, 3, 2, 1, 0),
						   _mm512_set1_epi32((int) width));
	__m512i bytes = _mm512_add_epi32(
		_mm512_mullo_epi32(_mm512_srli_epi32(bit, 3), _mm512_set1_epi32(0x01010101)),
		_mm512_set1_epi32(0x03020100));
	__m512i shift = _mm512_and_si512(bit, _mm512_set1_epi32(7));
	__m512i mask = _mm512_set1_epi32((int) (UINT32_MAX >> (32 - width)));

	BF_ASSERT(width >= 1 && width <= 32);
	for (; width <= BFI_UNPACK_WIDTH_MAX && groups >= 2; groups -= 2, in += 2 * width, out += 16)
	{
		__m512i v = _mm512_maskz_loadu_epi8((UINT64_C(1) << 2 * width) - 1, in);

		BFI_PREFETCH(in);
		v = _mm512_srlv_epi32(_mm512_permutexvar_epi8(bytes, v), shift);
		_mm512_storeu_si512(out, _mm512_and_si512(v, mask));
	}
	if (groups > 0)
		bfi_kernels_scalar()->unpack(in, width, groups, out);
}

static BFI_TARGET void
between32(const int32_t *x, int32_t n, int32_t low, int32_t high, uint64_t *bits)
{
	__m512i base = _mm512_set1_epi32(low);
	__m512i span = _mm512_sub_epi32(_mm512_set1_epi32(high), base);
	int32_t done = 0;

	BF_ASSERT(low <= high);
	BFI_TO_WORDS(16, _mm512_cmple_epu32_mask(_mm512_sub_epi32(LOAD(x + i), base), span));
	bfi_kernels_scalar()->between32(x + done, n - done, low, high, bits);
}

static BFI_TARGET void
between64(const int64_t *x, int32_t n, int64_t low, int64_t high, uint64_t *bits)
{
	__m512i base = _mm512_set1_epi64(low);
	__m512i span = _mm512_sub_epi64(_mm512_set1_epi64(high), base);
	int32_t done = 0;

	BF_ASSERT(low <= high);
	BFI_TO_WORDS(8, _mm512_cmple_epu64_mask(_mm512_sub_epi64(LOAD(x + i), base), span));
	bfi_kernels_scalar()->between64(x + done, n - done, low, high, bits);
}

static BFI_TARGET void
less(const int64_t *x, const int64_t *y, int32_t n, uint64_t *bits)
{
	int32_t done = 0;

	BFI_TO_WORDS(8, _mm512_cmpgt_epi64_mask(LOAD(y + i), LOAD(x + i)));
	bfi_kernels_scalar()->less(x + done, y + done, n - done, bits);
}

static BFI_TARGET void
equal(const int64_t *x, const int64_t *y, int32_t n, uint64_t *bits)
{
	int32_t done = 0;

	BFI_TO_WORDS(8, _mm512_cmpeq_epi64_mask(LOAD(y + i), LOAD(x + i)));
	bfi_kernels_scalar()->equal(x + done, y + done, n - done, bits);
}

static BFI_TARGET void
bounds(const int64_t *x, int32_t n, int64_t *low, int64_t *high)
{
	__m512i least = _mm512_set1_epi64(INT64_MAX);
	__m512i greatest = _mm512_set1_epi64(INT64_MIN);
	int32_t i = 0;

	for (; i + BFI_STEP <= n; i += BFI_STEP)
	{
		least = _mm512_min_epi64(least, LOAD(x + i));
		greatest = _mm512_max_epi64(greatest, LOAD(x + i));
	}
	bfi_kernels_scalar()->bounds(x + i, n - i, low, high);
	for (i = 0; i < BFI_STEP; i++)
	{
		*low = least[i] < *low ? least[i] : *low;
		*high = greatest[i] > *high ? greatest[i] : *high;
	}
	BF_ASSERT(n == 0 || *low <= *high);
}

/* Only places where the needle's first, middle and last byte fit are compared. Masked loads take
 * short texts and the ends of long ones as well. */
static BFI_TARGET int64_t
find(const uint8_t *text, size_t n, BfView needle)
{
	size_t last = needle.len - 1;
	__m512i head = _mm512_set1_epi8((char) needle.ptr[0]);
	__m512i middle = _mm512_set1_epi8((char) needle.ptr[last / 2]);
	__m512i tail = _mm512_set1_epi8((char) needle.ptr[last]);

	BF_ASSERT(needle.len > 0);
	for (size_t i = 0; i + last < n; i += 64)
	{
		uint64_t fits = n - last - i < 64 ? (UINT64_C(1) << (n - last - i)) - 1 : UINT64_MAX;

		BFI_PREFETCH(text + i);
		fits &= _mm512_cmpeq_epi8_mask(_mm512_maskz_loadu_epi8(fits, text + i), head) &
				_mm512_cmpeq_epi8_mask(_mm512_maskz_loadu_epi8(fits, text + i + last / 2), middle) &
				_mm512_cmpeq_epi8_mask(_mm512_maskz_loadu_epi8(fits, text + i + last), tail);
		for (; fits != 0; fits &= fits - 1)
			if (last <= 2 || memcmp(text + i + __builtin_ctzll(fits), needle.ptr, last) == 0)
				return (int64_t) i + __builtin_ctzll(fits);
	}
	return -1;
}
#endif

bool
bfi_kernels_avx512(BfKernels *k)
{
	k->name = "avx512";
#ifdef __x86_64__
	bfi_take_any_width(k);
	k->unpack = unpack;
	k->between32 = between32;
	k->between64 = between64;
	k->less = less;
	k->equal = equal;
	k->multiply = bfi_multiply;
	k->hash = bfi_hash;
	k->bounds = bounds;
	k->find = find;
	return __builtin_cpu_supports("avx512bw") && __builtin_cpu_supports("avx512dq") &&
		   __builtin_cpu_supports("avx512vbmi");
#else
	return false;
#endif
}
