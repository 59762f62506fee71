/*
 * kernels/crc32c.c: the checksum of logs.
 *
 * CRC-32C is on the path of every log batch, so it has two implementations: tables, eight bytes a
 * step, and the CPU's instruction. That instruction takes three cycles and can start every cycle,
 * so long runs are cut into three lanes that are computed side by side and then joined:
 *
 *     crc(A B C) = shift(shift(crc(A), |B|) ^ crc(B), |C|) ^ crc(C)
 *
 * where shift(x, n) is what n zero bytes make of the register x. It is linear in x, so four tables
 * of 256 words (one for each byte of x) apply it for one fixed n.
 */
#include "kernels/internal.h"

#define POLYNOMIAL UINT32_C(0x82f63b78) /* reflected */
#define LANE_LONG 4096
#define LANE_SHORT 256

_Static_assert(LANE_LONG % 8 == 0 && LANE_SHORT % 8 == 0, "a lane is read in words of 8 bytes");

static uint32_t slice[8][256];
static uint32_t shift_long[4][256];
static uint32_t shift_short[4][256];

/* The register after n zero bytes. */
static uint32_t
feed_zeros(uint32_t x, size_t n)
{
	BF_ASSERT(n % 8 == 0);
	for (; n > 0; n -= 8)
		x = slice[7][x & 0xff] ^ slice[6][(x >> 8) & 0xff] ^ slice[5][(x >> 16) & 0xff] ^
			slice[4][x >> 24];
	return x;
}

static void
make_shift(uint32_t table[4][256], size_t n)
{
	for (uint32_t byte = 0; byte < 4; byte++)
	{
		table[byte][0] = 0;
		/* Single bits by feeding, the rest by linearity. */
		for (uint32_t bit = 1; bit < 256; bit *= 2)
		{
			table[byte][bit] = feed_zeros(bit << (8 * byte), n);
			for (uint32_t rest = 1; rest < bit; rest++)
				table[byte][bit + rest] = table[byte][bit] ^ table[byte][rest];
		}
	}
}

/* At load time, before there can be a second thread. */
__attribute__((constructor)) static void
make_tables(void)
{
	for (uint32_t i = 0; i < 256; i++)
	{
		uint32_t x = i;

		for (int bit = 0; bit < 8; bit++)
			x = (x >> 1) ^ (POLYNOMIAL & (0 - (x & 1)));
		slice[0][i] = x;
	}
	for (uint32_t i = 0; i < 256; i++)
		for (int k = 1; k < 8; k++)
			slice[k][i] = slice[0][slice[k - 1][i] & 0xff] ^ (slice[k - 1][i] >> 8);
	make_shift(shift_long, LANE_LONG);
	make_shift(shift_short, LANE_SHORT);
	BF_ASSERT(slice[0][128] == POLYNOMIAL);
}

uint32_t
bfi_crc32c_scalar(uint32_t state, const uint8_t *p, size_t n)
{
	for (; n >= 8; n -= 8, p += 8)
	{
		uint64_t x = bf_load64le(p) ^ state;

		state = slice[7][x & 0xff] ^ slice[6][(x >> 8) & 0xff] ^ slice[5][(x >> 16) & 0xff] ^
				slice[4][(x >> 24) & 0xff] ^ slice[3][(x >> 32) & 0xff] ^
				slice[2][(x >> 40) & 0xff] ^ slice[1][(x >> 48) & 0xff] ^ slice[0][x >> 56];
	}
	for (; n > 0; n--)
		state = slice[0][(state ^ *p++) & 0xff] ^ (state >> 8);
	return state;
}

#if defined(__x86_64__)
#include <immintrin.h>

#define TARGET __attribute__((target("sse4.2")))
#define AVAILABLE __builtin_cpu_supports("sse4.2")
#define FEED_WORD _mm_crc32_u64
#define FEED_BYTE _mm_crc32_u8
#elif defined(__aarch64__) && defined(__linux__)
#include <sys/auxv.h>

#define AVAILABLE (getauxval(AT_HWCAP) & HWCAP_CRC32)
#ifdef __clang__
/* Before clang 16, arm_acle.h offers the instructions only if the whole file may use them. */
#define TARGET __attribute__((target("crc")))
#define FEED_WORD(state, word) __builtin_arm_crc32cd((uint32_t) (state), word)
#define FEED_BYTE __builtin_arm_crc32cb
#else
#include <arm_acle.h>

#define TARGET __attribute__((target("+crc")))
#define FEED_WORD(state, word) __crc32cd((uint32_t) (state), word)
#define FEED_BYTE __crc32cb
#endif
#endif

#ifdef TARGET
static inline uint32_t
shifted(uint32_t table[4][256], uint32_t x)
{
	return table[0][x & 0xff] ^ table[1][(x >> 8) & 0xff] ^ table[2][(x >> 16) & 0xff] ^
		   table[3][x >> 24];
}

/* As long as three whole lanes are left. */
static inline TARGET uint32_t
three_lanes(uint32_t state, const uint8_t **p, size_t *n, size_t lane, uint32_t shift[4][256])
{
	BF_ASSERT(lane == LANE_LONG || lane == LANE_SHORT);
	while (*n >= 3 * lane)
	{
		const uint8_t *q = *p;
		uint64_t a = state, b = 0, c = 0;

		for (size_t i = 0; i < lane; i += 8)
		{
			a = FEED_WORD(a, bf_load64le(q + i));
			b = FEED_WORD(b, bf_load64le(q + i + lane));
			c = FEED_WORD(c, bf_load64le(q + i + 2 * lane));
		}
		state = shifted(shift, (uint32_t) a) ^ (uint32_t) b;
		state = shifted(shift, state) ^ (uint32_t) c;
		*p += 3 * lane;
		*n -= 3 * lane;
	}
	return state;
}

static TARGET uint32_t
by_instruction(uint32_t state, const uint8_t *p, size_t n)
{
	state = three_lanes(state, &p, &n, LANE_LONG, shift_long);
	state = three_lanes(state, &p, &n, LANE_SHORT, shift_short);
	BF_ASSERT(n < 3 * LANE_SHORT);
	for (; n >= 8; n -= 8, p += 8)
		state = (uint32_t) FEED_WORD(state, bf_load64le(p));
	for (; n > 0; n--)
		state = FEED_BYTE(state, *p++);
	return state;
}
#endif

bool
bfi_kernels_crc32c(BfKernels *k)
{
	k->name = "crc32c";
#ifdef TARGET
	k->digest.crc32c = by_instruction;
	return AVAILABLE;
#else
	return false;
#endif
}
