/*
 * kernels/scalar.c: plain C, the reference for all other levels, which also leave to it what does
 * not fill a register.
 */
#include "kernels/internal.h"

#include "kernels/md5.h"

#include "base/text.h"

/* One copy per width, in which all shifts are constants. */
static inline __attribute__((always_inline)) void
unpack8(const uint8_t *in, uint32_t *out, const uint32_t w)
{
	const uint32_t mask = w == 32 ? UINT32_MAX : ((uint32_t) 1 << w) - 1;

	if (w <= 8)
	{
		uint64_t v = bf_load64le(in);

#pragma GCC unroll 8
		for (uint32_t k = 0; k < 8; k++)
			out[k] = (uint32_t) (v >> (k * w)) & mask;
	}
	else if (w <= 16)
	{
		/* The second half begins at a byte or in the middle of one; 4 * w + 4 <= 64 then. */
		uint64_t lo = bf_load64le(in);
		uint64_t hi = bf_load64le(in + (4 * w >> 3)) >> (4 * w & 7);

#pragma GCC unroll 4
		for (uint32_t k = 0; k < 4; k++)
		{
			out[k] = (uint32_t) (lo >> (k * w)) & mask;
			out[k + 4] = (uint32_t) (hi >> (k * w)) & mask;
		}
	}
	else
	{
#pragma GCC unroll 8
		for (uint32_t k = 0; k < 8; k++)
			out[k] = (uint32_t) (bf_load64le(in + (k * w >> 3)) >> (k * w & 7)) & mask;
	}
}

#define WIDTH(w)                                          \
	case w:                                               \
		for (; groups > 0; groups--, in += (w), out += 8) \
			unpack8(in, out, (w));                        \
		break
#define WIDTHS(w) \
	WIDTH(w);     \
	WIDTH(w + 1); \
	WIDTH(w + 2); \
	WIDTH(w + 3)

static void
unpack(const uint8_t *in, uint32_t width, uint32_t groups, uint32_t *out)
{
	BF_ASSERT(width >= 1 && width <= 32);
	switch (width)
	{
		WIDTHS(1);
		WIDTHS(5);
		WIDTHS(9);
		WIDTHS(13);
		WIDTHS(17);
		WIDTHS(21);
		WIDTHS(25);
		WIDTHS(29);
		default: break;
	}
}

static inline __attribute__((always_inline)) void
gather(const uint8_t *entries, const uint32_t *codes, int32_t n, uint8_t *out, const size_t size)
{
	BF_ASSERT(n >= 0);
#pragma GCC unroll 8
	for (size_t i = 0; i < (size_t) n; i++)
		memcpy(out + i * size, entries + codes[i] * size, size);
}

static void
gather32(const void *entries, const uint32_t *codes, int32_t n, void *out)
{
	gather(entries, codes, n, out, 4);
}

static void
gather64(const void *entries, const uint32_t *codes, int32_t n, void *out)
{
	gather(entries, codes, n, out, 8);
}

static void
gather_of_eight(const uint32_t *entries, const uint32_t *codes, int32_t n, uint32_t *out)
{
	gather32(entries, codes, n, out);
}

static void
gather_near(const BfNearNumbers *entries, const uint32_t *codes, int32_t n, int64_t *out)
{
	int64_t numbers[BF_NEAR_MAX];

	BF_ASSERT(entries->n <= BF_NEAR_MAX);
	for (int32_t i = 0; n > 0 && i < entries->n; i++)
		numbers[i] = entries->base + (entries->low[i] + 256 * entries->high[i]);
	gather64(numbers, codes, n, out);
}

/* A bit for each row i of which `test` is true. */
#define TO_BITS(test)                                                            \
	for (int32_t first = 0; first < n; first += 64)                              \
	{                                                                            \
		uint64_t word = 0;                                                       \
                                                                                 \
		for (int32_t i = (n - first < 64 ? n : first + 64) - 1; i >= first; i--) \
			word = word << 1 | (uint64_t) (test);                                \
		bits[first / 64] = word;                                                 \
	}

static void
between32(const int32_t *x, int32_t n, int32_t low, int32_t high, uint64_t *bits)
{
	BF_ASSERT(low <= high);
	TO_BITS((x[i] >= low) & (x[i] <= high));
}

static void
between64(const int64_t *x, int32_t n, int64_t low, int64_t high, uint64_t *bits)
{
	BF_ASSERT(low <= high);
	TO_BITS((x[i] >= low) & (x[i] <= high));
}

static void
less(const int64_t *x, const int64_t *y, int32_t n, uint64_t *bits)
{
	TO_BITS(x[i] < y[i]);
}

static void
equal(const int64_t *x, const int64_t *y, int32_t n, uint64_t *bits)
{
	TO_BITS(x[i] == y[i]);
}

