/*
 * engine/compute/print_values.c: single values as texts; see print.h.
 */
#include "engine/compute/print.h"

#include <math.h>

#include "base/ascii.h"
#include "base/civil.h"
#include "base/text.h"
#include "engine/compute/calendar_internal.h"
#include "engine/compute/print_internal.h"
#include "engine/compute/text_internal.h"
#include "vec/powers.h"
#include "vec/type.h"

#define SECOND_US 1000000
#define NAME_BYTES_MAX 9
/* PostgreSQL writes smaller floats with an exponent, and so it does those with more digits before
 * the point. */
#define PLAIN_FLOAT_MIN 1e-4
#define PLAIN_DOUBLE_END 1e15
#define PLAIN_SINGLE_END 1e6

/* ---- numbers ---- */

/* Writes the last n digits. */
static inline uint8_t *
put_digits(uint8_t *to, uint64_t v, int n)
{
	int at = n;

	for (; at >= 2; at -= 2, v /= 100)
	{
		const uint32_t pair = (uint32_t) (v % 100);

		to[at - 2] = (uint8_t) ('0' + pair / 10);
		to[at - 1] = (uint8_t) ('0' + pair % 10);
	}
	if (at > 0)
		*to = (uint8_t) ('0' + v % 10);
	return to + n;
}

/* Writes at least `width` digits of a number up to 2^63. 1233 / 4096 is about log10(2). */
static inline uint8_t *
put_number(uint8_t *to, uint64_t v, int width)
{
	int n = (64 - __builtin_clzll(v | 1)) * 1233 >> 12;

	n += n <= BF_POWER_OF_TEN_MAX && (v | 1) >= (uint64_t) bf_powers_of_ten[n];
	return put_digits(to, v, n > width ? n : width);
}

static uint8_t *
put_decimal(uint8_t *to, bool negative, uint64_t digits, int scale)
{
	uint8_t *end;

	*to = '-';
	end = put_number(to + negative, digits, scale + 1);
	if (scale == 0)
		return end;
	for (uint8_t *p = end; p > end - scale; p--)
		*p = p[-1];
	end[-scale] = '.';
	return end + 1;
}

/*
 * A float is m / 2^shift, and stands for all numbers that are nearer to it than to its neighbours.
 * That range is scaled by a power of ten until it holds an integer, exactly in 128 bits. Digits are
 * then dropped while it still holds one. The ends of the range have too many digits to be chosen.
 */
static uint8_t *
put_shortest(uint8_t *to, double f, int bits)
{
	int exponent;
	const uint64_t m = (uint64_t) (frexp(fabs(f), &exponent) * (double) (UINT64_C(1) << bits));
	const int shift = bits - exponent + 2;
	int scale = (shift * 1233 >> 12) + 1;
	const bf_u128 ten = (bf_u128) bf_power_of_ten(scale);
	const bf_u128 scaled = 4 * m * ten;
	uint64_t below =
		(uint64_t) ((scaled - (m == UINT64_C(1) << (bits - 1) ? ten : 2 * ten)) >> shift);
	uint64_t above = (uint64_t) ((scaled + 2 * ten - 1) >> shift);
	uint64_t digits = (uint64_t) (scaled >> shift);
	bool half = (scaled >> (shift - 1) & 1) != 0;
	bool more = (scaled & (((bf_u128) 1 << (shift - 1)) - 1)) != 0;

	for (; scale > 0 && above / 10 > below / 10; scale--, above /= 10, below /= 10, digits /= 10)
	{
		more |= half || digits % 5 != 0;
		half = digits % 10 >= 5;
	}
	digits += digits == below || (half && (more || digits % 2 != 0));
	return put_decimal(to, f < 0, digits, scale);
}

static uint8_t *
put_float(uint8_t *to, double f, bool single)
{
	if (f == 0)
		return put_decimal(to, signbit(f) != 0, 0, 0);
	if (!(fabs(f) >= PLAIN_FLOAT_MIN && fabs(f) < (single ? PLAIN_SINGLE_END : PLAIN_DOUBLE_END)))
		return NULL;
	return put_shortest(to, f, single ? 24 : 53);
}

uint8_t *
bfi_print_decimal(uint8_t *to, bf_i128 v, int32_t scale)
{
	if (v != (int64_t) v)
		return to + bf_decimal_text((char *) to, v, scale);
	return put_decimal(to, v < 0, (uint64_t) (v < 0 ? -v : v), scale);
}

/* ---- times ---- */

typedef struct Moment
{
	int64_t day; /* since 2000 */
	BfCivil date;
	uint32_t second; /* of the day */
	uint32_t us;
} Moment;

static uint8_t *
put_name(uint8_t *to, const char *name, uint8_t flags)
{
	const size_t n = (flags & BF_NAME_SHORT) != 0 ? 3 : strlen(name);

	memset(to, ' ', NAME_BYTES_MAX);
	for (size_t i = 0; i < n; i++)
		to[i] = (uint8_t) ((flags & BF_NAME_UPPER) != 0	  ? bf_ascii_upper(name[i])
						   : (flags & BF_NAME_LOWER) != 0 ? bf_ascii_lower(name[i])
														  : name[i]);
	return to + ((flags & BF_NAME_PADDED) != 0 ? NAME_BYTES_MAX : n);
}

static uint8_t *
put_fraction(uint8_t *to, uint32_t us)
{
	if (us == 0)
		return to;
	*to = '.';
	to = put_digits(to + 1, us, 6);
	while (to[-1] == '0')
		to--;
	return to;
}

