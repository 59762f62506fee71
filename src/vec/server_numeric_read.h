/*
 * vec/server_numeric_read.h: PostgreSQL's numeric as a decimal of a given precision and scale.
 *
 * server_numeric.h has the stored form. Here `data` is a value without its length word.
 */
#ifndef BF_VEC_SERVER_NUMERIC_READ_H
#define BF_VEC_SERVER_NUMERIC_READ_H

#include <string.h>

#include "base/minmax.h"
#include "vec/powers.h"
#include "vec/type.h"

#define BF_SERVER_NUMERIC_SPECIAL 0xC000
#define BF_SERVER_NUMERIC_SHORT 0x8000
#define BF_SERVER_NUMERIC_NEGATIVE 0x4000
#define BF_SERVER_NUMERIC_SHORT_NEGATIVE 0x2000
#define BF_SERVER_NUMERIC_SHORT_WEIGHT_SIGN 0x0040
#define BF_SERVER_NUMERIC_SHORT_WEIGHT_MASK 0x003F
#define BF_SERVER_NUMERIC_BASE_DIGITS 4

#define BF_SERVER_NUMERIC_PRECISION_MAX 38

typedef struct BfServerNumeric
{
	bool negative;
	int weight; /* exponent of the first digit, in powers of 10000 */
	int n_digits;
	const char *digits; /* the digits of base 10000, as unaligned int16_t */
} BfServerNumeric;

/*
 * Splits a stored numeric into sign, weight and digits. Returns false for NaN and the infinities.
 */
static inline bool
bf_server_numeric_parts(const char *data, int size, BfServerNumeric *out)
{
	uint16_t header;
	int skip = (int) sizeof header;

	memcpy(&header, data, sizeof header);
	if ((header & BF_SERVER_NUMERIC_SPECIAL) == BF_SERVER_NUMERIC_SPECIAL)
		return false;
	if ((header & BF_SERVER_NUMERIC_SHORT) != 0)
	{
		out->negative = (header & BF_SERVER_NUMERIC_SHORT_NEGATIVE) != 0;
		out->weight = header & BF_SERVER_NUMERIC_SHORT_WEIGHT_MASK;
		if ((header & BF_SERVER_NUMERIC_SHORT_WEIGHT_SIGN) != 0)
			out->weight |= ~BF_SERVER_NUMERIC_SHORT_WEIGHT_MASK;
	}
	else
	{
		int16_t weight;

		memcpy(&weight, data + skip, sizeof weight);
		skip += (int) sizeof weight;
		out->negative = (header & BF_SERVER_NUMERIC_NEGATIVE) != 0;
		out->weight = weight;
	}
	out->digits = data + skip;
	out->n_digits = (size - skip) / (int) sizeof(int16_t);
	return true;
}

/*
 * Fast path that converts a short numeric to the unscaled 64-bit value of the decimal type t. If it
 * returns false, bf_server_numeric_unscaled must decide whether the number fits.
 */
static inline bool
bf_server_numeric_small(const char *data, int size, BfType t, int64_t *out)
{
	BfServerNumeric parts;
	int64_t sum = 0;
	int16_t digit;
	int exponent; /* power of ten of the last digit, at the wanted scale */

	if (!bf_server_numeric_parts(data, size, &parts))
		return false;
	exponent = (parts.weight + 1 - parts.n_digits) * BF_SERVER_NUMERIC_BASE_DIGITS + t.scale;
	if (exponent <= -BF_SERVER_NUMERIC_BASE_DIGITS ||
		parts.n_digits * BF_SERVER_NUMERIC_BASE_DIGITS + BF_MAX(exponent, 0) > 18)
		return false;
	for (int i = 0; i < parts.n_digits; i++)
	{
		memcpy(&digit, parts.digits + (size_t) i * sizeof digit, sizeof digit);
		sum = sum * 10000 + digit;
	}
	for (; exponent < 0 && sum % 10 == 0; exponent++)
		sum /= 10;
	if (exponent < 0)
		return false;
	sum *= bf_powers_of_ten[exponent];
	*out = parts.negative ? -sum : sum;
	return sum < bf_powers_of_ten[t.precision];
}

/*
 * Converts any numeric to the unscaled value of decimal(precision, scale). If it does not fit,
 * returns false, and *why ends a sentence about the type, such as "has fewer digits".
 */
extern bool bf_server_numeric_unscaled(const char *data, int size, int precision, int scale,
									   bf_i128 *out, const char **why);

#endif
