/*
 * log/ledger/segment_sizes.h: the sizes of a segment's files, by which a writer sees that nobody
 * else has written.
 */
#ifndef BF_LOG_LEDGER_SEGMENT_SIZES_H
#define BF_LOG_LEDGER_SEGMENT_SIZES_H

#include "base/host.h"

#define BF_SEGMENT_FILES 3

/* Of .log, .index and .timeindex. Returns false if one cannot be told. */
extern bool bf_segment_sizes(const BfHost *h, const char *dir, int64_t segment,
							 int64_t sizes[BF_SEGMENT_FILES]);

#endif
