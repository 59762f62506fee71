/* Numbers, times and bytes from their text. Integers and decimals are never rounded. */
#include "exec/value/internal.h"

#include <math.h>
#include <stdlib.h>

#include "base/ascii.h"
#include "base/civil.h"

#define TEXT_BYTES_MAX 400
#define MICROS_PER_DAY (BF_SECONDS_PER_DAY * 1000000)
/* Years 1 to 9999. */
#define DAY_FIRST (-719162)
#define DAY_LAST 2932896

static bool
is_number(const char *s)
{
	size_t n = strlen(s);

	return n > 0 && bfi_json_number((BfView){(const uint8_t *) s, (uint32_t) n}) == n;
}

/* The number times 10^scale, if that is an integer of so many digits. */
static bool
exact(const char *s, int32_t precision, int32_t scale, bf_i128 *out)
{
	const char *e = s + strcspn(s, "eE");
	bool negative = *s == '-';
	int64_t place = 0;

	BF_ASSERT(precision > 0 && precision <= 38);
	if (!is_number(s))
		return false;
	if (*e != '\0')
	{
		const char *exponent = e + 1 + (e[1] == '+');

		bf_ascii_integer(exponent, strlen(exponent), &place);
	}
	s += negative;
	place += (int64_t) strcspn(s, ".eE") + scale;
	for (*out = 0; s < e; s++)
	{
		place -= *s != '.';
		if (*s == '.' || *s == '0')
			continue;
		if (place < 0 || place >= precision)
			return false;
		*out += (*s - '0') * bf_power_of_ten((int32_t) place);
	}
	BF_ASSERT(*out < bf_power_of_ten(precision));
	*out = negative ? -*out : *out;
	return true;
}

