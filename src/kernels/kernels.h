/*
 * kernels/kernels.h: the innermost loops, once for each kind of CPU.
 *
 * All levels give the same results. Unless a kernel says otherwise, n may be any number from 0 on,
 * nothing has to be aligned, and nothing is read or written beyond n values. Bits are those of
 * vec/bits.h: (n + 63) / 64 words are written, with 0 from bit n on.
 */
#ifndef BF_KERNELS_KERNELS_H
#define BF_KERNELS_KERNELS_H

#include "base/bytes.h"

#define BF_NEAR_MAX 64
#define BF_MD5_DIGEST_BYTES 16

/* A few numbers that lie near each other: the i-th is base + low[i] + 256 * high[i]. */
typedef struct BfNearNumbers
{
	int32_t n;
	int64_t base;
	uint8_t low[BF_NEAR_MAX];
	uint8_t high[BF_NEAR_MAX];
} BfNearNumbers;

#define BF_MARKED_BYTES_MIN 16
#define BF_MARKED_BYTES_MAX 64

/* A bit for each such byte of a short JSON text. */
typedef struct BfJsonMarks
{
	uint64_t quotes;
	uint64_t commas;
	uint64_t stops; /* brackets, braces, backslashes and vertical bars */
	uint64_t wanted;
} BfJsonMarks;

typedef struct BfDigestKernels
{
	/* The register of CRC-32C after these bytes; nothing is inverted. */
	uint32_t (*crc32c)(uint32_t state, const uint8_t *p, size_t n);
	/* The digests of n texts, one behind the other. */
	void (*md5)(const BfView *texts, int32_t n, uint8_t *digests);
} BfDigestKernels;

typedef struct BfKernels
{
	const char *name;
	/* Groups of eight numbers of 1 to 32 bits, least significant bit first. Reads up to 8 bytes
	 * behind the last group. */
	void (*unpack)(const uint8_t *in, uint32_t width, uint32_t groups, uint32_t *out);
	/* entries[codes[i]], of 4 or 8 bytes each; codes are below 2^31. */
	void (*gather32)(const void *entries, const uint32_t *codes, int32_t n, void *out);
	void (*gather64)(const void *entries, const uint32_t *codes, int32_t n, void *out);
	/* The same as gather32, of a table that has exactly eight entries. */
	void (*gather_of_eight)(const uint32_t *entries, const uint32_t *codes, int32_t n,
							uint32_t *out);
	/* The same as gather64, of numbers that fit into registers. */
	void (*gather_near)(const BfNearNumbers *entries, const uint32_t *codes, int32_t n,
						int64_t *out);
	/* A bit for each low <= x[i] <= high, where low <= high. */
	void (*between32)(const int32_t *x, int32_t n, int32_t low, int32_t high, uint64_t *bits);
	void (*between64)(const int64_t *x, int32_t n, int64_t low, int64_t high, uint64_t *bits);
	/* A bit for each x[i] < y[i], or x[i] == y[i]. */
	void (*less)(const int64_t *x, const int64_t *y, int32_t n, uint64_t *bits);
	void (*equal)(const int64_t *x, const int64_t *y, int32_t n, uint64_t *bits);
	/* A bit for each of the numbers: that of the set, which has greatest / 64 + 1 words. Greater
	 * numbers count as `greatest`. */
	void (*test_bits)(const uint64_t *set, uint32_t greatest, const uint32_t *numbers, int32_t n,
					  uint64_t *bits);
	/* x[i] - minus, modulo 2^32. */
	void (*narrow)(const int64_t *x, int32_t n, int64_t minus, uint32_t *out);
	/* x[i] + plus, which must not overflow. */
	void (*widen)(const int32_t *x, int32_t n, int64_t plus, int64_t *out);
	/* Modulo 2^64. */
	void (*add)(const int64_t *x, const int64_t *y, int32_t n, int64_t *out);
	void (*subtract)(const int64_t *x, const int64_t *y, int32_t n, int64_t *out);
	void (*multiply)(const int64_t *x, const int64_t *y, int32_t n, int64_t *out);
	int64_t (*sum)(const int64_t *x, int32_t n);
	/* Whatever the values are. */
	bf_i128 (*sum_exact)(const int64_t *x, int32_t n);
	/* Mixes x[i] into seeds[i], the hash of the keys before; out may be seeds. All bits are good.
	 */
	void (*hash)(const int64_t *x, const int64_t *seeds, int32_t n, int64_t *out);
	/* The least and the greatest; of none INT64_MAX and INT64_MIN. */
	void (*bounds)(const int64_t *x, int32_t n, int64_t *low, int64_t *high);
	uint32_t (*greatest_code)(const uint32_t *codes, int32_t n);
	int32_t (*count_bits)(const uint64_t *words, int32_t n_words);
	/* Where a needle of at least one byte first stands in the text; -1: nowhere. */
	int64_t (*find)(const uint8_t *text, size_t n, BfView needle);
	/* Is it UTF-8 without a zero byte? */
	bool (*is_text)(const uint8_t *text, size_t n);
	/* Of 16 to 64 bytes. NULL on the levels that have no instruction for a bit of each byte. */
	void (*mark_json)(const uint8_t *text, uint32_t n, uint8_t wanted, BfJsonMarks *out);
	BfDigestKernels digest;
} BfKernels;

/* The levels that this CPU has, from 0, the scalar one, to the best; NULL behind that. */
extern const BfKernels *bf_kernels_level(int32_t level);
/* Those in use: the best, unless vector instructions are switched off. */
extern const BfKernels *bf_kernels(void);
extern void bf_kernels_use_simd(bool use);

#endif
