/*
 * lake/write/lane_vectors.c: see lane_vectors.h.
 */
#include "lake/write/lane_vectors.h"

#include "engine/compute/numeric.h"
#include "vec/powers.h"

#define DAY_US (INT64_C(86400) * 1000000)
#define DECIMAL_DIGITS_MAX 38
/* A sign, a point, and the digits of 128 bits or of the greatest scale after a zero. */
#define DECIMAL_TEXT_BYTES 42

bool
bf_lane_source_fills(const BfLaneSource *s, BfType type)
{
	const BfStorage storage = bf_type_storage(type);

	if (s->is_numeric)
		return type.kind == BF_KIND_STRING ||
			   (type.kind == BF_KIND_DECIMAL && type.scale >= 0 &&
				type.precision <= DECIMAL_DIGITS_MAX && storage != BF_STORE_VIEW);
	if ((s->rule.kinds >> type.kind & 1) == 0)
		return false;
	switch (s->rule.kind)
	{
		case BF_LANE_INT:
			return type.kind == BF_KIND_BOOL || storage == BF_STORE_I32 || storage == BF_STORE_I64;
		case BF_LANE_FLOAT:
			return type.kind == BF_KIND_FLOAT64 || (s->rule.kinds >> BF_KIND_FLOAT64 & 1) == 0;
		default: return s->rule.bytes == BF_FEED_BINARY || s->rule.bytes == BF_FEED_UTF8;
	}
}

int32_t
bf_lanes_rows_within(const BfLane *lanes, int32_t n_lanes, const uint16_t *rows, int32_t n,
					 size_t bytes_max)
{
	for (; n > 0; n /= 2)
	{
		size_t bytes = 0;

		for (const BfLane *l = lanes; l < lanes + n_lanes; l++)
			for (int32_t i = 0; l->kind == BF_LANE_BYTES && !bf_lane_is_absent(l) && i < n; i++)
				bytes += bf_valid(l->valid, rows[i]) ? bf_lane_view(l, rows[i]).len : 0;
		if (bytes <= bytes_max)
			break;
	}
	return n;
}

/* Plain values -------------------------------------------------------------------------------- */

/* Stores value - plus, if that is within low and high. NULL rows get 0. */
static bool
put_integers(const BfLane *l, const uint16_t *rows, int32_t n, int64_t plus, int64_t low,
			 int64_t high, BfVector *out)
{
	bool fits = true;

	for (int32_t i = 0; i < n; i++)
	{
		int64_t x = 0;

		if (bf_valid(l->valid, rows[i]))
			fits &=
				!__builtin_sub_overflow(l->data.ints[rows[i]], plus, &x) && x >= low && x <= high;
		if (out->storage == BF_STORE_I64)
			out->data.i64[i] = x;
		else if (out->storage == BF_STORE_I32)
			out->data.i32[i] = (int32_t) x;
		else
			out->data.u8[i] = (uint8_t) x;
	}
	return fits;
}

/* The rule's range leaves out the infinite dates and times. */
static bool
put_by_rule(const BfFeedRule *rule, const BfLane *l, const uint16_t *rows, int32_t n, BfVector *out)
{
	const bf_i128 most = out->type.kind == BF_KIND_TIME ? DAY_US - 1
						 : out->storage == BF_STORE_I32 ? INT32_MAX
														: INT64_MAX;
	const bf_i128 low = (bf_i128) rule->low - rule->plus;
	const bf_i128 high = (bf_i128) rule->high - rule->plus;

	return put_integers(l, rows, n, rule->plus, (int64_t) (low < -most - 1 ? -most - 1 : low),
						(int64_t) (high > most ? most : high), out);
}

static void
put_floats(const BfLane *l, const uint16_t *rows, int32_t n, BfVector *out)
{
	for (int32_t i = 0; i < n; i++)
		if (out->storage == BF_STORE_F64)
			out->data.f64[i] = l->data.floats[rows[i]];
		else
			out->data.f32[i] = bf_valid(l->valid, rows[i]) ? (float) l->data.floats[rows[i]] : 0;
}

static bool
put_views(const BfLane *l, const uint16_t *rows, int32_t n, BfArena *copies, BfVector *out)
{
	uint8_t *copy;
	size_t bytes = 0;

	for (int32_t i = 0; i < n; i++)
	{
		out->data.view[i] =
			bf_valid(l->valid, rows[i]) ? bf_lane_view(l, rows[i]) : (BfView){NULL, 0};
		bytes += out->data.view[i].len;
	}
	if (copies == NULL)
		return true;
	copy = bf_arena_alloc(copies, bytes);
	for (BfView *v = out->data.view; copy != NULL && v < out->data.view + n; copy += v++->len)
		if (v->ptr != NULL)
			v->ptr = memcpy(copy, v->ptr, v->len);
	return copy != NULL;
}

/* Numerics ------------------------------------------------------------------------------------ */

