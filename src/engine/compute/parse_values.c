/*
 * engine/compute/parse_values.c: see parse_values.h.
 */
#include "engine/compute/parse_values.h"

#include "base/ascii.h"
#include "base/minmax.h"
#include "engine/compute/interval.h"
#include "engine/compute/network.h"
#include "vec/powers.h"

#define IPV4_TEXT_BYTES 15
#define MACADDR_BYTES 6
/* With so many digits, no field of an interval leaves its range. */
#define FIELD_DIGITS_MAX 8
#define FRACTION_DIGITS 6

typedef struct Cursor
{
	const uint8_t *at;
	const uint8_t *end;
} Cursor;

static inline bool
skip(Cursor *c, uint8_t byte)
{
	const bool found = c->at < c->end && *c->at == byte;

	c->at += found;
	return found;
}

/* Reads 1 to `digits_max` digits, and returns their number; 0 if there are none. */
static inline int32_t
read_digits(Cursor *c, int32_t digits_max, int64_t *out)
{
	int32_t n = 0;

	for (*out = 0; n < digits_max && c->at < c->end && bf_ascii_digit(*c->at); n++)
		*out = *out * 10 + (*c->at++ - '0');
	return n;
}

/* Reads a number up to `most` that has no leading zero. */
static inline bool
read_byte(Cursor *c, int64_t most, uint8_t *out)
{
	int64_t value;
	const int32_t n = read_digits(c, 3, &value);

	*out = (uint8_t) value;
	return n > 0 && value <= most && (n == 1 || c->at[-n] != '0');
}

/* ---- addresses ---- */

/* The lengths of the four numbers vary, so no branch depends on them. */
static bool
read_ipv4(Cursor *c, uint8_t *to)
{
	const size_t len = (size_t) (c->end - c->at);
	uint8_t text[IPV4_TEXT_BYTES + 1] = {0};
	const uint8_t *at = text;
	uint32_t bad = 0;

	if (len >= 8)
	{
		memcpy(text, c->at, 8);
		memcpy(text + BF_MIN(len, IPV4_TEXT_BYTES) - 8, c->at + BF_MIN(len, IPV4_TEXT_BYTES) - 8,
			   8);
	}
	else if (len > 0)
		memcpy(text, c->at, len);
#pragma GCC unroll 4
	for (int i = 0; i < BF_IPV4_BYTES; i++)
	{
		const uint32_t digits[] = {at[0] - (uint32_t) '0', at[1] - (uint32_t) '0',
								   at[2] - (uint32_t) '0'};
		const uint32_t has_two = digits[1] <= 9;
		const uint32_t has_three = has_two & (digits[2] <= 9);
		uint32_t value = digits[0];

		value += (9 * value + digits[1]) & -has_two;
		value += (9 * value + digits[2]) & -has_three;
		at += 2 + has_two + has_three;
		bad |= (digits[0] > 9) | (value > UINT8_MAX) | (has_two & (digits[0] == 0)) |
			   ((i + 1 < BF_IPV4_BYTES) & (at[-1] != '.'));
		to[i] = (uint8_t) value;
	}
	c->at += bad != 0 ? 0 : at - 1 - text;
	return bad == 0;
}

/* Reads up to four hexadecimal digits as two bytes. */
static bool
read_group(Cursor *c, uint8_t *to)
{
	uint32_t value = 0;
	int32_t n = 0;

	for (; n < 4 && c->at < c->end && bf_ascii_hex(*c->at) >= 0; n++)
		value = value << 4 | (uint32_t) bf_ascii_hex(*c->at++);
	to[0] = (uint8_t) (value >> 8);
	to[1] = (uint8_t) value;
	return n > 0;
}

/* Reads groups with single colons between them, of which the last two may be an IPv4 address.
 * Returns their bytes. */
static int32_t
read_groups(Cursor *c, uint8_t *to)
{
	int32_t n = 0;

	for (Cursor next = *c; n < BF_IPV6_BYTES && (n == 0 || skip(&next, ':')); n += 2)
	{
		uint8_t ipv4[BF_IPV4_BYTES];

		if (n + BF_IPV4_BYTES <= BF_IPV6_BYTES && read_ipv4(&next, ipv4))
		{
			memcpy(to + n, ipv4, sizeof ipv4);
			*c = next;
			return n + BF_IPV4_BYTES;
		}
		if (!read_group(&next, to + n))
			break;
		*c = next;
	}
	return n;
}