static bool
floating(const char *s, BfVector *v, int32_t row)
{
	bool special = strcmp(s, "NaN") == 0 || strcmp(s + (*s == '-'), "Infinity") == 0;

	if (!special && !is_number(s))
		return false;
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
skip(const char **s, char c)
{
	BF_ASSERT(c != '\0');
	if (**s != c)
		return false;
	++*s;
	return true;
}

static bool
digits(const char **s, size_t n, int64_t max, int64_t *out)
{
	if (bf_ascii_number(*s, n, max, out) != n || *out < 0)
		return false;
	*s += n;
	return true;
}

static bool
take_date(const char **s, int64_t *days)
{
	int64_t y, m, d;

	if (!digits(s, 4, 9999, &y) || !skip(s, '-') || !digits(s, 2, 12, &m) || !skip(s, '-') ||
		!digits(s, 2, 31, &d) || y == 0 || m == 0)
		return false;
	*days = bf_days_from_civil(y, (int) m, d);
	return bf_civil_from_days(*days).day == d;
}

static bool
take_time(const char **s, int64_t *micros)
{
	int64_t h, m, seconds = 0;

	if (!digits(s, 2, 23, &h) || !skip(s, ':') || !digits(s, 2, 59, &m) ||
		(skip(s, ':') && !digits(s, 2, 59, &seconds)))
		return false;
	*micros = (h * 3600 + m * 60 + seconds) * 1000000;
	if (skip(s, '.'))
		for (int64_t unit = 100000; bf_ascii_digit(**s); unit /= 10)
			*micros += (*(*s)++ - '0') * unit;
	BF_ASSERT(*micros < MICROS_PER_DAY);
	return true;
}

static bool
take_timestamp(const char **s, int64_t *micros)
{
	int64_t days, h = 0, m = 0;
	bool west;

	*micros = 0;
	if (!take_date(s, &days) || ((skip(s, 'T') || skip(s, ' ')) && !take_time(s, micros)))
		return false;
	west = skip(s, '-');
	if (!west && !skip(s, '+'))
		skip(s, 'Z');
	else if (!digits(s, 2, 23, &h) || ((skip(s, ':') || **s != '\0') && !digits(s, 2, 59, &m)))
		return false;
	*micros += days * MICROS_PER_DAY + (west ? 1 : -1) * (h * 60 + m) * 60000000;
	return true;
}

/* Numbers are days for a date, else milliseconds, as Kafka Connect writes them. */
static bool
temporal(const char *s, bool quoted, BfKind kind, bf_i128 *out)
{
	int64_t t = 0;
	bool ok;

	if (!quoted && kind == BF_KIND_DATE)
		return exact(s, 18, 0, out) && *out >= DAY_FIRST && *out <= DAY_LAST;
	if (!quoted && kind == BF_KIND_TIME)
		return exact(s, 18, 3, out) && *out >= 0 && *out < MICROS_PER_DAY;
	if (!quoted)
		return exact(s, 18, 3, out) && *out >= DAY_FIRST * MICROS_PER_DAY &&
			   *out < (DAY_LAST + 1) * MICROS_PER_DAY;
	ok = kind == BF_KIND_DATE	? take_date(&s, &t)
		 : kind == BF_KIND_TIME ? take_time(&s, &t)
								: take_timestamp(&s, &t);
	*out = t;
	return ok && *s == '\0';
}

static bool
uuid(BfView text, uint8_t *room, BfView *out)
{
	const char *s = (const char *) text.ptr;

	if (text.len != 36)
		return false;
	for (int i = 0; i < 16; i++, s += 2)
	{
		if (((i == 4 || i == 6 || i == 8 || i == 10) && !skip(&s, '-')) || bf_ascii_hex(s[0]) < 0 ||
			bf_ascii_hex(s[1]) < 0)
			return false;
		room[i] = (uint8_t) (bf_ascii_hex(s[0]) * 16 + bf_ascii_hex(s[1]));
	}
	*out = (BfView){room, 16};
	return true;
}

static bool
base64(BfView text, uint8_t *room, BfView *out)
{
	static const char letters[] =
		"ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/";
	uint32_t bits = 0;

	*out = (BfView){room, 0};
	for (int i = 0; i < 2 && text.len > 0 && text.ptr[text.len - 1] == '='; i++)
		text.len--;
	for (uint32_t i = 0; i < text.len; i++)
	{
		const char *letter = memchr(letters, text.ptr[i], 64);

		if (letter == NULL)
			return false;
		bits = bits << 6 | (uint32_t) (letter - letters);
		if (i % 4 != 0)
			room[out->len++] = (uint8_t) (bits >> (6 - 2 * (i % 4)));
	}
	BF_ASSERT(out->len <= text.len);
	return text.len % 4 != 1;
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
	BF_DATA(err, base64((BfView){room, n}, room, out), -1,
			"descriptors in base64 are expected, not the text of a .proto file");
	return BF_OK;
}

bool
bfi_value_scalar(BfView text, bool quoted, uint8_t *room, BfVector *v, int32_t row)
{
	char s[TEXT_BYTES_MAX + 1];
	bf_i128 n = 0;
	bool ok;

	BF_ASSERT(v->form == BF_VEC_FLAT && row < v->capacity);
	if (v->type.kind == BF_KIND_BINARY)
		return quoted && base64(text, room, &v->data.view[row]);
	if (v->type.kind == BF_KIND_UUID)
		return uuid(text, room, &v->data.view[row]);
	if (text.len > TEXT_BYTES_MAX)
		return false;
	memcpy(s, text.ptr, text.len);
	s[text.len] = '\0';
	switch (v->type.kind)
	{
		case BF_KIND_BOOL:
			v->data.u8[row] = strcmp(s, "true") == 0;
			return v->data.u8[row] || strcmp(s, "false") == 0;
		case BF_KIND_FLOAT32:
		case BF_KIND_FLOAT64: return floating(s, v, row);
		case BF_KIND_INT16: ok = exact(s, 19, 0, &n) && n == (int16_t) n; break;
		case BF_KIND_INT32: ok = exact(s, 19, 0, &n) && n == (int32_t) n; break;
		case BF_KIND_INT64: ok = exact(s, 19, 0, &n) && n == (int64_t) n; break;
		case BF_KIND_DECIMAL: ok = exact(s, v->type.precision, v->type.scale, &n); break;
		case BF_KIND_DATE:
		case BF_KIND_TIME:
		case BF_KIND_TIMESTAMP:
		case BF_KIND_TIMESTAMPTZ: ok = temporal(s, quoted, v->type.kind, &n); break;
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
