/*
 * vec/server_numeric.h: decimals in the stored form of PostgreSQL's numeric.
 *
 * PostgreSQL's own constructors cost a division loop, a copy and an allocation per value. These
 * write the stored form straight into a caller's buffer, byte for byte what numeric_in makes of the
 * same decimal text:
 *
 *   uint32 length word   uint16 header   int16 digits[], base 10000, most significant first
 *   short header: 0x8000 | sign 0x2000 | dscale << 7 | weight (7 bits, two's complement)
 *   long header:  sign 0x4000 | dscale, then int16 weight; only where the short one cannot say it
 *
 * Leading and trailing zero digits are not stored; zero has no digits, weight 0 and no sign.
 */
#ifndef BF_VEC_SERVER_NUMERIC_H
#define BF_VEC_SERVER_NUMERIC_H

#include "base/bytes.h"

/* Room that any result of the 64-bit and 128-bit forms takes, a multiple of 8. scale <= 38. */
#define BF_SERVER_NUMERIC_BYTES 40

/* Both return the bytes used. `to` is 4-byte aligned. */
extern size_t bf_server_numeric_i64(void *to, int64_t unscaled, int scale);
extern size_t bf_server_numeric_i128(void *to, bf_i128 unscaled, int scale);
/* The same for those of n that are not NULL, one behind the other; there is room for n. */
extern size_t bf_server_numerics_i64(char *to, const int64_t *unscaled, const bool *isnull,
									 int32_t n, int scale, uintptr_t *values);
/* Big-endian two's complement of any length; scale 0 .. 16383. `to` has the room that the first
 * function returns. */
extern size_t bf_server_numeric_room(uint32_t n, int scale);
extern size_t bf_server_numeric_bytes(void *to, const uint8_t *bytes, uint32_t n, int scale);

/* Of a valid number of JSON. Returns 0 if it is long or has an exponent. */
extern size_t bf_server_numeric_of_short(void *to, BfView text);

#endif
