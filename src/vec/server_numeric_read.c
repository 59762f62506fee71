/*
 * vec/server_numeric_read.c: see server_numeric_read.h.
 */
#include "vec/server_numeric_read.h"

bool
bf_server_numeric_unscaled(const char *data, int size, int precision, int scale, bf_i128 *out,
						   const char **why)
{
	const bf_i128 limit = bf_power_of_ten(precision);
	BfServerNumeric parts;
	bf_i128 sum = 0;
	int exponent = 0; /* of ten, of the last digit taken, at the wanted scale */

	*why = "has no NaN and no infinity";
	if (!bf_server_numeric_parts(data, size, &parts))
		return false;
	for (int i = 0; i < parts.n_digits; i++)
	{
		static const int16_t powers[] = {1, 10, 100, 1000, 10000};
		int16_t digit;
		int16_t upto;
		int below;

		memcpy(&digit, parts.digits + (size_t) i * sizeof digit, sizeof digit);
		BF_ASSERT(digit >= 0 && digit < 10000);
		exponent = (parts.weight - i) * BF_SERVER_NUMERIC_BASE_DIGITS + scale;
		/* How many of the four decimals lie below the scale: those must be zero. */
		below = exponent >= 0 ? 0 : BF_MIN(-exponent, BF_SERVER_NUMERIC_BASE_DIGITS);
		*why = "has fewer digits after the point";
		if (digit % powers[below] != 0)
			return false;
		*why = "has fewer digits";
		upto = powers[BF_SERVER_NUMERIC_BASE_DIGITS - below];
		if (sum > INT64_MAX && sum > (limit - 1) / upto)
			return false;
		sum = sum * upto + digit / powers[below];
		exponent += below;
	}
	/* A first digit of 1 with so many zeroes behind is too large whatever follows. */
	if (sum != 0 && exponent > BF_SERVER_NUMERIC_PRECISION_MAX)
		return false;
	for (; sum != 0 && exponent > 0; exponent--)
	{
		if (sum >= limit)
			return false;
		sum *= 10;
	}
	if (sum >= limit)
		return false;
	BF_ASSERT(sum >= 0 && sum < limit);
	*out = parts.negative ? -sum : sum;
	return true;
}
