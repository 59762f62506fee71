/*
 * engine/compute/numeric_ops.c: the functions of BF_OP_NUMERIC; see numbers.h.
 */
#include "engine/compute/internal.h"
#include "engine/compute/numeric_held.h"
#include "engine/compute/numeric_long.h"
#include "kernels/kernels.h"
#include "vec/type.h"
#include "base/map.h"

#define KEY_EXTRA_BYTES 2
/* A dictionary is computed entry by entry if it has so many times fewer entries than rows. */
#define ROWS_PER_ENTRY 4

/* Rounds to the scale, which may be greater than the decimal's or negative. */
static bool
round_to(BfDecimal *d, int64_t scale, BfMath way)
{
	bf_i128 unit;
	bf_i128 whole;
	bf_i128 rest;

	if (scale >= d->scale)
		return scale <= BF_DECIMAL_SCALE_MAX && bf_decimal_rescale(d, (int32_t) scale);
	if (d->scale - scale >= BF_DECIMAL_SCALE_MAX)
		return false;
	unit = bf_power_of_ten(d->scale - (int32_t) scale);
	whole = d->value == (int64_t) d->value && unit == (int64_t) unit
				? (int64_t) d->value / (int64_t) unit
				: d->value / unit;
	rest = d->value - whole * unit;
	d->value = whole;
	if (way == BF_MATH_ROUND)
		d->value += (2 * rest >= unit) - (2 * rest <= -unit);
	else if (way != BF_MATH_TRUNC)
		d->value += way == BF_MATH_CEIL ? rest > 0 : -(rest < 0);
	d->scale = (int32_t) scale;
	return scale >= 0 || bf_decimal_rescale(d, 0);
}

/* Computes one row of a function whose result is a numeric. */
static inline bool
decimal_result(const BfExpr *e, const BfLane *x, const BfLane *y, int64_t row, BfDecimal *out)
{
	BfDecimal a = {.scale = (int32_t) e->high};
	BfDecimal b;

	/* A float would keep the sign of -0. */
	if (e->low == BF_NUMERIC_PARSE)
		return bf_decimal_parse(bf_lane_view(x, row), out) &&
			   (out->value != 0 || *bf_lane_view(x, row).ptr != '-');
	if (x->kind == BF_LANE_INT)
		a.value = x->data.ints[row];
	else if (!bfi_decimal_at(x, row, &a))
		return false;
	switch (e->low)
	{
		case BF_NUMERIC_ROUND:
			*out = a;
			return round_to(out, y->data.ints[row], (BfMath) e->value.v.i);
		case BF_NUMERIC_ROOT: return bf_decimal_root(a, out);
		case BF_NUMERIC_ABS:
			*out = (BfDecimal){a.value < 0 ? -a.value : a.value, a.scale};
			return true;
		case BF_NUMERIC_OF_INT: *out = a; return true;
		default: break;
	}
	if (y->kind == BF_LANE_INT)
		b = (BfDecimal){y->data.ints[row], (int32_t) e->value.v.i};
	else if (!bfi_decimal_at(y, row, &b))
		return false;
	/* The product of two such values is short enough. */
	if (e->low == BF_NUMERIC_MULTIPLY && a.value == (int32_t) a.value &&
		b.value == (int64_t) b.value)
	{
		out->value = (bf_i128) (int64_t) a.value * (int64_t) b.value;
		out->scale = a.scale + b.scale;
		return out->scale <= BF_DECIMAL_SCALE_MAX;
	}
	b.value = e->low == BF_NUMERIC_SUBTRACT ? -b.value : b.value;
	return e->low == BF_NUMERIC_MULTIPLY ? bf_decimal_multiply(a, b, out)
		   : e->low == BF_NUMERIC_DIVIDE ? bf_decimal_divide(a, b, out)
										 : bf_decimal_add(a, b, out);
}

/* The same value, without the zeros that only its scale shows. */
static BfView
trimmed(BfiNumeric n, uint8_t *to)
{
	const int32_t stored = (n.n_digits - n.weight - 1) * BFI_NUMERIC_BASE_DIGITS;

	n.scale = stored < 0 ? 0 : stored < n.scale ? stored : n.scale;
	return bfi_numeric_put(&n, to);
}

