/*
 * vec/server_numeric.c: see server_numeric.h.
 */
#include "vec/server_numeric.h"

#include "vec/powers.h"

#define INT64_DIGITS 18

#define BASE 10000
#define SHORT_DSCALE_MAX 63
#define SHORT_WEIGHT_MIN (-64)
#define SHORT_WEIGHT_MAX 63
#define USUAL_BYTES 16

/* The server's length word of a value that is neither compressed nor short. */
static inline void
set_length(void *to, size_t size)
{
	const uint32_t word = (uint32_t) size << (__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__ ? 2 : 0);

	memcpy(to, &word, sizeof word);
}

/* Digits [0, n) with the first of weight `weight`, none stripped yet. */
static size_t
numeric_store(void *to, bool negative, int weight, const int16_t *digits, int n, int dscale)
{
	char *out = (char *) to + sizeof(uint32_t);
	size_t size;

	while (n > 0 && digits[0] == 0)
	{
		digits++;
		n--;
		weight--;
	}
	while (n > 0 && digits[n - 1] == 0)
		n--;
	if (n == 0)
	{
		negative = false;
		weight = 0;
	}
	if (dscale <= SHORT_DSCALE_MAX && weight >= SHORT_WEIGHT_MIN && weight <= SHORT_WEIGHT_MAX)
	{
		uint16_t header =
			(uint16_t) (0x8000 | (negative ? 0x2000 : 0) | (dscale << 7) | (weight & 0x7f));

		memcpy(out, &header, sizeof header);
		out += sizeof header;
	}
	else
	{
		uint16_t header = (uint16_t) ((negative ? 0x4000 : 0) | dscale);
		int16_t w = (int16_t) weight;

		memcpy(out, &header, sizeof header);
		memcpy(out + sizeof header, &w, sizeof w);
		out += sizeof header + sizeof w;
	}
	BF_ASSERT(n == 0 || (digits[0] > 0 && digits[n - 1] > 0));
	memcpy(out, digits, (size_t) n * sizeof *digits);
	size = (size_t) (out - (char *) to) + (size_t) n * sizeof *digits;
	set_length(to, size);
	return size;
}

static inline uint64_t
power(int exponent)
{
	BF_ASSERT(exponent >= 0 && exponent <= BF_POWER_OF_TEN_MAX);
	return (uint64_t) bf_powers_of_ten[exponent];
}

/* Two digits before the point and one behind, as in most prices: put together in a register. */
static inline __attribute__((always_inline)) size_t
numeric_three(void *to, bool negative, uint32_t whole, uint32_t frac, int dscale)
{
	uint32_t high = whole / BASE;
	uint32_t low = whole % BASE;
	uint64_t digits = (uint64_t) high | (uint64_t) low << 16 | (uint64_t) frac << 32;
	int n = 3;
	int weight = 1;
	uint16_t header;
	size_t size;

	if (high == 0)
	{
		digits >>= 16;
		n--;
		weight--;
		if (low == 0)
		{
			digits >>= 16;
			n--;
			weight--;
		}
	}
	if (frac == 0)
	{
		n--;
		if (low == 0 && n > 0)
			n--;
	}
	if (whole == 0 && frac == 0)
	{
		n = 0;
		weight = 0;
		negative = false;
	}
	BF_ASSERT(n >= 0 && n <= 3 && frac < BASE && dscale <= 4);
	header = (uint16_t) (0x8000 | (negative ? 0x2000 : 0) | (dscale << 7) | (weight & 0x7f));
	size = sizeof(uint32_t) + sizeof header + (size_t) n * sizeof(int16_t);
	set_length(to, size);
	memcpy((char *) to + sizeof(uint32_t), &header, sizeof header);
	memcpy((char *) to + sizeof(uint32_t) + sizeof header, &digits, sizeof digits);
	return size;
}

/* Integer and fractional part apart: each then fits 64 bits when padded to whole base-10000 digits.
 * Inlined with a constant scale where that turns the division into a multiplication. */
