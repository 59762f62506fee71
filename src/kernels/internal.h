/*
 * kernels/internal.h: the levels, a file each.
 */
#ifndef BF_KERNELS_INTERNAL_H
#define BF_KERNELS_INTERNAL_H

#include "kernels/kernels.h"

#define BFI_HASH_FACTOR UINT64_C(0x9e3779b97f4a7c15)

extern const BfKernels *bfi_kernels_scalar(void);
extern uint32_t bfi_crc32c_scalar(uint32_t state, const uint8_t *p, size_t n);

/* Each is given the level below and replaces what it does better. false: the CPU lacks the
 * instructions, and k is not to be used. */
extern bool bfi_kernels_crc32c(BfKernels *k);
extern bool bfi_kernels_avx2(BfKernels *k);
extern bool bfi_kernels_avx512(BfKernels *k);
extern bool bfi_kernels_neon(BfKernels *k);

#endif
