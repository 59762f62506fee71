/* Numbers, times and bytes from their text, in the spellings of PostgreSQL's own input. */
#include "base/text.h"
#include "read/value/internal.h"

#include <math.h>
#include <stdio.h>
#include <stdlib.h>

#include "base/ascii.h"
#include "base/civil.h"

#define TEXT_BYTES_MAX 400
/* With a sign and an exponent, their digits fit BFI_SCALAR_BYTES. */
#define DECIMAL_BYTES_MAX 160
#define SHORT_NUMBER_BYTES 18
#define MICROS_PER_DAY (BF_SECONDS_PER_DAY * 1000000)
/* Years 1 to 9999. */
#define DAY_FIRST (-719162)
#define DAY_LAST 2932896
#define DAY_OF_2000 10957

/* What becomes of digits beyond the scale. */
typedef enum Rounding
{
	REFUSE,
	HALF_AWAY_FROM_ZERO,
	DOWNWARD
} Rounding;

/* Without outer blanks, in lower case. */
static bool
plain_text(BfView text, char out[BFI_SCALAR_BYTES])
{
	for (; text.len > 0 && bf_ascii_space(*text.ptr); text.len--)
		text.ptr++;
	while (text.len > 0 && bf_ascii_space(text.ptr[text.len - 1]))
		text.len--;
	if (text.len > TEXT_BYTES_MAX)
		return false;
	for (uint32_t i = 0; i < text.len; i++)
		out[i] = (char) bf_ascii_lower(text.ptr[i]);
	out[text.len] = '\0';
	return true;
}

static bool
is_number(const char *s)
{
	size_t n = strlen(s);

	return n > 0 && bfi_json_number((BfView){(const uint8_t *) s, (uint32_t) n}) == n;
}

/* 0x1f, 0o17 and 0b101, from behind the zero. */
static bool
other_base(const char *s, char *out)
{
	int bits = *s == 'x' ? 4 : *s == 'o' ? 3 : 1;
	unsigned long long n = 0;

	do
	{
		int digit;

		s += s[1] == '_' ? 2 : 1;
		digit = bf_ascii_hex(*s);
		if (digit < 0 || digit >> bits != 0 || n >> (64 - bits) != 0)
			return false;
		n = n << bits | (unsigned) digit;
	} while (s[1] != '\0');
	snprintf(out, 21, "%llu", n);
	return true;
}

/* Underscores may stand between digits. */
static char *
copy_digits(const char **s, char *to)
{
	while (bf_ascii_digit(**s))
	{
		*to++ = *(*s)++;
		*s += **s == '_' && bf_ascii_digit((*s)[1]);
	}
	return to;
}

bool
bfi_number_text(BfView text, char out[BFI_SCALAR_BYTES])
{
	char plain[BFI_SCALAR_BYTES];
	const char *s = plain;
	char *to = out;

	if (text.len > 0 && text.len <= TEXT_BYTES_MAX && bfi_json_number(text) == text.len)
	{
		memcpy(out, text.ptr, text.len);
		out[text.len] = '\0';
		return true;
	}
	if (!plain_text(text, plain))
		return false;
	if (*s == '-')
		*to++ = '-';
	s += *s == '-' || *s == '+';
	if (strcmp(plain, "nan") == 0 || strcmp(s, "inf") == 0 || strcmp(s, "infinity") == 0)
		return snprintf(to, sizeof "Infinity", "%s", *s == 'n' ? "NaN" : "Infinity") > 0;
	if (s[0] == '0' && (s[1] == 'x' || s[1] == 'o' || s[1] == 'b'))
		return other_base(s + 1, to);
	while (s[0] == '0' && bf_ascii_digit(s[1]))
		s++;
	if (s[0] == '.' && bf_ascii_digit(s[1]))
		*to++ = '0';
	to = copy_digits(&s, to);
	if (*s == '.' && bf_ascii_digit(*++s))
	{
		*to++ = '.';
		to = copy_digits(&s, to);
	}
	memcpy(to, s, strlen(s) + 1);
	return (*s == '\0' || *s == 'e') && is_number(out);
}

/* From the letter e on; 0 at the end of the text. */
static int64_t
exponent_of(const char *e)
{
	int64_t exponent = 0;

	e += *e == '\0' ? 0 : 1 + (e[1] == '+');
	(void) bf_ascii_integer(e, strlen(e), &exponent);
	return exponent;
}