static inline __attribute__((always_inline)) size_t
numeric_small(void *to, int64_t unscaled, int scale)
{
	bool negative = unscaled < 0;
	uint64_t u = negative ? 0 - (uint64_t) unscaled : (uint64_t) unscaled;
	uint64_t whole = u / power(scale);
	uint64_t frac = u % power(scale);
	int n_frac = (scale + 3) / 4;
	int16_t digits[5 + 4];
	int n = 5;
	int first = 5;

	frac *= power(n_frac * 4 - scale);
	if (scale <= 4 && BF_LIKELY(whole < (uint64_t) BASE * BASE))
		return numeric_three(to, negative, (uint32_t) whole, (uint32_t) frac, scale);
	for (int i = n_frac; i > 0; i--)
	{
		digits[5 + i - 1] = (int16_t) (frac % BASE);
		frac /= BASE;
	}
	n += n_frac;
	while (whole > 0)
	{
		BF_ASSERT(first > 0);
		digits[--first] = (int16_t) (whole % BASE);
		whole /= BASE;
	}
	return numeric_store(to, negative, 4 - first, digits + first, n - first, scale);
}

size_t
bf_server_numeric_i64(void *to, int64_t unscaled, int scale)
{
	switch (scale)
	{
		case 0: return numeric_small(to, unscaled, 0);
		case 2: return numeric_small(to, unscaled, 2);
		case 4: return numeric_small(to, unscaled, 4);
		default:
			if (scale <= 16)
				return numeric_small(to, unscaled, scale);
			return bf_server_numeric_i128(to, unscaled, scale);
	}
}

/* Sizes are rounded up to one of two, so that the next value need not wait for this one's. */
static inline __attribute__((always_inline)) size_t
numerics(char *to, const int64_t *unscaled, const bool *isnull, int32_t n, int scale,
		 uintptr_t *values)
{
	char *at = to;

	for (int32_t i = 0; i < n; i++)
	{
		size_t size;

		if (isnull[i])
			continue;
		values[i] = (uintptr_t) at;
		size = scale <= 4 ? numeric_small(at, unscaled[i], scale)
						  : bf_server_numeric_i64(at, unscaled[i], scale);
		if (BF_LIKELY(size <= USUAL_BYTES))
			at += USUAL_BYTES;
		else
			at += BF_SERVER_NUMERIC_BYTES;
	}
	return (size_t) (at - to);
}

size_t
bf_server_numerics_i64(char *to, const int64_t *unscaled, const bool *isnull, int32_t n, int scale,
					   uintptr_t *values)
{
	BF_ASSERT(scale >= 0 && n >= 0);
	return scale == 2 ? numerics(to, unscaled, isnull, n, 2, values)
					  : numerics(to, unscaled, isnull, n, scale, values);
}

/* Divides by 10^16 first: three 64-bit pieces, each with its own base-10000 digits. */
static int
digits_of_u128(bf_u128 u, int16_t *digits)
{
	int at = 40 / 4 + 1;

	while (u > UINT64_MAX)
	{
		uint64_t low = (uint64_t) (u % power(16));

		u /= power(16);
		for (int i = 0; i < 4; i++)
		{
			digits[--at] = (int16_t) (low % BASE);
			low /= BASE;
		}
	}
	for (uint64_t rest = (uint64_t) u; rest > 0; rest /= BASE)
		digits[--at] = (int16_t) (rest % BASE);
	return at;
}

/* 10^(4n - scale) for the last digit's padding is at most 1000; up to 38 digits times 1000 would
 * pass 128 bits, so the padding multiplies the fractional part only. */
