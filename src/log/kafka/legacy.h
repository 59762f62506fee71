/*
 * log/kafka/legacy.h: messages of formats v0 and v1, which Kafka wrote before 0.11
 * (https://kafka.apache.org/documentation/#messageset).
 *
 *   OFFSET SIZE DESCRIPTION                          (big-endian)
 *   0      8    offset
 *   8      4    bytes after this field
 *   12     4    CRC-32 over byte 16 to the end
 *   16     1    magic = 0 or 1
 *   17     1    attributes: 0-2 codec, 3 LogAppendTime (v1)
 *   18     8    timestamp (ms); in v1 only
 *   ..     ..   key and value: a length of 4 bytes (-1 = null) and the bytes
 *
 * One with a codec is a wrapper: its value is compressed messages, its offset that of the last of
 * them. Their own offsets are absolute under v0; under v1 only their distances count.
 *
 * Nothing in a wrapper's header says where it begins, so a message is always read whole. It is then
 * made to look like a batch of v2, and whoever reads a log knows one format.
 */
#ifndef BF_LOG_LEGACY_H
#define BF_LOG_LEGACY_H

#include "log/kafka/batch.h"

#define BF_LEGACY_BYTES_MIN 26

static inline bool
bf_legacy_begins(const uint8_t *p, size_t n)
{
	return n > 16 && p[16] < 2;
}

/* Is its checksum that of a message of n bytes? */
extern bool bf_legacy_intact(const uint8_t *p, size_t n);
/* Of one message of n bytes, whose checksum is checked. out->converted lives in `records`. */
extern BfStatus bf_legacy_convert(BfCodecContext *ctx, const uint8_t *p, size_t n, int64_t position,
								  BfBuffer *scratch, BfBuffer *records, BfBatchHeader *out,
								  BfError *err) BF_MUST_CHECK;

#endif