/* Two colons stand for one group of zeros, or for more. */
static bool
read_ipv6(Cursor *c, uint8_t *to)
{
	const uint8_t *start = c->at;
	const int32_t n_head = read_groups(c, to);
	uint8_t tail[BF_IPV6_BYTES];
	int32_t n_tail;

	if (n_head == BF_IPV6_BYTES)
		return true;
	if (memchr(start, '.', (size_t) (c->at - start)) != NULL || !skip(c, ':') || !skip(c, ':'))
		return false;
	n_tail = read_groups(c, tail);
	if (n_head + n_tail >= BF_IPV6_BYTES)
		return false;
	memset(to + n_head, 0, (size_t) (BF_IPV6_BYTES - n_head));
	memcpy(to + BF_IPV6_BYTES - n_tail, tail, (size_t) n_tail);
	return true;
}

uint32_t
bf_parse_inet(BfView text, uint8_t *to)
{
	Cursor c = {text.ptr, text.ptr + text.len};
	uint32_t bytes = BF_IPV4_BYTES;

	to[0] = BF_NETWORK_IPV4;
	if (!read_ipv4(&c, to + BF_NETWORK_HEAD_BYTES))
	{
		to[0] = BF_NETWORK_IPV6;
		bytes = BF_IPV6_BYTES;
		if (!read_ipv6(&c, to + BF_NETWORK_HEAD_BYTES))
			return 0;
	}
	to[1] = (uint8_t) (8 * bytes);
	if (skip(&c, '/') && !read_byte(&c, to[1], &to[1]))
		return 0;
	return c.at == c.end ? BF_NETWORK_HEAD_BYTES + bytes : 0;
}

/* Without a length, the server would guess one from the address. */
uint32_t
bf_parse_cidr(BfView text, uint8_t *to)
{
	const uint32_t len = bf_parse_inet(text, to);
	BfNetwork n;

	if (len == 0 || memchr(text.ptr, '/', text.len) == NULL)
		return 0;
	n = bf_network_of((BfView){to, len});
	return n.address == bf_network_prefix(n, n.bits) ? len : 0;
}

uint32_t
bf_parse_macaddr(BfView text, uint8_t *to)
{
	if (text.len != 3 * MACADDR_BYTES - 1)
		return 0;
	for (size_t i = 0; i < MACADDR_BYTES; i++)
	{
		const int high = bf_ascii_hex(text.ptr[3 * i]);
		const int low = bf_ascii_hex(text.ptr[3 * i + 1]);

		if (high < 0 || low < 0 || (i > 0 && text.ptr[3 * i - 1] != ':'))
			return 0;
		to[i] = (uint8_t) (high << 4 | low);
	}
	return MACADDR_BYTES;
}

/* ---- intervals ---- */

static bool
skip_unit(Cursor *c, const char *unit)
{
	const size_t n = strlen(unit);

	if ((size_t) (c->end - c->at) < n || memcmp(c->at, unit, n) != 0)
		return false;
	c->at += n;
	(void) skip(c, 's');
	return true;
}

/* Reads what follows the hours and their colon. */
static bool
read_time(Cursor *c, int64_t hours, int64_t *us)
{
	int64_t minutes;
	int64_t seconds;
	int64_t fraction = 0;
	int32_t digits = 0;

	if (read_digits(c, 2, &minutes) != 2 || !skip(c, ':') || read_digits(c, 2, &seconds) != 2 ||
		(skip(c, '.') && (digits = read_digits(c, FRACTION_DIGITS, &fraction)) == 0))
		return false;
	*us = ((hours * 60 + minutes) * 60 + seconds) * bf_powers_of_ten[FRACTION_DIGITS] +
		  fraction * bf_powers_of_ten[FRACTION_DIGITS - digits];
	return minutes < 60 && seconds < 60;
}

/*
 * Under the IntervalStyle `sql_standard`, a first minus sign applies to all fields unless another
 * has a sign. The printed style gives a sign to a field behind a negative one, so any other text of
 * that kind is declined.
 */
uint32_t
bf_parse_interval(BfView text, uint8_t *to)
{
	static const char *const units[] = {" year", " mon", " day"};
	Cursor c = {text.ptr, text.ptr + text.len};
	int64_t fields[4] = {0};
	bool needs_sign = false;
	size_t next = 0;

	do
	{
		const bool negative = skip(&c, '-');
		int64_t number;

		if ((!negative && !skip(&c, '+') && needs_sign) || next > 3 ||
			read_digits(&c, FIELD_DIGITS_MAX, &number) == 0)
			return 0;
		if (skip(&c, ':'))
		{
			next = 3;
			if (!read_time(&c, number, &number))
				return 0;
		}
		else
		{
			while (next < 3 && !skip_unit(&c, units[next]))
				next++;
			if (next == 3)
				return 0;
		}
		fields[next++] = negative ? -number : number;
		needs_sign = negative;
	} while (skip(&c, ' '));
	memcpy(to,
		   &(BfInterval){fields[3], (int32_t) fields[2], (int32_t) (fields[0] * 12 + fields[1])},
		   sizeof(BfInterval));
	return c.at == c.end ? sizeof(BfInterval) : 0;
}