/* The number times 10^scale, if that is an integer of so many digits. */
static bool
scaled(const char *s, int32_t precision, int32_t scale, Rounding rounding, bf_i128 *out)
{
	const char *e = s + strcspn(s, "eE");
	bool negative = *s == '-';
	bool carry = false;
	int64_t place = exponent_of(e);

	BF_ASSERT(precision > 0 && precision <= 38);
	if (!bf_ascii_digit(s[negative]))
		return false;
	s += negative;
	place += (int64_t) strcspn(s, ".eE") + scale;
	for (*out = 0; s < e; s++)
	{
		place -= *s != '.';
		if (*s == '.' || *s == '0')
			continue;
		if (place >= precision || (place < 0 && rounding == REFUSE))
			return false;
		if (place >= 0)
			*out += (*s - '0') * bf_power_of_ten((int32_t) place);
		else
			carry |= rounding == DOWNWARD ? negative : place == -1 && *s >= '5';
	}
	*out += carry;
	if (*out >= bf_power_of_ten(precision))
		return false;
	*out = negative ? -*out : *out;
	return true;
}

/* The same from any spelling. Most numbers are a few digits that need no rounding, and are read in
 * one pass. */
static bool
scaled_text(BfView text, int32_t precision, int32_t scale, Rounding rounding, bf_i128 *out)
{
	bool negative = text.len > 0 && *text.ptr == '-';
	char s[BFI_SCALAR_BYTES];
	int64_t n = 0;
	int32_t decimals = 0;
	uint32_t i = negative;

	for (; i < text.len && text.len <= SHORT_NUMBER_BYTES; i++)
		if (bf_ascii_digit(text.ptr[i]))
			n = n * 10 + (text.ptr[i] - '0');
		else if (text.ptr[i] == '.' && decimals == 0 && i > negative && i + 1 < text.len)
			decimals = (int32_t) (text.len - i - 1);
		else
			break;
	if (i < text.len || i == negative || decimals > scale || scale - decimals > SHORT_NUMBER_BYTES)
		return bfi_number_text(text, s) && scaled(s, precision, scale, rounding, out);
	*out = n * bf_power_of_ten(scale - decimals);
	if (*out >= bf_power_of_ten(precision))
		return false;
	*out = negative ? -*out : *out;
	return true;
}

bool
bfi_number_round(char text[BFI_SCALAR_BYTES], int64_t precision, int64_t scale)
{
	bool negative = *text == '-';
	const char *s = text + negative;
	char digits[BFI_SCALAR_BYTES + 1] = "0"; /* the first is for a carry */
	int64_t n = 1, first = 0, exponent = 0, kept;

	if (!bf_ascii_digit(*s))
		return *s == 'N';
	for (bool fraction = false; bf_ascii_digit(*s) || *s == '.'; s++)
		if (*s == '.')
			fraction = true;
		else
		{
			digits[n++] = *s;
			exponent -= fraction;
		}
	exponent += exponent_of(s);
	kept = n + exponent + scale;
	if (kept < n)
	{
		bool carry = kept > 0 && digits[kept] >= '5';

		n = kept > 0 ? kept : 1;
		exponent = -scale;
		for (int64_t i = n - 1; carry; i--)
		{
			carry = digits[i] == '9';
			digits[i] = (char) (carry ? '0' : digits[i] + 1);
		}
	}
	while (first < n - 1 && digits[first] == '0')
		first++;
	return snprintf(text, BFI_SCALAR_BYTES, "%s%.*se%d", negative ? "-" : "", (int) (n - first),
					digits + first, (int) exponent) < BFI_SCALAR_BYTES &&
		   (digits[first] == '0' || n - first + exponent <= precision - scale);
}

static bool
floating(const char *s, BfVector *v, int32_t row)
{
	bool special = !bf_ascii_digit(s[*s == '-']);

	if (v->storage == BF_STORE_F32)
	{
		v->data.f32[row] = strtof(s, NULL);
		return special || isfinite(v->data.f32[row]);
	}
	BF_ASSERT(v->storage == BF_STORE_F64);
	v->data.f64[row] = strtod(s, NULL);
	return special || isfinite(v->data.f64[row]);
}

static bool
boolean(const char *s, uint8_t *out)
{
	static const char *const words[] = {"false", "true", "no", "yes", "off", "on", "0", "1"};
	size_t n = strlen(s);

	for (size_t i = 0; n > (*s == 'o') && i < sizeof words / sizeof *words; i++)
		if (strncmp(s, words[i], n) == 0)
		{
			*out = (uint8_t) (i % 2);
			return true;
		}
	return false;
}

