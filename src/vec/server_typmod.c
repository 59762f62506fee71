/*
 * vec/server_typmod.c: see server_typmod.h.
 */
#include "vec/server_typmod.h"

#define DECIMAL_PRECISION_MAX 38   /* Iceberg */
#define NUMERIC_PRECISION_MAX 1000 /* PostgreSQL's typmod */

int32_t
bf_typmod_precision(int32_t typmod)
{
	return ((typmod - BF_TYPMOD_MIN) >> 16) & 0xffff;
}

int32_t
bf_typmod_scale(int32_t typmod)
{
	return (((typmod - BF_TYPMOD_MIN) & 0x7ff) ^ 1024) - 1024;
}

static int32_t
numeric_typmod(int32_t precision, int32_t scale)
{
	return ((precision << 16) | (scale & 0x7ff)) + BF_TYPMOD_MIN;
}

int32_t
bf_typmod_of_type(BfType t)
{
	if (t.kind == BF_KIND_UINT64)
		return numeric_typmod(20, 0);
	if (t.kind == BF_KIND_DECIMAL && t.precision >= 1 && t.precision <= NUMERIC_PRECISION_MAX &&
		t.scale >= 0 && t.scale <= t.precision)
		return numeric_typmod(t.precision, t.scale);
	return -1;
}

BfType
bf_typmod_stored_type(int32_t typmod)
{
	const int32_t precision = bf_typmod_precision(typmod);
	const int32_t scale = bf_typmod_scale(typmod);

	/* No decimal of Iceberg holds all values of these, with their own scales: their text does. */
	if (typmod < BF_TYPMOD_MIN || precision > DECIMAL_PRECISION_MAX || scale < 0 ||
		scale > precision)
		return BF_TYPE(STRING);
	return (BfType){.kind = BF_KIND_DECIMAL, .precision = precision, .scale = scale};
}

bool
bf_typmod_takes(int32_t typmod, int32_t precision, int32_t scale)
{
	return typmod < BF_TYPMOD_MIN ||
		   (bf_typmod_scale(typmod) == scale && bf_typmod_precision(typmod) >= precision);
}
