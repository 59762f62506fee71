/*
 * kernels/any_width.h: what the levels with vector registers share, in the compiler's own vector
 * types. A level defines BFI_TARGET and BFI_REGISTER_BYTES and gets these loops in its
 * instructions.
 */
#ifndef BF_KERNELS_ANY_WIDTH_H
#define BF_KERNELS_ANY_WIDTH_H

#include "kernels/internal.h"

#ifndef BFI_TARGET
#define BFI_TARGET
#define BFI_REGISTER_BYTES 16
#endif

#include "kernels/md5.h"

#define BFI_STEP (BFI_REGISTER_BYTES / 8)

typedef uint64_t BfiWords __attribute__((vector_size(BFI_REGISTER_BYTES), aligned(1), may_alias));
typedef int8_t BfiChars __attribute__((vector_size(BFI_REGISTER_BYTES), aligned(1), may_alias));

#define BFI_WORDS(p) (*(const BfiWords *) (p))
#define BFI_CHARS(p) (*(const BfiChars *) (p))

/* With the 7 bits that may stand before it, a number of this width still lies in four bytes. */
#define BFI_UNPACK_WIDTH_MAX 25

/* Cached pages are read in place, from memory. The CPU's own prefetching starts anew every 4 KiB.
 */
#define BFI_PREFETCH(p) __builtin_prefetch((const void *) ((uintptr_t) (p) + 2048))

/* Whole words: `signs` gives the bits of `step` rows from row i on. */
#define BFI_TO_WORDS(step, signs)                                           \
	for (; done + 64 <= n; done += 64)                                      \
	{                                                                       \
		uint64_t word = 0;                                                  \
                                                                            \
		_Pragma("GCC unroll 16") for (int bit = 0; bit < 64; bit += (step)) \
		{                                                                   \
			size_t i = (size_t) done + (size_t) bit;                        \
                                                                            \
			word |= (uint64_t) (signs) << bit;                              \
		}                                                                   \
		*bits++ = word;                                                     \
	}

static inline BFI_TARGET BfiWords
bfi_mixed(BfiWords h)
{
	h = (h ^ h >> 32) * BFI_HASH_FACTOR;
	h = (h ^ h >> 32) * BFI_HASH_FACTOR;
	return h ^ h >> 32;
}

#define BFI_PAIRWISE(name, result)           \
	int32_t i = 0;                           \
                                             \
	for (; i + BFI_STEP <= n; i += BFI_STEP) \
		*(BfiWords *) (out + i) = (result);  \
	bfi_kernels_scalar()->name(x + i, y + i, n - i, out + i)

static inline BFI_TARGET void
bfi_add(const int64_t *x, const int64_t *y, int32_t n, int64_t *out)
{
	BFI_PAIRWISE(add, BFI_WORDS(x + i) + BFI_WORDS(y + i));
}

static inline BFI_TARGET void
bfi_subtract(const int64_t *x, const int64_t *y, int32_t n, int64_t *out)
{
	BFI_PAIRWISE(subtract, BFI_WORDS(x + i) - BFI_WORDS(y + i));
}

static inline BFI_TARGET void
bfi_multiply(const int64_t *x, const int64_t *y, int32_t n, int64_t *out)
{
	BFI_PAIRWISE(multiply, BFI_WORDS(x + i) * BFI_WORDS(y + i));
}

static inline BFI_TARGET void
bfi_hash(const int64_t *x, const int64_t *y, int32_t n, int64_t *out)
{
	BFI_PAIRWISE(hash, bfi_mixed(BFI_WORDS(x + i) ^ BFI_WORDS(y + i)));
}

static inline BFI_TARGET uint64_t
bfi_sum_across(BfiWords v)
{
	uint64_t total = 0;

	for (int lane = 0; lane < BFI_STEP; lane++)
		total += v[lane];
	return total;
}

static inline BFI_TARGET int64_t
bfi_sum(const int64_t *x, int32_t n)
{
	BfiWords total = {0};
	int32_t i = 0;

	for (; i + 2 * BFI_STEP <= n; i += 2 * BFI_STEP)
		total += BFI_WORDS(x + i) + BFI_WORDS(x + i + BFI_STEP);
	return (int64_t) (bfi_sum_across(total) + (uint64_t) bfi_kernels_scalar()->sum(x + i, n - i));
}