/* The decimals of each unit that microseconds have. */
static const int32_t unit_decimals[] = {
	[BF_UNIT_NONE] = 3, [BF_UNIT_S] = 6, [BF_UNIT_MS] = 3, [BF_UNIT_US] = 0, [BF_UNIT_NS] = -3};

bool
bfi_interval_text(BfView number, BfTimeUnit unit, char out[BFI_SCALAR_BYTES])
{
	bool days = unit == BF_UNIT_DAYS;
	bf_i128 n;

	return unit != BF_UNIT_NONE && bfi_number_text(number, out) &&
		   scaled(out, 18, unit_decimals[unit], days ? REFUSE : HALF_AWAY_FROM_ZERO, &n) &&
		   snprintf(out, BFI_SCALAR_BYTES, "%lld %s", (long long) n,
					days ? "days" : "microseconds") > 0;
}

/* Without a unit, numbers are days for a date, else milliseconds, as Kafka Connect writes them. */
static bool
time_of_number(const char *s, BfKind kind, BfiTimeRules times, bf_i128 *out)
{
	const BfTimeUnit unit = times.unit;
	bool days = unit == BF_UNIT_DAYS || (unit == BF_UNIT_NONE && kind == BF_KIND_DATE);

	if (!scaled(s, 18, days ? 0 : unit_decimals[unit], days ? REFUSE : DOWNWARD, out))
		return false;
	*out *= days ? MICROS_PER_DAY : 1;
	if (kind == BF_KIND_TIME)
		return !days && *out >= 0 && *out <= MICROS_PER_DAY;
	if (*out < DAY_FIRST * MICROS_PER_DAY || *out >= (DAY_LAST + 1) * MICROS_PER_DAY)
		return false;
	*out = bfi_time_convert((int64_t) *out, kind, times);
	return true;
}

/* Without a unit, a string is a number only if it has the 13 digits of present-day milliseconds.
 * With fewer it could as well be seconds, or a date like 20240229. */
static bool
temporal(BfView text, bool quoted, BfKind kind, BfiTimeRules times, bf_i128 *out)
{
	char s[BFI_SCALAR_BYTES];
	int64_t t = 0;

	if (!quoted || times.unit != BF_UNIT_NONE)
	{
		if (bfi_number_text(text, s))
			return time_of_number(s, kind, times, out);
		if (!quoted)
			return false;
	}
	if (!plain_text(text, s))
		return false;
	if (strlen(s) == 13 && bf_ascii_number(s, 13, INT64_MAX, &t) == 13)
		return time_of_number(s, kind, (BfiTimeRules){.unit = BF_UNIT_MS}, out);
	if (!bfi_time_parse(s, kind, times, &t))
		return false;
	*out = t;
	return true;
}

/* As PostgreSQL rounds: half away from midnight, or from the beginning of 2000. */
static bool
round_time(BfKind kind, BfiTimeRules times, bf_i128 *micros)
{
	if (times.decimals < 6 && kind != BF_KIND_DATE)
	{
		bf_i128 zero = kind == BF_KIND_TIME ? 0 : DAY_OF_2000 * MICROS_PER_DAY;
		bf_i128 step = bf_power_of_ten(6 - times.decimals);

		*micros = (*micros - zero + (*micros < zero ? -step : step) / 2) / step * step + zero;
	}
	return kind != BF_KIND_TIME || !times.for_lake || *micros < MICROS_PER_DAY;
}

/* It is tried last, since -2147472692 is also a time in milliseconds. */
static bool
infinity(BfView text, BfKind kind, BfiTimeRules times, bf_i128 *out)
{
	const int sign = kind == BF_KIND_TIME || times.for_lake ? 0 : bfi_time_infinity(text);

	*out = sign * (bf_i128) (kind == BF_KIND_DATE ? INT32_MAX : INT64_MAX);
	return sign != 0;
}

/* Perhaps in braces, and with a hyphen behind any group of four digits. */
static bool
uuid(BfView text, uint8_t *room, BfView *out)
{
	const uint8_t *s = text.ptr;
	const uint8_t *end = s + text.len;

	if (text.len > 2 && *s == '{' && end[-1] == '}')
	{
		s++;
		end--;
	}
	for (int i = 0; i < 16; i++, s += 2)
	{
		s += i > 0 && i % 2 == 0 && s < end && *s == '-';
		if (end - s < 2 || bf_ascii_hex(s[0]) < 0 || bf_ascii_hex(s[1]) < 0)
			return false;
		room[i] = (uint8_t) (bf_ascii_hex(s[0]) * 16 + bf_ascii_hex(s[1]));
	}
	*out = (BfView){room, 16};
	return s == end;
}

