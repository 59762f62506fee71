/*
 * engine/compute/numeric.c: reads, writes and compares stored numerics; see numeric.h.
 */
#include "engine/compute/numeric.h"

#include "engine/compute/numeric_small.h"
#include "vec/server_numeric.h"
#include "vec/type.h"

#define BASE BFI_NUMERIC_BASE
#define BASE_DIGITS BFI_NUMERIC_BASE_DIGITS
#define DIGITS_MAX 12
#define SHORT_SCALE_MAX 63
#define SHORT_WEIGHT_MAX 63

static const uint32_t small_powers[] = {1, 10, 100, 1000, BASE};

int32_t
bf_numeric_scale(BfView numeric)
{
	const BfiNumeric n = bfi_numeric_parts(numeric);

	return bfi_numeric_is_finite(&n) ? n.scale : -1;
}

void
bf_numeric_negate(uint8_t *numeric, uint32_t len)
{
	const BfiNumeric n = bfi_numeric_parts((BfView){numeric, len});
	uint16_t head;

	if (!bfi_numeric_is_finite(&n) || n.n_digits == 0)
		return;
	memcpy(&head, numeric, sizeof head);
	head ^= (head & 0x8000) != 0 ? 0x2000 : 0x4000;
	memcpy(numeric, &head, sizeof head);
}

/* The last digit is divided by 1, 10, 100 or 1000, which the compiler turns into products. */
static inline uint32_t
without_padding(uint32_t digit, int32_t padding)
{
	return padding == 0	  ? digit
		   : padding == 1 ? digit / 10
		   : padding == 2 ? digit / 100
						  : digit / 1000;
}

static bool
decode_long(BfView numeric, BfDecimal *out)
{
	const BfiNumeric n = bfi_numeric_parts(numeric);
	const int32_t fraction = (n.scale + BASE_DIGITS - 1) / BASE_DIGITS;
	const int32_t padding = fraction * BASE_DIGITS - n.scale;
	const int32_t last = n.weight + fraction;
	uint64_t head = 0;
	uint64_t middle = 0;
	bf_i128 value;
	int32_t i = 0;

	if (!bfi_numeric_is_finite(&n) || n.scale > BF_DECIMAL_SCALE_MAX || last >= DIGITS_MAX)
		return false;
	for (; i < last && i < 4; i++)
		head = head * BASE + (uint64_t) bfi_numeric_digit(&n, i);
	for (; i < last && i < 8; i++)
		middle = middle * BASE + (uint64_t) bfi_numeric_digit(&n, i);
	value =
		i <= 4 ? head : (bf_i128) head * (uint64_t) bf_power_of_ten((i - 4) * BASE_DIGITS) + middle;
	for (; i < last; i++)
		if (__builtin_mul_overflow(value, BASE, &value) ||
			__builtin_add_overflow(value, bfi_numeric_digit(&n, i), &value))
			return false;
	if (last > 8 && value >= bf_power_of_ten(BF_DECIMAL_SCALE_MAX - BASE_DIGITS + padding))
		return false;
	value = value * small_powers[BASE_DIGITS - padding] +
			without_padding((uint32_t) bfi_numeric_digit(&n, last), padding);
	*out = (BfDecimal){n.class == BFI_NUMERIC_NEGATIVE ? -value : value, n.scale};
	return true;
}

bool
bf_numeric_decode(BfView numeric, BfDecimal *out)
{
	BfiSmall small;

	if (!bfi_small_decode(numeric, &small))
		return decode_long(numeric, out);
	*out = (BfDecimal){small.value, small.scale};
	return true;
}

int64_t
bf_numeric_unscale(BfView numeric, int32_t scale)
{
	BfDecimal d;

	if (bf_numeric_decode(numeric, &d) && d.scale <= scale && bf_decimal_rescale(&d, scale) &&
		d.value == (int64_t) d.value)
		return (int64_t) d.value;
	return bfi_numeric_parts(numeric).class < BFI_NUMERIC_ZERO ? INT64_MIN : INT64_MAX;
}