/* With 2^63 added nothing is negative, and the halves of fewer than 2^31 values can be summed
 * apart. */
static inline BFI_TARGET bf_i128
bfi_sum_exact(const int64_t *x, int32_t n)
{
	BfiWords low = {0};
	BfiWords high = {0};
	int32_t i = 0;

	BF_ASSERT(n >= 0);
	for (; i + BFI_STEP <= n; i += BFI_STEP)
	{
		low += BFI_WORDS(x + i) & UINT32_MAX;
		high += (BFI_WORDS(x + i) ^ UINT64_C(1) << 63) >> 32;
	}
	return ((bf_i128) bfi_sum_across(high) << 32) + bfi_sum_across(low) - ((bf_i128) i << 63) +
		   bfi_kernels_scalar()->sum_exact(x + i, n - i);
}

static inline BFI_TARGET void
bfi_narrow(const int64_t *x, int32_t n, int64_t minus, uint32_t *out)
{
	typedef uint32_t Halves
		__attribute__((vector_size(BFI_REGISTER_BYTES / 2), aligned(1), may_alias));
	int32_t i = 0;

	for (; i + BFI_STEP <= n; i += BFI_STEP)
		*(Halves *) (out + i) =
			__builtin_convertvector(BFI_WORDS(x + i), Halves) - (uint32_t) minus;
	bfi_kernels_scalar()->narrow(x + i, n - i, minus, out + i);
}

/* Half the loads of codes, a quarter of the stores. */
static inline BFI_TARGET void
bfi_gather32(const void *entries, const uint32_t *codes, int32_t n, void *out)
{
	typedef uint32_t Four __attribute__((vector_size(16), aligned(1), may_alias));
	const uint8_t *from = entries;
	size_t fours = (size_t) n / 4;

#pragma GCC unroll 2
	for (size_t i = 0; i < fours; i++)
	{
		uint64_t a = bf_load64le((const uint8_t *) (codes + 4 * i));
		uint64_t b = bf_load64le((const uint8_t *) (codes + 4 * i + 2));

		((Four *) out)[i] =
			(Four){bf_load32le(from + (a & UINT32_MAX) * 4), bf_load32le(from + (a >> 32) * 4),
				   bf_load32le(from + (b & UINT32_MAX) * 4), bf_load32le(from + (b >> 32) * 4)};
	}
	bfi_kernels_scalar()->gather32(entries, codes + 4 * fours, n % 4, (Four *) out + fours);
}

/* Half the loads of codes and half the stores. Not by the instruction for it: on many CPUs that is
 * five times slower since their microcode was mended. */
static inline BFI_TARGET void
bfi_gather64(const void *entries, const uint32_t *codes, int32_t n, void *out)
{
	typedef uint64_t Pair __attribute__((vector_size(16), aligned(1), may_alias));
	const uint8_t *from = entries;
	size_t pairs = (size_t) n / 2;

#pragma GCC unroll 4
	for (size_t i = 0; i < pairs; i++)
	{
		uint64_t two = bf_load64le((const uint8_t *) (codes + 2 * i));

		((Pair *) out)[i] =
			(Pair){bf_load64le(from + (two & UINT32_MAX) * 8), bf_load64le(from + (two >> 32) * 8)};
	}
	bfi_kernels_scalar()->gather64(entries, codes + 2 * pairs, n % 2, (Pair *) out + pairs);
}

/* The types have no operator for it, but compilers know this loop. */
static inline BFI_TARGET uint32_t
bfi_greatest_code(const uint32_t *codes, int32_t n)
{
	uint32_t lanes[BFI_REGISTER_BYTES] = {0};
	uint32_t greatest;

	for (; n >= BFI_REGISTER_BYTES; n -= BFI_REGISTER_BYTES, codes += BFI_REGISTER_BYTES)
#pragma GCC unroll 4
		for (size_t i = 0; i < BFI_REGISTER_BYTES; i++)
			lanes[i] = codes[i] > lanes[i] ? codes[i] : lanes[i];
	greatest = n > 0 ? bfi_kernels_scalar()->greatest_code(codes, n) : 0;
	for (size_t i = 0; i < BFI_REGISTER_BYTES; i++)
		greatest = lanes[i] > greatest ? lanes[i] : greatest;
	return greatest;
}

