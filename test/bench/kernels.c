/*
 * GB/s of each kernel at each level of this CPU, over one vector that stays in the cache: bytes of
 * one column, by CPU time.
 */
#include <stdio.h>
#include <time.h>

#include "kernels/kernels.h"

#define N 2048
#define CALLS 5000

static _Alignas(64) int64_t x[N], y[N], out[N];
static uint32_t codes[N], eighths[N];
static uint64_t bits[N / 64];
static uint8_t text[N * 8];

#define MEASURE(kernel, value_bytes, ...)                                       \
	do                                                                          \
	{                                                                           \
		printf("\n%-16s", #kernel);                                             \
		for (int32_t level = 0; bf_kernels_level(level) != NULL; level++)       \
		{                                                                       \
			const BfKernels *k = bf_kernels_level(level);                       \
			clock_t start = clock();                                            \
                                                                                \
			for (int call = 0; call < CALLS; call++)                            \
				k->kernel(__VA_ARGS__);                                         \
			printf("%9.1f", 1e-9 * CALLS * N * CLOCKS_PER_SEC * (value_bytes) / \
								(double) (clock() - start));                    \
		}                                                                       \
	} while (0)

int
main(void)
{
	const BfView needle = {(const uint8_t *) "special", 7};

	for (uint32_t i = 0; i < N; i++)
		x[i] = y[N - 1 - i] = codes[i] = i * 7919 % N;
	for (uint32_t i = 0; i < N; i++)
		eighths[i] = codes[i] % 8;
	for (uint32_t i = 0; i < sizeof text; i++)
		text[i] = (uint8_t) ('a' + (i * i * 2654435761U >> 20) % 26);
	printf("%-16s", "GB/s");
	for (int32_t level = 0; bf_kernels_level(level) != NULL; level++)
		printf("%9s", bf_kernels_level(level)->name);
	MEASURE(unpack, 4, text, 11, N / 8, (uint32_t *) out);
	MEASURE(gather32, 4, x, codes, N, out);
	MEASURE(gather_of_eight, 4, codes, eighths, N, (uint32_t *) out);
	MEASURE(gather_near, 8, &(BfNearNumbers){.n = BF_NEAR_MAX}, eighths, N, out);
	MEASURE(gather64, 8, x, codes, N, out);
	MEASURE(between32, 4, (int32_t *) codes, N, 10, 500, bits);
	MEASURE(between64, 8, x, N, 10, 500, bits);
	MEASURE(less, 8, x, y, N, bits);
	MEASURE(equal, 8, x, y, N, bits);
	MEASURE(widen, 8, (int32_t *) codes, N, 1, out);
	MEASURE(add, 8, x, y, N, out);
	MEASURE(subtract, 8, x, y, N, out);
	MEASURE(multiply, 8, x, y, N, out);
	MEASURE(hash, 8, x, y, N, out);
	MEASURE(sum, 8, x, N);
	MEASURE(sum_exact, 8, x, N);
	MEASURE(bounds, 8, x, N, out, out + 1);
	MEASURE(count_bits, 8, (uint64_t *) x, N);
	MEASURE(find, 8, text, sizeof text, needle);
	MEASURE(is_text, 8, text, sizeof text);
	MEASURE(digest.crc32c, 8, 0, text, sizeof text);
	printf("\n");
	return 0;
}
