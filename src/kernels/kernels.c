/*
 * kernels/kernels.c: which level is used.
 */
#include "kernels/internal.h"

static bool (*const improvements[])(BfKernels *k) = {bfi_kernels_crc32c, bfi_kernels_avx2,
													 bfi_kernels_avx512, bfi_kernels_neon};

static BfKernels levels[1 + sizeof improvements / sizeof *improvements];
static int32_t best;
static const BfKernels *chosen;

/* At load time, before there can be a second thread. */
__attribute__((constructor)) static void
find_levels(void)
{
#ifdef __x86_64__
	__builtin_cpu_init();
#endif
	levels[0] = *bfi_kernels_scalar();
	for (size_t i = 0; i < sizeof improvements / sizeof *improvements; i++)
	{
		levels[best + 1] = levels[best];
		best += improvements[i](&levels[best + 1]);
	}
	chosen = &levels[best];
}

const BfKernels *
bf_kernels_level(int32_t level)
{
	BF_ASSERT(level >= 0);
	return level <= best ? &levels[level] : NULL;
}

void
bf_kernels_use_simd(bool use)
{
	chosen = &levels[use ? best : 0];
}

const BfKernels *
bf_kernels(void)
{
	BF_ASSERT(chosen != NULL);
	return chosen;
}
