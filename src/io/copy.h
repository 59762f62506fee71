/*
 * io/copy.h: copying between a host's files where the kernel cannot.
 */
#ifndef BF_IO_COPY_H
#define BF_IO_COPY_H

#include "base/host.h"

/* As BfHost.copy_range, by reading and writing. */
extern BfStatus bf_copy_by_hand(const BfHost *h, int from, int64_t from_pos, int to, int64_t to_pos,
								int64_t len, BfError *err) BF_MUST_CHECK;

#endif