/* Equal values have equal hashes. A value that an INT lane of the scale can hold is its own. */
static int64_t
hash_of(BfView numeric, int32_t scale, uint8_t *scratch)
{
	const BfiNumeric n = bfi_numeric_parts(numeric);
	const int32_t full_digits_behind = n.n_digits - n.weight - 2;
	BfDecimal d;

	if (bfi_numeric_is_finite(&n) && full_digits_behind * BFI_NUMERIC_BASE_DIGITS < scale &&
		bf_numeric_decode(n.scale > scale ? trimmed(n, scratch) : numeric, &d))
	{
		for (; d.scale > scale && d.value % 10 == 0; d.scale--)
			d.value /= 10;
		if (d.scale <= scale && bf_decimal_rescale(&d, scale) && d.value == (int64_t) d.value &&
			!bf_numeric_overflows((int64_t) d.value))
			return (int64_t) d.value;
	}
	numeric = bf_numeric_key(numeric, scratch);
	return (int64_t) bf_hash(0, numeric.ptr, numeric.len);
}

/* A numeric that has been decoded. Constants and joined values come again and again. */
typedef struct Decoded
{
	BfView numeric;
	BfDecimal value;
} Decoded;

/* Compares a numeric with an unscaled INT. */
static inline bool
compare_with_int(BfView numeric, BfDecimal other, Decoded *last, int64_t *out)
{
	BfDecimal difference;

	if (numeric.ptr != last->numeric.ptr || numeric.len != last->numeric.len)
	{
		last->numeric.ptr = NULL;
		if (!bf_numeric_decode(numeric, &last->value))
			return false;
		last->numeric = numeric;
	}
	other.value = -other.value;
	if (!bf_decimal_add(last->value, other, &difference))
		return false;
	*out = (difference.value > 0) - (difference.value < 0);
	return true;
}

static inline bool
compare(const BfExpr *e, const BfLane *x, const BfLane *y, int64_t row, Decoded *last, int64_t *out)
{
	if (y->kind == BF_LANE_INT)
		return compare_with_int(bf_lane_view(x, row),
								(BfDecimal){y->data.ints[row], (int32_t) e->value.v.i}, last, out);
	if (x->kind == BF_LANE_BYTES)
		*out = bf_numeric_compare(bf_lane_view(x, row), bf_lane_view(y, row));
	else if (compare_with_int(bf_lane_view(y, row),
							  (BfDecimal){x->data.ints[row], (int32_t) e->high}, last, out))
		*out = -*out;
	else
		return false;
	return true;
}

/* Computes one row of another function, whose result is an INT or a FLOAT. */
static inline bool
number_result(const BfExpr *e, const BfLane *x, int64_t row, uint8_t *scratch, void *out)
{
	const BfView numeric = bf_lane_view(x, row);
	int64_t *ints = out;
	BfDecimal d;

	switch (e->low)
	{
		case BF_NUMERIC_PARSE:
			if (!bf_decimal_parse(numeric, &d) || d.scale > 0 ||
				numeric.ptr[numeric.len - 1] == '.')
				return false;
			ints[row] = (int64_t) d.value;
			return ints[row] == d.value;
		case BF_NUMERIC_HASH: ints[row] = hash_of(numeric, (int32_t) e->high, scratch); return true;
		case BF_NUMERIC_TO_FLOAT:
			return bfi_decimal_at(x, row, &d) && bf_decimal_to_float(d, (double *) out + row);
		default:
			BF_ASSERT(e->low == BF_NUMERIC_TO_INT);
			if (!bfi_decimal_at(x, row, &d) || !round_to(&d, e->high, (BfMath) e->value.v.i))
				return false;
			ints[row] = (int64_t) d.value;
			return ints[row] == d.value;
	}
}

/* `room` has BF_NUMERIC_BYTES. */
static BfView
numeric_at(const BfLane *l, int64_t row, int64_t scale, uint8_t *room)
{
	return l->kind == BF_LANE_INT
			   ? bf_numeric_encode((BfDecimal){l->data.ints[row], (int32_t) scale}, room)
			   : bf_lane_view(l, row);
}

/* Computes a row for which 128 bits do not suffice. A numeric result is made in `to`. */
static bool
compute_long_row(BfiNode *node, const BfLane *x, const BfLane *y, int64_t row, uint8_t *to)
{
	const BfExpr *e = &node->expr;
	int64_t *number = (int64_t *) node->room.data + row;
	BfView *view = (BfView *) node->room.data + row;
	uint8_t rooms[2][BF_NUMERIC_BYTES];
	const BfView a = numeric_at(x, row, e->high, rooms[0]);
	BfView whole;

	switch (e->low)
	{
		case BF_NUMERIC_PARSE: return false;
		case BF_NUMERIC_TO_FLOAT: return bf_long_to_float(a, (double *) node->room.data + row);
		case BF_NUMERIC_ROUND:
			return bf_long_round(a, y->data.ints[row], (BfMath) e->value.v.i, to, view);
		case BF_NUMERIC_COMPARE:
			*number = bf_numeric_compare(a, numeric_at(y, row, e->value.v.i, rooms[1]));
			return true;
		case BF_NUMERIC_TO_INT:
			if (!bf_long_round(a, e->high, (BfMath) e->value.v.i, to, &whole))
				return false;
			*number = bf_numeric_unscale(whole, (int32_t) e->high);
			return !bf_numeric_overflows(*number);
		default:
			return bf_long_apply((BfNumericFunction) e->low, a,
								 numeric_at(y, row, e->value.v.i, rooms[1]), to, view);
	}
}

