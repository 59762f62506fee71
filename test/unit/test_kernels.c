/*
 * Every level of kernels against the scalar one. Arrays end where their allocations do, so that
 * the sanitizer sees a step too far.
 */
#include "kernels/kernels.h"

#include "unit/lib/runner.h"

#define LENGTH_MAX 200

/* n values of `size` bytes, `shift` values behind an aligned address. */
static void *
room(int32_t n, int32_t shift, size_t size)
{
	return (uint8_t *) bf_arena_alloc(test_arena(), (size_t) (n + shift) * size) +
		   (size_t) shift * size;
}

static int64_t
some_number(void)
{
	static const int64_t edges[] = {0, 1, -1, INT32_MIN, INT32_MAX, INT64_MIN, INT64_MAX};

	return test_random_below(2) ? edges[test_random_below(7)]
								: (int64_t) test_random() >> test_random_below(64);
}

#define AGREE(kernel, count, ...)                               \
	do                                                          \
	{                                                           \
		void *mine = room(count, shift, 8);                     \
		void *scalar = room(count, shift, 8);                   \
                                                                \
		k->kernel(__VA_ARGS__, mine);                           \
		bf_kernels_level(0)->kernel(__VA_ARGS__, scalar);       \
		EXPECT(memcmp(mine, scalar, (size_t) (count) *8) == 0); \
	} while (0)

static void
check_numbers(const BfKernels *k, int32_t n, int32_t shift)
{
	int64_t *x = room(n, shift, 8);
	int64_t *y = room(n, shift, 8);
	int32_t *small = room(n, shift, 4);
	uint32_t *codes = room(n, shift, 4);
	int32_t words = (n + 63) / 64;
	int64_t a = some_number();
	int64_t b = some_number();
	int32_t c = (int32_t) a;
	int32_t d = (int32_t) b;
	int64_t bounds[4];

	for (int32_t i = 0; i < n; i++)
	{
		x[i] = some_number() >> (n % 3 == 0 ? i % 64 : 0);
		codes[i] = (uint32_t) test_random_below((uint64_t) n);
		y[i] = some_number();
		small[i] = (int32_t) some_number();
	}
	AGREE(between32, words, small, n, c < d ? c : d, c < d ? d : c);
	AGREE(between64, words, x, n, a < b ? a : b, a < b ? b : a);
	AGREE(less, words, x, y, n);
	AGREE(equal, words, x, y, n);
	AGREE(narrow, n / 2, x, n / 2 * 2, a);
	if (n > 0)
	{
		AGREE(test_bits, words, (uint64_t *) y, (uint32_t) n - 1, codes, n);
		AGREE(test_bits, words, (uint64_t *) y, (uint32_t) n * 64 - 1, (uint32_t *) small, n);
		AGREE(test_bits, words, (uint64_t *) y, (uint32_t) n * 64 - 1, codes, n);
	}
	AGREE(widen, n, small, n, c);
	AGREE(add, n, x, y, n);
	AGREE(subtract, n, x, y, n);
	AGREE(multiply, n, x, y, n);
	AGREE(hash, n, x, y, n);
	AGREE(gather32, n / 2, small, codes, n / 2 * 2);
	AGREE(gather64, n, x, codes, n);
	for (int32_t i = 0; i < n; i++)
		codes[i] %= 8;
	if (n >= 8)
		AGREE(gather_of_eight, n / 2, (uint32_t *) small, codes, n / 2 * 2);
	EXPECT(k->sum_exact(x, n) == bf_kernels_level(0)->sum_exact(x, n));
	EXPECT_EQ(k->count_bits((uint64_t *) x, n), bf_kernels_level(0)->count_bits((uint64_t *) x, n));
	EXPECT_EQ(k->sum(x, n), bf_kernels_level(0)->sum(x, n));
	EXPECT_EQ(k->greatest_code((uint32_t *) small, n),
			  bf_kernels_level(0)->greatest_code((uint32_t *) small, n));
	for (int bits = 33; bits > 29; bits--)
	{
		k->bounds(x, n, &bounds[0], &bounds[1]);
		bf_kernels_level(0)->bounds(x, n, &bounds[2], &bounds[3]);
		EXPECT(bounds[0] == bounds[2] && bounds[1] == bounds[3]);
		for (int32_t i = 0; i < n; i++)
			x[i] = (int64_t) ((uint64_t) a + test_random_below(UINT64_C(1) << bits));
	}
}

static void
check_near(const BfKernels *k, int32_t n, int32_t shift)
{
	BfNearNumbers near = {.n = 1 + (int32_t) test_random_below(BF_NEAR_MAX),
						  .base = some_number() / 2};
	uint32_t *codes = room(n, shift, 4);

	for (int32_t i = 0; i < BF_NEAR_MAX; i++)
	{
		near.low[i] = (uint8_t) test_random();
		near.high[i] = (uint8_t) test_random();
	}
	for (int32_t i = 0; i < n; i++)
		codes[i] = (uint32_t) test_random_below((uint64_t) near.n);
	AGREE(gather_near, n, &near, codes, n);
}