size_t
bf_server_numeric_i128(void *to, bf_i128 unscaled, int scale)
{
	bool negative = unscaled < 0;
	bf_u128 u = negative ? 0 - (bf_u128) unscaled : (bf_u128) unscaled;
	bf_u128 unit = 1;
	int n_frac = (scale + 3) / 4;
	int16_t whole[11];
	int16_t frac[11] = {0};
	int16_t digits[24];
	int at;
	int n;

	BF_ASSERT(scale >= 0 && scale <= 38);
	for (int s = scale; s > 0; s -= 16)
		unit *= power(s < 16 ? s : 16);
	at = digits_of_u128(u / unit, whole);
	n = 11 - at;
	memcpy(digits, whole + at, (size_t) n * sizeof *digits);
	if (n_frac > 0)
	{
		bf_u128 rest = u % unit;
		int pad = n_frac * 4 - scale;
		int last_digits = 4 - pad; /* decimal digits in the last base-10000 digit */

		frac[n_frac - 1] = (int16_t) ((uint64_t) (rest % power(last_digits)) * power(pad));
		rest /= power(last_digits);
		for (int i = n_frac - 2; i >= 0; i--)
		{
			frac[i] = (int16_t) (rest % BASE);
			rest /= BASE;
		}
		memcpy(digits + n, frac, (size_t) n_frac * sizeof *digits);
	}
	return numeric_store(to, negative, n - 1, digits, n + n_frac, scale);
}

/* digits = digits * 256 + byte, least significant digit first. */
static int
digits_push_byte(uint16_t *digits, int n, uint32_t byte)
{
	uint32_t carry = byte;

	for (int i = 0; i < n; i++)
	{
		carry += (uint32_t) digits[i] * 256;
		digits[i] = (uint16_t) (carry % BASE);
		carry /= BASE;
	}
	if (carry > 0)
		digits[n++] = (uint16_t) carry;
	return n;
}

/* A byte is less than one base-10000 digit. */
static size_t
digits_max(uint32_t n, int scale)
{
	return n + 8 + (size_t) (scale + 3) / 4;
}

/* The result and its header, and two arrays of digits behind it. */
size_t
bf_server_numeric_room(uint32_t n, int scale)
{
	return 3 * digits_max(n, scale) * sizeof(int16_t) + USUAL_BYTES;
}

size_t
bf_server_numeric_bytes(void *to, const uint8_t *bytes, uint32_t n, int scale)
{
	bool negative = n > 0 && (bytes[0] & 0x80) != 0;
	int pad = (4 - scale % 4) % 4; /* decimal zeros behind the last digit */
	int n_frac = (scale + 3) / 4;
	size_t room = digits_max(n, scale);
	uint16_t *low = (uint16_t *) to + USUAL_BYTES / sizeof *low + room;
	int16_t *digits = (int16_t *) low + room;
	uint32_t carry;
	int used = 0;
	int total;

	memset(low, 0, room * sizeof *low);
	/* The magnitude of a negative number is its complement plus one. */
	for (uint32_t i = 0; i < n; i++)
		used = digits_push_byte(low, used, negative ? (uint8_t) ~bytes[i] : bytes[i]);
	carry = negative ? 1 : 0;
	for (int i = 0; carry > 0; i++)
	{
		carry += low[i];
		low[i] = (uint16_t) (carry % BASE);
		carry /= BASE;
		used = used > i ? used : i + 1;
	}
	for (int p = 0; p < pad; p++) /* times ten, so that the point falls between digits */
	{
		carry = 0;
		for (int i = 0; i < used; i++)
		{
			carry += (uint32_t) low[i] * 10;
			low[i] = (uint16_t) (carry % BASE);
			carry /= BASE;
		}
		if (carry > 0)
			low[used++] = (uint16_t) carry;
	}
	total = used > n_frac ? used : n_frac;
	for (int i = 0; i < total; i++)
		digits[i] = i < total - used ? 0 : (int16_t) low[total - 1 - i];
	return numeric_store(to, negative, total - n_frac - 1, digits, total, scale);
}

size_t
bf_server_numeric_of_short(void *to, BfView text)
{
	bool negative = text.ptr[0] == '-';
	int64_t n = 0;
	int scale = 0;

	for (uint32_t i = negative; i < text.len; i++)
	{
		if (i >= INT64_DIGITS || text.ptr[i] > '9')
			return 0;
		if (text.ptr[i] == '.')
			scale = (int) (text.len - i - 1);
		else
			n = n * 10 + (text.ptr[i] - '0');
	}
	return bf_server_numeric_i64(to, negative ? -n : n, scale);
}
