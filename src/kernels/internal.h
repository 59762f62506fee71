/*
 * kernels/internal.h: the levels, a file each.
 */
#ifndef BF_KERNELS_INTERNAL_H
#define BF_KERNELS_INTERNAL_H

#include "kernels/kernels.h"

extern const BfKernels *bfi_kernels_scalar(void);
/* NULL where the CPU lacks the instructions. */
extern const BfKernels *bfi_kernels_avx2(void);

#endif