uint32_t
bfi_numeric_put_head(const BfiNumeric *n, uint8_t *to)
{
	const bool negative = n->class == BFI_NUMERIC_NEGATIVE;
	const uint16_t head[2] = {(uint16_t) ((negative ? 0x4000 : 0) | n->scale),
							  (uint16_t) n->weight};

	if (n->scale > SHORT_SCALE_MAX || n->weight > SHORT_WEIGHT_MAX ||
		n->weight < -SHORT_WEIGHT_MAX - 1)
	{
		memcpy(to, head, sizeof head);
		return sizeof head;
	}
	return bfi_put_short_head(negative, n->scale, n->weight, to);
}

/* Appends the digits of the base, the least significant first, and at least so many. */
static inline int32_t
put_digits(uint16_t *digits, int32_t n, uint64_t value, int32_t at_least)
{
	for (const int32_t end = n + at_least; value > 0 || n < end; value /= BASE)
		digits[n++] = (uint16_t) (value % BASE);
	return n;
}

static BfView
encode_long(BfDecimal d, uint8_t *to)
{
	const uint64_t four_digits = (uint64_t) BASE * BASE * BASE * BASE;
	const int32_t fraction = (d.scale + BASE_DIGITS - 1) / BASE_DIGITS;
	const uint32_t factor = small_powers[fraction * BASE_DIGITS - d.scale];
	bf_u128 rest = d.value < 0 ? -(bf_u128) d.value : (bf_u128) d.value;
	BfiNumeric n = {d.value < 0 ? BFI_NUMERIC_NEGATIVE : BFI_NUMERIC_POSITIVE, .scale = d.scale};
	uint16_t digits[DIGITS_MAX + 1];
	uint32_t carry = 0;
	int32_t count = 0;
	int32_t first = 0;
	uint32_t len;

	for (; rest >> 64 != 0; rest /= four_digits)
		count = put_digits(digits, count, (uint64_t) (rest % four_digits), 4);
	count = put_digits(digits, count, (uint64_t) rest, 0);
	for (int32_t i = 0; factor > 1 && i < count; i++, carry /= BASE)
	{
		carry += digits[i] * factor;
		digits[i] = (uint16_t) (carry % BASE);
	}
	count = put_digits(digits, count, carry, 0);
	while (first < count && digits[first] == 0)
		first++;
	n.weight = count == 0 ? 0 : count - 1 - fraction;
	len = bfi_numeric_put_head(&n, to);
	for (; count > first; len += sizeof *digits)
		memcpy(to + len, &digits[--count], sizeof *digits);
	return (BfView){to, len};
}

/* Returns size / BASE^4 for a size below BASE^8. A double's guess is off by a few at most. */
static inline uint64_t
upper_half_of(bf_u128 size)
{
	const int64_t half = (int64_t) BASE * BASE * BASE * BASE;
	const int64_t guess = (int64_t) ((double) (int64_t) (size >> 48) * (0x1p48 / (double) half));
	const int64_t rest = (int64_t) ((uint64_t) size - (uint64_t) guess * (uint64_t) half);

	return (uint64_t) (guess + (rest + 16 * half) / half - 16);
}

/* Quotients and averages have about 20 decimal digits. These need no loop. */
static inline BfView
encode_eight_digits(bf_u128 size, bool negative, int32_t scale, uint8_t *to)
{
	const uint64_t half = (uint64_t) BASE * BASE * BASE * BASE;
	const int32_t fraction = (scale + BASE_DIGITS - 1) / BASE_DIGITS;
	const bf_u128 padded = size * small_powers[fraction * BASE_DIGITS - scale];
	const uint64_t upper = upper_half_of(padded);
	const uint64_t first = bfi_four_digits_of(upper);
	const uint64_t second = bfi_four_digits_of((uint64_t) padded - upper * half);
	const int32_t leading =
		(first != 0 ? __builtin_ctzll(first) : 64 + __builtin_ctzll(second)) / 16;
	const int32_t trailing =
		(second != 0 ? __builtin_clzll(second) : 64 + __builtin_clzll(first)) / 16;
	const bf_u128 digits = ((bf_u128) second << 64 | first) >> 16 * leading;
	const uint32_t len = bfi_put_short_head(negative, scale, 7 - leading - fraction, to);

	bf_store64le(to + len, (uint64_t) digits);
	bf_store64le(to + len + sizeof first, (uint64_t) (digits >> 64));
	return (BfView){to, len + (uint32_t) (8 - leading - trailing) * (uint32_t) sizeof(uint16_t)};
}