/* *done is false if the server must take the row. */
static BfStatus
try_long_row(BfiNode *node, const BfLane *x, const BfLane *y, int64_t row, bool *done, BfError *err)
{
	BfView *view = (BfView *) node->room.data + row;
	uint8_t made[BF_LONG_NUMERIC_BYTES];

	*done = compute_long_row(node, x, y, row, made);
	if (*done && node->expr.kind == BF_LANE_BYTES)
		BF_TRY_PTR(node->results, view->ptr, bf_arena_memdup(node->results, made, view->len), err);
	return BF_OK;
}

static BfStatus
make_room(BfArena *a, BfiNode *node, const BfiTextCall *call, const uint64_t *rows, uint8_t **out,
		  BfError *err)
{
	const bool keys = node->expr.low == BF_NUMERIC_KEY || node->expr.low == BF_NUMERIC_HASH;
	size_t bytes = 0;

	if (keys)
		BF_EACH_ROW(rows, call->n, bytes += bf_lane_view(call->args[0], i).len + KEY_EXTRA_BYTES)
	else if (node->expr.kind == BF_LANE_BYTES)
		bytes = (size_t) bf_validity_count(rows, call->n) * BF_NUMERIC_BYTES;
	return bfi_results_room(a, node, call, bytes, out, err);
}

static inline bool
compute_row(BfiNode *node, const BfLane *x, const BfLane *y, int64_t row, Decoded *last,
			uint8_t **room)
{
	BfView *view = (BfView *) node->room.data + row;
	BfDecimal d;

	if (node->expr.low == BF_NUMERIC_COMPARE)
		return compare(&node->expr, x, y, row, last, (int64_t *) node->room.data + row);
	if (node->expr.kind != BF_LANE_BYTES)
		return number_result(&node->expr, x, row, *room, node->room.data);
	if (node->expr.low == BF_NUMERIC_KEY)
		*view = bf_numeric_key(bf_lane_view(x, row), *room);
	else if (decimal_result(&node->expr, x, y, row, &d))
	{
		*view = bf_numeric_encode(d, *room);
		node->numerics->values[row] = bfi_hold(d);
	}
	else
		return false;
	*room += view->len;
	return true;
}

static inline bool
is_same_value(const BfLane *l, int32_t a, int32_t b)
{
	return l->kind == BF_LANE_INT ? l->data.ints[a] == l->data.ints[b]
								  : bf_lane_view(l, a).ptr == bf_lane_view(l, b).ptr &&
										bf_lane_view(l, a).len == bf_lane_view(l, b).len;
}

static inline void
repeat_result(BfiNode *node, int32_t row, int32_t before)
{
	const size_t bytes = bf_lane_value_bytes(node->expr.kind);
	uint8_t *results = node->room.data;

	if (node->expr.kind == BF_LANE_BYTES)
	{
		node->numerics->views[row] = node->numerics->views[before];
		node->numerics->values[row] = node->numerics->values[before];
	}
	else
		memcpy(results + (size_t) row * bytes, results + (size_t) before * bytes, sizeof(int64_t));
}

/*
 * Computes the rows whose bits are set, and leaves those set that the server must take. The results
 * of a window, and the values of a join's table, often repeat in neighbouring rows.
 */