static void
test_bits(const uint64_t *set, uint32_t greatest, const uint32_t *numbers, int32_t n,
		  uint64_t *bits)
{
	for (int32_t first = 0; first < n; first += 64)
	{
		uint64_t word = 0;

		for (int32_t i = (n - first < 64 ? n : first + 64) - 1; i >= first; i--)
		{
			const uint32_t number = numbers[i] < greatest ? numbers[i] : greatest;

			word = word << 1 | (set[number / 64] >> number % 64 & 1);
		}
		*bits++ = word;
	}
}

static void
narrow(const int64_t *x, int32_t n, int64_t minus, uint32_t *out)
{
	for (int32_t i = 0; i < n; i++)
		out[i] = (uint32_t) x[i] - (uint32_t) minus;
}

static void
widen(const int32_t *x, int32_t n, int64_t plus, int64_t *out)
{
	BF_ASSERT((const void *) x != out);
	for (int32_t i = 0; i < n; i++)
		out[i] = x[i] + plus;
}

#define ARITHMETIC(name, op)                                                      \
	static void name(const int64_t *x, const int64_t *y, int32_t n, int64_t *out) \
	{                                                                             \
		for (int32_t i = 0; i < n; i++)                                           \
		{                                                                         \
			uint64_t a = (uint64_t) x[i];                                         \
			uint64_t b = (uint64_t) y[i];                                         \
                                                                                  \
			out[i] = (int64_t) (a op b);                                          \
		}                                                                         \
	}

ARITHMETIC(add, +)
ARITHMETIC(subtract, -)
ARITHMETIC(multiply, *)

static int64_t
sum(const int64_t *x, int32_t n)
{
	uint64_t total = 0;

	for (int32_t i = 0; i < n; i++)
		total += (uint64_t) x[i];
	return (int64_t) total;
}

static bf_i128
sum_exact(const int64_t *x, int32_t n)
{
	bf_i128 total = 0;

	for (int32_t i = 0; i < n; i++)
		total += x[i];
	return total;
}

static void
hash(const int64_t *x, const int64_t *seeds, int32_t n, int64_t *out)
{
	for (int32_t i = 0; i < n; i++)
	{
		uint64_t h = (uint64_t) (x[i] ^ seeds[i]);

		h = (h ^ h >> 32) * BFI_HASH_FACTOR;
		h = (h ^ h >> 32) * BFI_HASH_FACTOR;
		out[i] = (int64_t) (h ^ h >> 32);
	}
}

static void
bounds(const int64_t *x, int32_t n, int64_t *low, int64_t *high)
{
	int64_t least = INT64_MAX;
	int64_t greatest = INT64_MIN;

	for (int32_t i = 0; i < n; i++)
	{
		least = x[i] < least ? x[i] : least;
		greatest = x[i] > greatest ? x[i] : greatest;
	}
	BF_ASSERT(n == 0 || least <= greatest);
	*low = least;
	*high = greatest;
}

static uint32_t
greatest_code(const uint32_t *codes, int32_t n)
{
	uint32_t greatest = 0;

	for (int32_t i = 0; i < n; i++)
		greatest = codes[i] > greatest ? codes[i] : greatest;
	return greatest;
}

static int32_t
count_bits(const uint64_t *words, int32_t n_words)
{
	int32_t count = 0;

	BF_ASSERT(n_words <= INT32_MAX / 64);
	for (int32_t w = 0; w < n_words; w++)
		count += __builtin_popcountll(words[w]);
	return count;
}

static int64_t
find(const uint8_t *text, size_t n, BfView needle)
{
	BF_ASSERT(needle.len > 0);
	for (size_t i = 0; i + needle.len <= n; i++)
		if (text[i] == needle.ptr[0] && memcmp(text + i, needle.ptr, needle.len) == 0)
			return (int64_t) i;
	return -1;
}

static bool
is_text(const uint8_t *text, size_t n)
{
	for (size_t i = 0, step; i < n; i += step)
	{
		step = text[i] < 0x80 ? text[i] != 0 : bf_utf8_length(text + i, n - i);
		if (step == 0)
			return false;
		BF_ASSERT(step <= n - i);
	}
	return true;
}

const BfKernels *
bfi_kernels_scalar(void)
{
	static const BfKernels all = {
		.name = "scalar",
		.unpack = unpack,
		.gather32 = gather32,
		.gather64 = gather64,
		.gather_of_eight = gather_of_eight,
		.gather_near = gather_near,
		.between32 = between32,
		.between64 = between64,
		.less = less,
		.equal = equal,
		.test_bits = test_bits,
		.narrow = narrow,
		.widen = widen,
		.add = add,
		.subtract = subtract,
		.multiply = multiply,
		.sum = sum,
		.sum_exact = sum_exact,
		.hash = hash,
		.bounds = bounds,
		.greatest_code = greatest_code,
		.count_bits = count_bits,
		.find = find,
		.is_text = is_text,
		.digest = {bfi_crc32c_scalar, bfi_md5},
	};

	return &all;
}