static bool
decimal_at(const BfLaneSource *s, const BfLane *l, int32_t row, BfDecimal *out)
{
	int64_t shown;

	if (l->kind == BF_LANE_BYTES)
		return bf_numeric_decode(bf_lane_view(l, row), out);
	if (bf_numeric_overflows(l->data.ints[row]))
		return !s->ragged && bf_numeric_decode(bf_lane_view(l + 1, row), out);
	shown = s->ragged ? l[2].data.ints[row] : s->rule.scale;
	if (shown < 0 || shown > s->rule.scale || s->rule.scale - shown > BF_POWER_OF_TEN_MAX)
		return false;
	*out = (BfDecimal){shown == s->rule.scale
						   ? l->data.ints[row]
						   : l->data.ints[row] / bf_powers_of_ten[s->rule.scale - shown],
					   (int32_t) shown};
	return true;
}

static bool
put_decimals(const BfLaneSource *s, const BfLane *l, const uint16_t *rows, int32_t n, BfVector *out)
{
	bf_i128 limit = 1;

	for (int32_t i = 0; i < out->type.precision; i++)
		limit *= 10;
	if (l->kind == BF_LANE_INT && s->rule.scale == out->type.scale && out->storage == BF_STORE_I64)
		return put_integers(l, rows, n, 0, (int64_t) (1 - limit), (int64_t) (limit - 1), out);
	for (int32_t i = 0; i < n; i++)
	{
		BfDecimal d = {0, out->type.scale};

		if (bf_valid(l->valid, rows[i]) &&
			(!decimal_at(s, l, rows[i], &d) || d.scale > out->type.scale ||
			 !bf_decimal_rescale(&d, out->type.scale) || d.value >= limit || d.value <= -limit))
			return false;
		if (out->storage == BF_STORE_I64)
			out->data.i64[i] = (int64_t) d.value;
		else
			out->data.i128[i] = d.value;
	}
	return true;
}

/* Writes the text so that it ends at `end`. */
static BfView
text_of_decimal(BfDecimal d, uint8_t *end)
{
	bf_u128 wide = d.value < 0 ? -(bf_u128) d.value : (bf_u128) d.value;
	uint8_t *p = end;
	int32_t digits = 0;

	for (; wide > UINT64_MAX; wide /= 10)
	{
		*--p = (uint8_t) ('0' + wide % 10);
		if (++digits == d.scale)
			*--p = '.';
	}
	for (uint64_t rest = (uint64_t) wide; rest != 0 || digits <= d.scale; rest /= 10)
	{
		*--p = (uint8_t) ('0' + rest % 10);
		if (++digits == d.scale)
			*--p = '.';
	}
	if (d.value < 0)
		*--p = '-';
	return (BfView){p, (uint32_t) (end - p)};
}

static bool
put_decimal_texts(const BfLaneSource *s, const BfLane *l, const uint16_t *rows, int32_t n,
				  BfArena *bytes, BfVector *out)
{
	uint8_t *room = bf_arena_alloc(bytes, (size_t) n * DECIMAL_TEXT_BYTES);
	BfDecimal d;

	for (int32_t i = 0; room != NULL && i < n; i++)
	{
		out->data.view[i] = (BfView){NULL, 0};
		if (!bf_valid(l->valid, rows[i]))
			continue;
		if (!decimal_at(s, l, rows[i], &d) || d.scale < 0 || d.scale > BF_DECIMAL_SCALE_MAX)
			return false;
		out->data.view[i] = text_of_decimal(d, room + (size_t) (i + 1) * DECIMAL_TEXT_BYTES);
	}
	return room != NULL;
}

/* Any column ---------------------------------------------------------------------------------- */

bool
bf_vector_of_lanes(const BfLaneSource *s, const BfLaneRows *from, BfVector *to)
{
	const BfLane *l = &from->lanes[s->lane];
	const uint16_t *rows = from->rows;
	const int32_t n = from->n;
	BfVector out = *to;

	BF_ASSERT(to->form == BF_VEC_FLAT && from->at + n <= to->capacity);
	BF_ASSERT(bf_lane_source_fills(s, to->type));
	out.data.u8 += (size_t) from->at * bf_storage_size(to->storage);
	if (l->valid == NULL && from->at == 0)
		memset(to->validity, 0xff, BF_VALIDITY_WORDS * sizeof *to->validity);
	else
		for (int32_t i = 0; i < n; i++)
			bf_validity_set(to->validity, from->at + i, bf_valid(l->valid, rows[i]));
	if (s->is_numeric)
		return to->type.kind == BF_KIND_STRING ? put_decimal_texts(s, l, rows, n, from->bytes, &out)
											   : put_decimals(s, l, rows, n, &out);
	if (l->kind == BF_LANE_INT)
		return put_by_rule(&s->rule, l, rows, n, &out);
	if (l->kind == BF_LANE_BYTES)
		return put_views(l, rows, n, from->borrows ? NULL : from->bytes, &out);
	put_floats(l, rows, n, &out);
	return true;
}