static BfStatus
compute_rows(BfArena *a, BfiNode *node, const BfiTextCall *call, uint64_t *rows, BfError *err)
{
	const BfLane *x = call->args[0];
	const BfLane *y = call->args[node->expr.n_args - 1];
	Decoded last = {0};
	int32_t before = -1;
	uint8_t *room;

	BF_TRY(make_room(a, node, call, rows, &room, err));
	if (node->expr.kind == BF_LANE_BYTES)
		bfi_held_clear(node->numerics, call->n);
	else
		memset(node->room.data, 0, (size_t) call->n * bf_lane_value_bytes(node->expr.kind));
	bfi_compute_small(node, x, y, call->n, rows, &room);
	for (int32_t w = 0; w < bf_lane_words(call->n); w++)
		for (uint64_t left = rows[w]; left != 0; left &= left - 1)
		{
			const int32_t row = w * 64 + __builtin_ctzll(left);
			bool done = true;

			if (before >= 0 && is_same_value(x, row, before) && is_same_value(y, row, before))
				repeat_result(node, row, before);
			else if (!compute_row(node, x, y, row, &last, &room))
				BF_TRY(try_long_row(node, x, y, row, &done, err));
			rows[w] ^= done ? left & -left : 0;
			before = done ? row : -1;
		}
	return BF_OK;
}

/* Computes each entry of a small dictionary once. Clears *done if one of them has no result. */
static BfStatus
compute_entries(BfArena *a, BfiNode *node, const BfiTextCall *call, bool *done, BfError *err)
{
	const BfLane *x = call->args[0];
	const BfLane entries = {BF_LANE_BYTES, .data = x->data, .held = x->held};
	const BfLane *y = call->args[node->expr.n_args - 1];
	const BfLane *const args[] = {&entries, y == x ? &entries : y};
	int64_t *numbers = node->room.data;
	int64_t results[BF_BATCH_ROWS / ROWS_PER_ENTRY];
	uint64_t rows[BF_VALIDITY_WORDS];

	bf_bits_first(rows, x->n_entries, BF_VALIDITY_WORDS);
	BF_TRY(compute_rows(a, node, &(BfiTextCall){args, true, call->batch, x->n_entries}, rows, err));
	*done = bf_bits_next(rows, x->n_entries, 0) < 0;
	if (*done && node->expr.kind == BF_LANE_BYTES)
	{
		node->lane.codes = x->codes;
		node->lane.n_entries = x->n_entries;
		node->lane.epoch = bf_lane_new_epoch();
	}
	else if (*done)
	{
		memcpy(results, numbers, (size_t) x->n_entries * sizeof *results);
		for (int32_t i = 0; i < call->n; i++)
			numbers[i] = results[x->codes[i]];
	}
	return BF_OK;
}

BfStatus
bfi_compute_numeric(BfArena *a, BfiNode *node, const BfiTextCall *call, BfError *err)
{
	const BfLane *x = call->args[0];
	const BfLane *y = call->args[node->expr.n_args - 1];
	const int32_t n = call->n;
	uint64_t rows[BF_VALIDITY_WORDS];
	bool done = false;

	if (bf_lane_is_absent(x) || bf_lane_is_absent(y))
	{
		node->lane = bf_lane_nulls(node->expr.kind);
		return BF_OK;
	}
	if (node->expr.kind == BF_LANE_BYTES)
	{
		if (node->numerics == NULL)
			BF_NEW(a, node->numerics, 1, err);
		node->lane.held = node->lane.data.raw = node->room.data = node->numerics;
	}
	for (int32_t w = 0; w < bf_lane_words(n); w++)
	{
		node->room.valid[w] = bf_lane_valid(x, w) & bf_lane_valid(y, w);
		rows[w] = node->rows[w] & node->room.valid[w];
	}
	node->lane.valid = x->valid != NULL || y->valid != NULL ? node->room.valid : NULL;
	if (x->codes != NULL && x->n_entries > 0 && x->n_entries <= n / ROWS_PER_ENTRY &&
		(y == x || call->constants))
		BF_TRY(compute_entries(a, node, call, &done, err));
	if (!done)
		BF_TRY(compute_rows(a, node, call, rows, err));
	for (int32_t row = -1; !done && (row = bf_bits_next(rows, n, row + 1)) >= 0;)
		if (bfi_gives_up(node, row))
			BF_FAIL(err, BF_ERR_VALUE, "a numeric is too long");
	if (node->expr.kind == BF_LANE_INT)
		bf_kernels()->bounds(node->room.data, n, &node->lane.low, &node->lane.high);
	return BF_OK;
}

bool
bfi_compute_fitting(BfiNode *node, const BfLane *x, int32_t n)
{
	int64_t *out = node->room.data;

	for (int32_t i = 0; i < n; i++)
	{
		const bool overflows = bf_numeric_overflows(x->data.ints[i]);

		if (BF_UNLIKELY(overflows) && bfi_gives_up(node, i))
			return false;
		out[i] = overflows ? 0 : x->data.ints[i];
	}
	bf_kernels()->bounds(out, n, &node->lane.low, &node->lane.high);
	return true;
}