BfView
bf_numeric_encode_parts(bf_i128 value, int32_t scale, uint8_t *to)
{
	const bf_u128 magnitude = value < 0 ? -(bf_u128) value : (bf_u128) value;
	const size_t word = sizeof(uint32_t);
	uint8_t stored[BF_SERVER_NUMERIC_BYTES];
	size_t size;

	if (value != (int32_t) value || scale > BASE_DIGITS)
		return magnitude != 0 && magnitude < (bf_u128) bf_power_of_ten(7 * BASE_DIGITS)
				   ? encode_eight_digits(magnitude, value < 0, scale, to)
				   : encode_long((BfDecimal){value, scale}, to);
	/* A header and at most four digits follow the server's length word. */
	size = bf_server_numeric_i64(stored, (int64_t) value, scale) - word;
	memcpy(to, stored + word, sizeof(uint16_t));
	memcpy(to + sizeof(uint16_t), stored + word + sizeof(uint16_t), 4 * sizeof(uint16_t));
	return (BfView){to, (uint32_t) size};
}

bool
bf_decimal_parse(BfView text, BfDecimal *out)
{
	const bool negative = text.len > 0 && text.ptr[0] == '-';
	int32_t digits = 0;
	int32_t point = -1;
	uint64_t head = 0;
	bf_i128 value = 0;

	for (uint32_t i = negative; i < text.len; i++)
	{
		const uint32_t digit = (uint32_t) text.ptr[i] - '0';

		if (text.ptr[i] == '.' && point < 0)
			point = digits;
		else if (digit > 9 || ++digits > BF_DECIMAL_SCALE_MAX)
			return false;
		else if (digits <= 19)
			value = head = head * 10 + digit;
		else
			value = value * 10 + digit;
	}
	*out = (BfDecimal){negative ? -value : value, point < 0 ? 0 : digits - point};
	return digits > 0;
}

int
bf_numeric_compare(BfView a, BfView b)
{
	const BfiNumeric x = bfi_numeric_parts(a);
	const BfiNumeric y = bfi_numeric_parts(b);
	int32_t gap = x.weight - y.weight;

	if (x.class != y.class)
		return x.class < y.class ? -1 : 1;
	for (int32_t i = 0; gap == 0 && (i < x.n_digits || i < y.n_digits); i++)
		gap = bfi_numeric_digit(&x, i) - bfi_numeric_digit(&y, i);
	return ((gap > 0) - (gap < 0)) * (x.class == BFI_NUMERIC_NEGATIVE ? -1 : 1);
}

/* The class, the weight and the digits. A negative number has them inverted, and an end mark. */
BfView
bf_numeric_key(BfView numeric, uint8_t *to)
{
	const BfiNumeric n = bfi_numeric_parts(numeric);
	const bool negative = n.class == BFI_NUMERIC_NEGATIVE;
	uint32_t len = 3;

	to[0] = (uint8_t) n.class;
	if (n.n_digits == 0)
		return (BfView){to, 1};
	bf_store16be(to + 1, (uint16_t) (negative ? 0x7FFF - n.weight : 0x8000 + n.weight));
	for (int32_t i = 0; i < n.n_digits; i++, len += 2)
		bf_store16be(to + len, (uint16_t) (negative ? BASE - bfi_numeric_digit(&n, i)
													: bfi_numeric_digit(&n, i)));
	if (negative)
		to[len++] = 0xFF;
	return (BfView){to, len};
}
