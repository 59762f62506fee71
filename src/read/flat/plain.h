/*
 * read/flat/plain.h: numbers, times and booleans in their plainest spellings, read in one pass.
 *
 * These are shortcuts and no judges. PostgreSQL reads each text that they take as the same value,
 * whatever its settings are. Any other text is declined, and goes to a complete parser.
 */
#ifndef BF_READ_FLAT_PLAIN_H
#define BF_READ_FLAT_PLAIN_H

#include "base/ascii.h"
#include "base/civil.h"
#include "base/minmax.h"
#include "vec/batch.h"
#include "vec/powers.h"

#define BFI_PLAIN_SECOND_US INT64_C(1000000)
/* So many digits fit 64 bits without a sign. */
#define BFI_PLAIN_DIGITS_MAX 19
/* 5 to this power has 63 bits. */
#define BFI_PLAIN_DECIMALS_MAX 27

/* ---- numbers ---- */

typedef struct BfiPlainNumber
{
	uint64_t digits;
	int32_t decimals;
	bool negative;
} BfiPlainNumber;

static inline const uint8_t *
bfi_plain_digits(const uint8_t *p, const uint8_t *end, uint64_t *n)
{
	for (; p < end && bf_ascii_digit(*p); p++)
		*n = *n * 10 + (uint64_t) (*p - '0');
	return p;
}

/* Reads [-]digits[separator digits], except a negative zero. */
static inline bool
bfi_plain_number(BfView text, uint8_t separator, BfiPlainNumber *out)
{
	const bool negative = text.len > 0 && *text.ptr == '-';
	const uint8_t *first = text.ptr + negative;
	const uint8_t *end = text.ptr + text.len;
	uint64_t n = 0;
	const uint8_t *point = bfi_plain_digits(first, end, &n);
	ptrdiff_t n_digits = end - first - (point < end);

	if (point == first || (point < end && (*point != separator || point + 1 == end ||
										   bfi_plain_digits(point + 1, end, &n) < end)))
		return false;
	for (; n_digits > BFI_PLAIN_DIGITS_MAX && (*first == '0' || first == point); first++)
		n_digits -= first != point;
	*out = (BfiPlainNumber){n, point < end ? (int32_t) (end - point - 1) : 0, negative};
	return n_digits <= BFI_PLAIN_DIGITS_MAX && out->decimals <= BFI_PLAIN_DECIMALS_MAX &&
		   !(negative && n == 0);
}

/*
 * The number is digits / 5^decimals / 2^decimals. The first quotient is computed to 62 bits or
 * more, and a remainder sets its last bit. So the conversion, to either width, rounds correctly.
 */
static inline int64_t
bfi_plain_quotient(BfiPlainNumber n, double *unit)
{
	const int32_t half = n.decimals / 2;
	const uint64_t fives = (uint64_t) (bf_powers_of_ten[half] >> half) *
						   (uint64_t) (bf_powers_of_ten[n.decimals - half] >> (n.decimals - half));
	const int shift = __builtin_clzll(n.digits | 1) + 62 - __builtin_clzll(fives);
	const bf_u128 scaled = shift >= 0 ? (bf_u128) n.digits << shift : n.digits;
	const uint64_t by = shift >= 0 ? fives : fives << 1;
	const uint64_t quotient = (uint64_t) (scaled / by);
	const uint64_t bits = (uint64_t) (1023 - shift - n.decimals) << 52;

	memcpy(unit, &bits, sizeof *unit);
	return (int64_t) (quotient | ((bf_u128) quotient * by != scaled));
}

static inline double
bfi_plain_float(BfiPlainNumber n, bool single)
{
	double unit;
	int64_t quotient;

	/* Each quotient of two numbers that the type holds exactly is rounded correctly. */
	if (!single && n.digits < UINT64_C(1) << 53 && n.decimals <= BF_POWER_OF_TEN_MAX)
		return (double) n.digits / (double) bf_powers_of_ten[n.decimals];
	quotient = bfi_plain_quotient(n, &unit);
	return (single ? (double) (float) quotient : (double) quotient) * unit;
}

