/*
 * net/kafka_headers.c: see kafka_headers.h.
 */
#include "net/kafka_headers.h"

#include <string.h>

#include "base/minmax.h"

int32_t
bf_kafka_headers_unpack(BfView packed, BfKafkaHeader *out)
{
	int32_t n = 0;

	for (uint32_t at = 0; at < packed.len; n++)
	{
		const char *key = (const char *) packed.ptr + at;
		int32_t len;

		at += (uint32_t) strlen(key) + 1;
		memcpy(&len, packed.ptr + at, sizeof len);
		at += (uint32_t) sizeof len;
		if (out != NULL)
			out[n] =
				(BfKafkaHeader){key, {len < 0 ? NULL : packed.ptr + at, (uint32_t) BF_MAX(len, 0)}};
		at += (uint32_t) BF_MAX(len, 0);
		BF_ASSERT(at <= packed.len);
	}
	return n;
}