BfStatus
bfi_descriptors(BfArena *a, BfView text, BfView *out, BfError *err)
{
	uint8_t *room;
	uint32_t n = 0;

	BF_NEW_RAW(a, room, text.len, err);
	for (uint32_t i = 0; i < text.len; i++)
		if (text.ptr[i] > ' ')
			room[n++] = text.ptr[i];
	BF_DATA(err, bf_base64_decode((BfView){room, n}, room, out), -1,
			"descriptors in base64 are expected, not the text of a .proto file");
	return BF_OK;
}

/* Divides a big-endian number by ten, and returns the rest. */
static int
last_digit(uint8_t *number, uint32_t n)
{
	int rest = 0;

	for (uint32_t i = 0; i < n; i++)
	{
		rest = rest * 256 + number[i];
		number[i] = (uint8_t) (rest / 10);
		rest %= 10;
	}
	return rest;
}

bool
bfi_decimal_text(BfView text, int32_t scale, char out[BFI_SCALAR_BYTES])
{
	uint8_t number[DECIMAL_BYTES_MAX];
	char digits[DECIMAL_BYTES_MAX * 241 / 100 + 2];
	char *first = digits + sizeof digits - 1;
	BfView bytes;
	bool negative;
	uint32_t start = 0;

	if (text.len > DECIMAL_BYTES_MAX / 3 * 4 || !bf_base64_decode(text, number, &bytes) ||
		bytes.len == 0)
		return false;
	negative = number[0] >= 0x80;
	for (uint32_t i = bytes.len, carry = 1; negative && i-- > 0; carry >>= 8)
	{
		carry += (uint8_t) ~number[i];
		number[i] = (uint8_t) carry;
	}
	*first = '\0';
	do
	{
		*--first = (char) ('0' + last_digit(number + start, bytes.len - start));
		while (start < bytes.len && number[start] == 0)
			start++;
	} while (start < bytes.len);
	snprintf(out, BFI_SCALAR_BYTES, "%s%se%d", negative ? "-" : "", first, -scale);
	return is_number(out);
}

bool
bfi_value_scalar(BfView text, bool quoted, BfiTimeRules times, uint8_t *room, BfVector *v,
				 int32_t row)
{
	char s[BFI_SCALAR_BYTES];
	bf_i128 n = 0;
	bool ok;

	BF_ASSERT(v->form == BF_VEC_FLAT && row < v->capacity);
	switch (v->type.kind)
	{
		case BF_KIND_BINARY: return quoted && bf_base64_decode(text, room, &v->data.view[row]);
		case BF_KIND_UUID: return uuid(text, room, &v->data.view[row]);
		case BF_KIND_BOOL: return plain_text(text, s) && boolean(s, &v->data.u8[row]);
		case BF_KIND_FLOAT32:
		case BF_KIND_FLOAT64: return bfi_number_text(text, s) && floating(s, v, row);
		case BF_KIND_INT16:
		case BF_KIND_INT32:
		case BF_KIND_INT64:
			ok = scaled_text(text, 19, 0, REFUSE, &n) &&
				 n == (v->type.kind == BF_KIND_INT16   ? (int16_t) n
					   : v->type.kind == BF_KIND_INT32 ? (int32_t) n
													   : (int64_t) n);
			break;
		case BF_KIND_DECIMAL:
			ok = scaled_text(text, v->type.precision, v->type.scale, HALF_AWAY_FROM_ZERO, &n);
			break;
		case BF_KIND_DATE:
		case BF_KIND_TIME:
		case BF_KIND_TIMESTAMP:
		case BF_KIND_TIMESTAMPTZ:
			ok = temporal(text, quoted, v->type.kind, times, &n)
					 ? round_time(v->type.kind, times, &n)
					 : infinity(text, v->type.kind, times, &n);
			break;
		default: ok = false;
	}
	if (!ok)
		return false;
	if (v->storage == BF_STORE_I32)
		v->data.i32[row] = (int32_t) n;
	else if (v->storage == BF_STORE_I64)
		v->data.i64[row] = (int64_t) n;
	else
		v->data.i128[row] = n;
	return true;
}