/* Sets a row of a flat vector. Returns false if the type would have to round an exact number. */
static inline bool
bfi_plain_store_number(BfiPlainNumber n, BfVector *v, int32_t row)
{
	const int64_t whole = (int64_t) (n.negative ? -n.digits : n.digits);
	const int32_t zeros = v->type.scale - n.decimals;
	const int32_t room = v->type.precision - zeros;

	switch (v->type.kind)
	{
		case BF_KIND_INT16:
		case BF_KIND_INT32:
			v->data.i32[row] = (int32_t) whole;
			return n.decimals == 0 &&
				   n.digits <= (v->type.kind == BF_KIND_INT16 ? INT16_MAX : INT32_MAX);
		case BF_KIND_INT64:
			v->data.i64[row] = whole;
			return n.decimals == 0 && n.digits <= INT64_MAX;
		case BF_KIND_FLOAT32:
			v->data.f32[row] = (float) (bfi_plain_float(n, true) * (n.negative ? -1 : 1));
			return true;
		case BF_KIND_FLOAT64:
			v->data.f64[row] = bfi_plain_float(n, false) * (n.negative ? -1 : 1);
			return true;
		case BF_KIND_DECIMAL:
			if (zeros < 0 || zeros > BF_POWER_OF_TEN_MAX || room < 0 ||
				n.digits >= (uint64_t) bf_powers_of_ten[BF_MIN(room, BF_POWER_OF_TEN_MAX)])
				return false;
			if (v->storage == BF_STORE_I64)
				v->data.i64[row] = whole * bf_powers_of_ten[zeros];
			else if (v->storage == BF_STORE_I128)
				v->data.i128[row] = (bf_i128) whole * bf_powers_of_ten[zeros];
			return v->storage == BF_STORE_I64 || v->storage == BF_STORE_I128;
		default: return false;
	}
}

/* ---- times ---- */

typedef struct BfiPlainTime
{
	int32_t days;	  /* since 1970 */
	int64_t local_us; /* since 1970, as it is written */
	bool has_time;
	bool has_zone;
	int32_t offset_s; /* east of Greenwich */
} BfiPlainTime;

/* Above 99 if they are none. */
static inline int32_t
bfi_two_digits(const uint8_t *p)
{
	return bf_ascii_digit(p[0]) && bf_ascii_digit(p[1]) ? (p[0] - '0') * 10 + (p[1] - '0') : 100;
}

/* Reads Z, +01 or -03:30. */
static inline bool
bfi_plain_zone(const uint8_t *p, const uint8_t *end, int32_t *offset_s)
{
	const int32_t hours = end - p >= 3 ? bfi_two_digits(p + 1) : 100;
	const int32_t minutes = end - p == 6 && p[3] == ':' ? bfi_two_digits(p + 4)
							: end - p == 3				? 0
														: 100;

	if (*p == 'Z')
		return end - p == 1;
	*offset_s = (hours * 3600 + minutes * 60) * (*p == '-' ? -1 : 1);
	return (*p == '+' || *p == '-') && hours <= 15 && minutes <= 59;
}

/* Reads 12:00:00, with up to six decimals and a zone. */
static inline bool
bfi_plain_time_of_day(const uint8_t *p, const uint8_t *end, BfiPlainTime *t)
{
	if (end - p < 8 || p[2] != ':' || p[5] != ':' || bfi_two_digits(p) > 23 ||
		bfi_two_digits(p + 3) > 59 || bfi_two_digits(p + 6) > 59)
		return false;
	t->local_us += (bfi_two_digits(p) * 3600 + bfi_two_digits(p + 3) * 60 + bfi_two_digits(p + 6)) *
				   BFI_PLAIN_SECOND_US;
	p += 8;
	if (p < end && *p == '.')
	{
		const uint8_t *first = p + 1;
		uint64_t fraction = 0;

		p = bfi_plain_digits(first, end, &fraction);
		if (p == first || p - first > 6)
			return false;
		t->local_us += (int64_t) fraction * bf_powers_of_ten[6 - (p - first)];
	}
	t->has_zone = p < end;
	return p == end || bfi_plain_zone(p, end, &t->offset_s);
}

/* Reads 2026-01-31, alone or with a time of day behind a blank or a T. */
static inline bool
bfi_plain_time(BfView text, BfiPlainTime *out)
{
	static const int32_t days_in[] = {0, 31, 29, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31};
	const uint8_t *p = text.ptr;
	int32_t year, month, day;

	if (text.len < 10 || p[4] != '-' || p[7] != '-' || bfi_two_digits(p) > 99 ||
		bfi_two_digits(p + 2) > 99)
		return false;
	year = bfi_two_digits(p) * 100 + bfi_two_digits(p + 2);
	month = bfi_two_digits(p + 5);
	day = bfi_two_digits(p + 8);
	if (year == 0 || month > 12 || day == 0 || day > days_in[month] ||
		(month == 2 && day == 29 && (year % 4 != 0 || (year % 100 == 0 && year % 400 != 0))))
		return false;
	*out =
		(BfiPlainTime){(int32_t) bf_days_from_civil(year, month, day), .has_time = text.len > 10};
	out->local_us = out->days * BF_SECONDS_PER_DAY * BFI_PLAIN_SECOND_US;
	return !out->has_time ||
		   ((p[10] == ' ' || p[10] == 'T') && bfi_plain_time_of_day(p + 11, p + text.len, out));
}

/* ---- booleans ---- */

/* Reads t, f, true or false. */
static inline bool
bfi_plain_boolean(BfView text, uint8_t *out)
{
	const bool value = text.len > 0 && *text.ptr == 't';

	*out = value;
	if (text.len == 1)
		return value || *text.ptr == 'f';
	return text.len == 5U - value && (value || *text.ptr == 'f') &&
		   bf_load32le(text.ptr + !value) == bf_load32le(value ? "true" : "alse");
}

#endif