/* Whether a byte may stand where it does in UTF-8 follows from the three before it. */
#define BFI_LOOK_BACK 3
/* Up to this length, the copies of both ends cost more than a test for ASCII. */
#define BFI_SHORT_TEXT_BYTES 256
/* Bytes are compared with signs: 0x80 is the least, and ASCII is above 0xff. */
#define BFI_BYTE(b) ((int8_t) ((b) -256))

/* The top bit of each byte that is wrong. */
static inline BFI_TARGET BfiChars
bfi_wrong_bytes(const uint8_t *p)
{
	BfiChars c = BFI_CHARS(p);
	BfiChars back1 = BFI_CHARS(p - 1);
	BfiChars back2 = BFI_CHARS(p - 2);
	BfiChars back3 = BFI_CHARS(p - 3);
	BfiChars must_continue = (back1 & (back1 > BFI_BYTE(0xbf))) |
							 (back2 & (back2 > BFI_BYTE(0xdf))) |
							 (back3 & (back3 > BFI_BYTE(0xef)));
	BfiChars never = (c == 0) | ((c | 1) == BFI_BYTE(0xc1)) | (c & (c > BFI_BYTE(0xf4)));
	BfiChars too_long = ((back1 == BFI_BYTE(0xe0)) & (c < BFI_BYTE(0xa0))) |
						((back1 == BFI_BYTE(0xf0)) & (c < BFI_BYTE(0x90)));
	BfiChars no_character = ((back1 == BFI_BYTE(0xed)) & (c > BFI_BYTE(0x9f))) |
							((back1 == BFI_BYTE(0xf4)) & (c > BFI_BYTE(0x8f)));

	return (must_continue ^ (c < BFI_BYTE(0xc0))) | never | too_long | no_character;
}

/* Of at least 8 bytes. The last word overlaps the one before. */
static inline BFI_TARGET bool
bfi_is_plain_ascii(const uint8_t *text, size_t n)
{
	const uint64_t ones = UINT64_C(0x0101010101010101);
	uint64_t word = bf_load64le(text + n - 8);
	uint64_t odd = word | (word - ones);

	for (size_t i = 0; i + 8 < n; i += 8)
	{
		word = bf_load64le(text + i);
		odd |= word | (word - ones);
	}
	return (odd & ones << 7) == 0;
}

/* Both ends are looked at in a copy with blanks around, which a cut character runs into. */
static inline BFI_TARGET bool
bfi_is_text(const uint8_t *text, size_t n)
{
	BfiChars wrong = {0};

	if (n >= 8 && n <= BFI_SHORT_TEXT_BYTES && bfi_is_plain_ascii(text, n))
		return true;
	if (n < 16)
		return bfi_kernels_scalar()->is_text(text, n);
	for (size_t i = 0; i <= n; i += BFI_REGISTER_BYTES)
	{
		uint8_t copy[BFI_LOOK_BACK + BFI_REGISTER_BYTES];
		size_t back = i == 0 ? 0 : BFI_LOOK_BACK;

		for (; i > 0 && i + BFI_REGISTER_BYTES <= n; i += BFI_REGISTER_BYTES)
			wrong |= bfi_wrong_bytes(text + i);
		BF_ASSERT(i <= n);
		memset(copy, ' ', sizeof copy);
		memcpy(copy + BFI_LOOK_BACK - back, text + i - back,
			   back + (n - i < BFI_REGISTER_BYTES ? n - i : BFI_REGISTER_BYTES));
		wrong |= bfi_wrong_bytes(copy + BFI_LOOK_BACK);
	}
	return bfi_sum_across((BfiWords) wrong >> 7 & UINT64_C(0x0101010101010101)) == 0;
}

/* Not multiply and hash: they pay only from four words on. */
static inline void
bfi_take_any_width(BfKernels *k)
{
	k->gather32 = bfi_gather32;
	k->gather64 = bfi_gather64;
	k->narrow = bfi_narrow;
	k->add = bfi_add;
	k->subtract = bfi_subtract;
	k->sum = bfi_sum;
	k->sum_exact = bfi_sum_exact;
	k->greatest_code = bfi_greatest_code;
	k->is_text = bfi_is_text;
	k->digest.md5 = bfi_md5;
}

#endif