static inline int64_t
number_of(const Moment *m, BfTimeItem item)
{
	switch (item)
	{
		case BF_ITEM_YEAR: return m->date.year;
		case BF_ITEM_YEAR_OF_CENTURY: return m->date.year % 100;
		case BF_ITEM_ISOYEAR: return bfi_calendar_field(BF_CALENDAR_ISOYEAR, m->day);
		case BF_ITEM_QUARTER: return (m->date.month + 2) / 3;
		case BF_ITEM_MONTH: return m->date.month;
		case BF_ITEM_ISOWEEK: return bfi_calendar_field(BF_CALENDAR_WEEK, m->day);
		case BF_ITEM_WEEK: return (bfi_calendar_field(BF_CALENDAR_DOY, m->day) + 6) / 7;
		case BF_ITEM_DOY: return bfi_calendar_field(BF_CALENDAR_DOY, m->day);
		case BF_ITEM_DAY: return m->date.day;
		case BF_ITEM_DOW: return bfi_calendar_field(BF_CALENDAR_DOW, m->day) + 1;
		case BF_ITEM_ISODOW: return bfi_calendar_field(BF_CALENDAR_ISODOW, m->day);
		case BF_ITEM_HOUR: return m->second / 3600;
		case BF_ITEM_HOUR_OF_CLOCK: return (m->second / 3600 + 11) % 12 + 1;
		case BF_ITEM_MINUTE: return m->second / 60 % 60;
		case BF_ITEM_SECOND: return m->second % 60;
		case BF_ITEM_MILLISECOND: return m->us / 1000;
		default: BF_ASSERT(item == BF_ITEM_MICROSECOND); return m->us;
	}
}

static inline uint8_t *
put_item(uint8_t *to, const Moment *m, BfTimeItem item, uint8_t how)
{
	static const char *const months[] = {"January",	  "February", "March",	  "April",
										 "May",		  "June",	  "July",	  "August",
										 "September", "October",  "November", "December"};
	static const char *const days[] = {"Sunday",   "Monday", "Tuesday", "Wednesday",
									   "Thursday", "Friday", "Saturday"};

	switch (item)
	{
		case BF_ITEM_LITERAL: *to = how; return to + 1;
		case BF_ITEM_MONTH_NAME: return put_name(to, months[m->date.month - 1], how);
		case BF_ITEM_DAY_NAME:
			return put_name(to, days[bfi_calendar_field(BF_CALENDAR_DOW, m->day)], how);
		case BF_ITEM_MERIDIEM: return put_name(to, m->second < 12 * 3600 ? "AM" : "PM", how);
		case BF_ITEM_FRACTION: return put_fraction(to, m->us);
		default: break;
	}
	/* No number is longer than a width that pads it. */
	return how == 0 ? put_number(to, (uint64_t) number_of(m, item), 1)
					: put_digits(to, (uint64_t) number_of(m, item), how);
}

static uint8_t *
put_time(uint8_t *to, int64_t time, BfView pattern)
{
	Moment m = {.day = bf_floor_div(time, BFI_DAY_US)};
	const uint64_t us = (uint64_t) bf_floor_mod(time, BFI_DAY_US);

	if (m.day < BFI_FIRST_DAY || m.day >= BFI_END_DAY)
		return NULL;
	m.date = bf_civil_from_days(m.day + BFI_DAY_OF_2000);
	m.second = (uint32_t) (us / SECOND_US);
	m.us = (uint32_t) (us % SECOND_US);
	for (uint32_t i = 0; i < pattern.len; i += 2)
		to = put_item(to, &m, (BfTimeItem) pattern.ptr[i], pattern.ptr[i + 1]);
	return to;
}

static uint8_t *
put_offset(uint8_t *to, int64_t us, bool with_minutes)
{
	const uint64_t seconds = (uint64_t) (us < 0 ? -(us / SECOND_US) : us / SECOND_US);

	*to = us < 0 ? '-' : '+';
	to = put_number(to + 1, seconds / 3600, 2);
	for (uint64_t unit = 60, rest = seconds % 3600; rest != 0 || (unit == 60 && with_minutes);
		 rest %= unit, unit = 1)
	{
		*to = ':';
		to = put_digits(to + 1, rest / unit, 2);
	}
	return to;
}

/* ---- any value ---- */

static uint8_t *
put_uuid(uint8_t *to, const uint8_t *uuid)
{
	static const uint8_t groups[] = {8, 4, 4, 4, 12};
	uint8_t digits[32];
	const uint8_t *from = digits;

	for (int i = 0; i < 4; i++)
		bfi_text_hex(uuid + 4 * i, digits + 8 * i);
#pragma GCC unroll 5
	for (size_t i = 0; i < sizeof groups; from += groups[i++])
	{
		to = bfi_text_put(to, (BfView){from, groups[i]});
		*to++ = '-';
	}
	return to - 1;
}

size_t
bfi_print_bytes_max(const BfExpr *e)
{
	return e->low == BF_PRINT_TIME ? e->value.v.view.len / 2 * NAME_BYTES_MAX
								   : BF_DECIMAL_TEXT_BYTES;
}

uint8_t *
bfi_print_value(uint8_t *to, const BfExpr *e, const BfLane *x, int32_t row)
{
	switch (e->low)
	{
		case BF_PRINT_DECIMAL: return bfi_print_decimal(to, x->data.ints[row], (int32_t) e->high);
		case BF_PRINT_TIME: return put_time(to, x->data.ints[row], e->value.v.view);
		case BF_PRINT_OFFSET: return put_offset(to, x->data.ints[row], e->single);
		case BF_PRINT_FLOAT: return put_float(to, x->data.floats[row], e->single);
		default:
			BF_ASSERT(e->low == BF_PRINT_UUID);
			return bf_lane_view(x, row).len != 16 ? NULL : put_uuid(to, bf_lane_view(x, row).ptr);
	}
}