static void
check_bytes(const BfKernels *k, int32_t n, int32_t shift)
{
	uint8_t *text = room(n, shift, 1);

	for (int32_t i = 0; i < n; i++)
		text[i] = (uint8_t) ('a' + test_random_below(3));
	for (uint32_t len = 1; len <= 6; len++)
	{
		BfView needle = {(const uint8_t *) "abcaab", len};

		EXPECT_EQ(k->find(text, (size_t) n, needle),
				  bf_kernels_level(0)->find(text, (size_t) n, needle));
	}
	for (int32_t width = 1; width <= 32 && n <= 20; width++)
	{
		uint8_t *packed = room(n * width + 8, shift, 1);

		for (int32_t i = 0; i < n * width + 8; i++)
			packed[i] = (uint8_t) test_random();
		AGREE(unpack, n * 4, packed, (uint32_t) width, (uint32_t) n);
	}
}

TEST(kernels_agree_with_scalar)
{
	if (bf_kernels_level(1) == NULL)
		test_skip("this CPU has the scalar level only");
	for (int32_t level = 1; bf_kernels_level(level) != NULL; level++)
		for (int32_t n = 0; n <= LENGTH_MAX; n++)
			for (int32_t shift = 0; shift < 4; shift++)
			{
				check_numbers(bf_kernels_level(level), n, shift);
				check_near(bf_kernels_level(level), n, shift);
				check_bytes(bf_kernels_level(level), n, shift);
			}
}

/* Every four bytes of those at which a rule of UTF-8 changes: first, last, and across registers. */
TEST(kernels_agree_on_text)
{
	static const uint8_t edges[] = {0,	  1,	0x7f, 0x80, 0x8f, 0x90, 0x9f, 0xa0,
									0xbf, 0xc0, 0xc1, 0xc2, 0xdf, 0xe0, 0xe1, 0xed,
									0xef, 0xf0, 0xf1, 0xf4, 0xf5, 0xff};
	const size_t kinds = sizeof edges;
	uint8_t *end = (uint8_t *) room(LENGTH_MAX, 0, 1) + LENGTH_MAX;

	for (size_t pick = 0; pick < kinds * kinds * kinds * kinds; pick++)
	{
		size_t n = test_random_below(2) ? 128 : 4 + test_random_below(LENGTH_MAX - 3);
		size_t places[] = {0, n - 4, (60 + test_random_below(5)) % (n - 3)};
		uint8_t *text = memset(end - n, 'a', n);
		uint8_t *four = text + places[test_random_below(3)];

		for (size_t i = 0, rest = pick; i < 4; i++, rest /= kinds)
			four[i] = edges[rest % kinds];
		for (int32_t level = 1; bf_kernels_level(level) != NULL; level++)
			REQUIRE(bf_kernels_level(level)->is_text(text, n) ==
					bf_kernels_level(0)->is_text(four, 4));
	}
}

TEST(kernels_agree_on_checksums)
{
	const size_t most = 30000; /* twice three lanes of each length */
	uint8_t *p = room((int32_t) most, 0, 1);

	for (size_t i = 0; i < most; i++)
		p[i] = (uint8_t) test_random();
	for (size_t n = 0; n <= most; n += n < 2000 ? 1 : 139)
		EXPECT_EQ(bf_kernels()->digest.crc32c(~0U, p + most - n, n),
				  bf_kernels_level(0)->digest.crc32c(~0U, p + most - n, n));
}

/* The first text is one of RFC 1321, and has two blocks. */
TEST(kernels_agree_on_digests)
{
	static const char known[] = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789";
	BfView texts[201] = {{(const uint8_t *) known, sizeof known - 1}};
	uint8_t digests[2][201 * BF_MD5_DIGEST_BYTES];

	for (int32_t i = 1; i < 201; i++)
		texts[i] = (BfView){memset(room(i * 37 % 200, 0, 1), i, (size_t) (i * 37 % 200)),
							(uint32_t) (i * 37 % 200)};
	bf_kernels_level(0)->digest.md5(texts, 201, digests[0]);
	EXPECT(memcmp(digests[0], "\xd1\x74\xab\x98\xd2\x77\xd9\xf5\xa5\x61\x1c\x2c\x9f\x41\x9d\x9f",
				  BF_MD5_DIGEST_BYTES) == 0);
	for (int32_t level = 1; bf_kernels_level(level) != NULL; level++)
	{
		bf_kernels_level(level)->digest.md5(texts, 201, digests[1]);
		EXPECT(memcmp(digests[0], digests[1], sizeof digests[0]) == 0);
	}
}

TEST(kernels_can_be_switched_off)
{
	bf_kernels_use_simd(false);
	EXPECT_STR(bf_kernels()->name, "scalar");
	bf_kernels_use_simd(true);
#ifdef EMULATED_LEVEL
	EXPECT_STR(bf_kernels()->name, EMULATED_LEVEL);
#endif
	EXPECT((bf_kernels() == bf_kernels_level(0)) == (bf_kernels_level(1) == NULL));
}
