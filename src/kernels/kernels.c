/*
 * kernels/kernels.c: which level is used.
 */
#include "kernels/internal.h"

static const BfKernels *chosen;

const BfKernels *
bf_kernels_level(int32_t level)
{
	BF_ASSERT(level >= 0);
	return level == 0 ? bfi_kernels_scalar() : level == 1 ? bfi_kernels_avx2() : NULL;
}

void
bf_kernels_use_simd(bool use)
{
	int32_t level = 0;

	while (use && bf_kernels_level(level + 1) != NULL)
		level++;
	chosen = bf_kernels_level(level);
}

const BfKernels *
bf_kernels(void)
{
	if (BF_UNLIKELY(chosen == NULL))
		bf_kernels_use_simd(true);
	BF_ASSERT(chosen != NULL);
	return chosen;
}
