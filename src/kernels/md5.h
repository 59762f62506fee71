/*
 * kernels/md5.h: MD5 (RFC 1321) of as many texts at once as a register has words of 32 bits.
 *
 * Each step of MD5 waits for the one before it, so one text cannot use a register's width. Several
 * texts can: word k of every register belongs to text k. A level defines BFI_TARGET and
 * BFI_REGISTER_BYTES, which is 4 for the scalar one.
 */
#ifndef BF_KERNELS_MD5_H
#define BF_KERNELS_MD5_H

#include "kernels/internal.h"

#ifndef BFI_TARGET
#define BFI_TARGET
#define BFI_REGISTER_BYTES 4
#endif

#define BFI_MD5_TEXTS (BFI_REGISTER_BYTES / 4)
#define BFI_MD5_BLOCK_BYTES 64

typedef uint32_t BfiMd5Words __attribute__((vector_size(BFI_REGISTER_BYTES)));

/*
 * Returns the number of 64-byte blocks of a text with its padding: the byte 0x80, zeros, and the
 * length in bits in 8 bytes.
 */
static inline uint32_t
bfi_md5_blocks(BfView text)
{
	return (uint32_t) (((uint64_t) text.len + 8) / BFI_MD5_BLOCK_BYTES + 1);
}

/* Copies one block of the padded text to `to`, which must be zeroed. */
static inline void
bfi_md5_block(BfView text, uint32_t block, uint8_t *to)
{
	const uint64_t start = (uint64_t) block * BFI_MD5_BLOCK_BYTES;

	if (start < text.len)
		memcpy(to, text.ptr + start,
			   text.len - start < BFI_MD5_BLOCK_BYTES ? text.len - start : BFI_MD5_BLOCK_BYTES);
	if (start <= text.len && text.len - start < BFI_MD5_BLOCK_BYTES)
		to[text.len - start] = 0x80;
	if (block + 1 == bfi_md5_blocks(text))
		bf_store64le(to + BFI_MD5_BLOCK_BYTES - 8, (uint64_t) text.len * 8);
}

/* Runs MD5's 64 steps on one block of each text whose word in the mask `open` is all ones. */
static inline BFI_TARGET void
bfi_md5_steps(BfiMd5Words *state, const BfiMd5Words *words, const BfiMd5Words *open)
{
	/* MD5's constants: the integer part of 2^32 * |sin(i + 1)|. */
	static const uint32_t sines[64] = {
		0xd76aa478, 0xe8c7b756, 0x242070db, 0xc1bdceee, 0xf57c0faf, 0x4787c62a, 0xa8304613,
		0xfd469501, 0x698098d8, 0x8b44f7af, 0xffff5bb1, 0x895cd7be, 0x6b901122, 0xfd987193,
		0xa679438e, 0x49b40821, 0xf61e2562, 0xc040b340, 0x265e5a51, 0xe9b6c7aa, 0xd62f105d,
		0x02441453, 0xd8a1e681, 0xe7d3fbc8, 0x21e1cde6, 0xc33707d6, 0xf4d50d87, 0x455a14ed,
		0xa9e3e905, 0xfcefa3f8, 0x676f02d9, 0x8d2a4c8a, 0xfffa3942, 0x8771f681, 0x6d9d6122,
		0xfde5380c, 0xa4beea44, 0x4bdecfa9, 0xf6bb4b60, 0xbebfbc70, 0x289b7ec6, 0xeaa127fa,
		0xd4ef3085, 0x04881d05, 0xd9d4d039, 0xe6db99e5, 0x1fa27cf8, 0xc4ac5665, 0xf4292244,
		0x432aff97, 0xab9423a7, 0xfc93a039, 0x655b59c3, 0x8f0ccc92, 0xffeff47d, 0x85845dd1,
		0x6fa87e4f, 0xfe2ce6e0, 0xa3014314, 0x4e0811a1, 0xf7537e82, 0xbd3af235, 0x2ad7d2bb,
		0xeb86d391};
	static const uint8_t turns[4][4] = {
		{7, 12, 17, 22}, {5, 9, 14, 20}, {4, 11, 16, 23}, {6, 10, 15, 21}};
	BfiMd5Words a = state[0], b = state[1], c = state[2], d = state[3];

#pragma GCC unroll 64
	for (int i = 0; i < 64; i++)
	{
		const int word = i < 16 ? i : i < 32 ? 5 * i + 1 : i < 48 ? 3 * i + 5 : 7 * i;
		const int turn = turns[i / 16][i % 4];
		BfiMd5Words sum = a + sines[i] + words[word % 16];

		sum += i < 16	? d ^ (b & (c ^ d))
			   : i < 32 ? c ^ (d & (b ^ c))
			   : i < 48 ? b ^ c ^ d
						: c ^ (b | ~d);
		a = d;
		d = c;
		c = b;
		b += sum << turn | sum >> (32 - turn);
	}
	state[0] += a & *open;
	state[1] += b & *open;
	state[2] += c & *open;
	state[3] += d & *open;
}

/* Computes the MD5 digests of at most BFI_MD5_TEXTS texts in parallel. */
static inline BFI_TARGET void
bfi_md5_together(const BfView *texts, int32_t n, uint8_t *digests)
{
	const BfiMd5Words zero = {0};
	BfiMd5Words state[4] = {zero + 0x67452301U, zero + 0xefcdab89U, zero + 0x98badcfeU,
							zero + 0x10325476U};
	uint32_t results[4][BFI_MD5_TEXTS];
	uint32_t blocks = 0;

	for (int32_t k = 0; k < n; k++)
		blocks = bfi_md5_blocks(texts[k]) > blocks ? bfi_md5_blocks(texts[k]) : blocks;
	for (uint32_t block = 0; block < blocks; block++)
	{
		uint8_t bytes[BFI_MD5_TEXTS][BFI_MD5_BLOCK_BYTES] = {{0}};
		uint32_t columns[16][BFI_MD5_TEXTS];
		BfiMd5Words words[16];
		BfiMd5Words open = zero;

		for (int32_t k = 0; k < n; k++)
		{
			bfi_md5_block(texts[k], block, bytes[k]);
			open[k] = block < bfi_md5_blocks(texts[k]) ? UINT32_MAX : 0;
		}
		for (int k = 0; k < BFI_MD5_TEXTS; k++)
#pragma GCC unroll 16
			for (int w = 0; w < 16; w++)
				columns[w][k] = bf_load32le(bytes[k] + 4 * w);
		memcpy(words, columns, sizeof words);
		bfi_md5_steps(state, words, &open);
	}
	memcpy(results, state, sizeof results);
	for (int32_t k = 0; k < n; k++)
		for (int w = 0; w < 4; w++)
			bf_store32le(digests + k * BF_MD5_DIGEST_BYTES + 4 * w, results[w][k]);
}

static inline BFI_TARGET void
bfi_md5(const BfView *texts, int32_t n, uint8_t *digests)
{
	for (int32_t i = 0; i < n; i += BFI_MD5_TEXTS)
		bfi_md5_together(texts + i, n - i < BFI_MD5_TEXTS ? n - i : BFI_MD5_TEXTS,
						 digests + (size_t) i * BF_MD5_DIGEST_BYTES);
}

#endif
