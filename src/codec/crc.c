/*
 * CRC-32C, which is a kernel, and CRC-32, which is zlib's.
 */
#include "codec/codec.h"

#include "codec/internal.h"
#include "kernels/kernels.h"

uint32_t
bf_crc32c_extend(uint32_t crc, const void *p, size_t n)
{
	return ~bf_kernels()->digest.crc32c(~crc, p, n);
}

uint32_t
bf_crc32c(const void *p, size_t n)
{
	return bf_crc32c_extend(0, p, n);
}

uint32_t
bf_crc32_extend(uint32_t crc, const void *p, size_t n)
{
	/* A null pointer would mean another thing. */
	return (uint32_t) crc32_z(crc, n > 0 ? p : (const void *) "", n);
}

uint32_t
bf_crc32(const void *p, size_t n)
{
	return bf_crc32_extend(0, p, n);
}
