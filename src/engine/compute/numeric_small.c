/*
 * engine/compute/numeric_small.c: the functions of BF_OP_NUMERIC in 64 bits; see numeric_small.h.
 */
#include "engine/compute/numeric_small.h"

#include "engine/compute/internal.h"
#include "engine/compute/numeric_held.h"
#include "vec/type.h"

typedef struct Operand
{
	BfLane lane;
	BfiSmall fixed; /* the value of a constant, or the scale of an INT lane */
	bool is_constant;
} Operand;

static Operand
operand_of(const BfLane *l, int64_t scale)
{
	Operand o = {*l, {0, (int32_t) scale}, false};

	o.is_constant = l->kind == BF_LANE_BYTES && l->codes != NULL && l->n_entries == 1 &&
					bfi_small_decode(l->data.views[0], &o.fixed);
	return o;
}

static inline bool
value_at(const Operand *o, int64_t row, BfiSmall *out)
{
	*out = o->fixed;
	if (o->lane.kind == BF_LANE_BYTES)
		return o->is_constant || bfi_small_at(&o->lane, row, out);
	out->value = o->lane.data.ints[row];
	return out->scale <= BFI_SMALL_DIGITS;
}

static inline bf_i128
at_scale(BfiSmall d, int32_t greater_scale)
{
	return (bf_i128) d.value * bf_powers_of_ten[greater_scale - d.scale];
}

static inline __attribute__((always_inline)) bool
compute_row(BfNumericFunction f, BfiSmall a, BfiSmall b, void *results, int64_t row, uint8_t **room)
{
	const int32_t scale = f == BF_NUMERIC_MULTIPLY ? a.scale + b.scale : BF_MAX(a.scale, b.scale);
	const bf_i128 result = f == BF_NUMERIC_MULTIPLY ? (bf_i128) a.value * b.value
						   : f == BF_NUMERIC_ADD	? at_scale(a, scale) + at_scale(b, scale)
													: at_scale(a, scale) - at_scale(b, scale);
	BfiHeldNumerics *made = results;

	if (f == BF_NUMERIC_COMPARE)
	{
		((int64_t *) results)[row] = (result > 0) - (result < 0);
		return true;
	}
	if (result != (int64_t) result)
		return false;
	made->values[row] = bfi_hold_small((BfiSmall){(int64_t) result, scale});
	made->views[row] = bfi_small_encode((BfiSmall){(int64_t) result, scale}, *room);
	*room += made->views[row].len;
	return true;
}

/* Sets the weight and the first stored digit. Returns false where finding them takes a division. */
static inline bool
first_digit_at(const Operand *o, int64_t row, BfiSmall d, int32_t *weight, uint32_t *first)
{
	const BfView numeric =
		o->lane.kind == BF_LANE_BYTES ? bf_lane_view(&o->lane, row) : (BfView){0};

	if (numeric.len <= 2)
	{
		*weight = 0;
		*first = (uint32_t) (d.value < 0 ? -(uint64_t) d.value : (uint64_t) d.value);
		return d.scale == 0 && d.value > -BFI_NUMERIC_BASE && d.value < BFI_NUMERIC_BASE;
	}
	*weight = (*numeric.ptr & 0x3F) - (*numeric.ptr & 0x40);
	*first = bf_load16le(numeric.ptr + 2);
	return true;
}

static inline bool
divide_row(const Operand *operands, BfiSmall a, BfiSmall b, BfiHeldNumerics *made, int64_t row,
		   uint8_t **room)
{
	const uint64_t size = a.value < 0 ? -(uint64_t) a.value : (uint64_t) a.value;
	const uint64_t divisor = b.value < 0 ? -(uint64_t) b.value : (uint64_t) b.value;
	int32_t weights[2];
	uint32_t firsts[2];
	int32_t scale;
	int32_t shift;
	bf_i128 quotient;

	if (divisor == 0 || !first_digit_at(&operands[0], row, a, &weights[0], &firsts[0]) ||
		!first_digit_at(&operands[1], row, b, &weights[1], &firsts[1]))
		return false;
	scale = bfi_quotient_scale(weights, firsts, BF_MAX(a.scale, b.scale));
	shift = scale + b.scale - a.scale;
	if (scale > BF_DECIMAL_SCALE_MAX || shift >= BF_DECIMAL_SCALE_MAX ||
		size >= (bf_u128) bf_power_of_ten(BF_DECIMAL_SCALE_MAX - 1 - shift))
		return false;
	quotient = (bf_i128) ((size * (bf_u128) bf_power_of_ten(shift) + divisor / 2) / divisor);
	quotient = (a.value < 0) != (b.value < 0) ? -quotient : quotient;
	made->values[row] = bfi_hold((BfDecimal){quotient, scale});
	made->views[row] = bf_numeric_encode_parts(quotient, scale, *room);
	*room += made->views[row].len;
	return true;
}

static inline __attribute__((always_inline)) void
compute_rows(BfNumericFunction f, BfiNode *node, const BfLane *x, const BfLane *y, int32_t n,
			 uint64_t *rows, uint8_t **room)
{
	const Operand operands[] = {operand_of(x, node->expr.high),
								operand_of(y, node->expr.value.v.i)};
	void *results = node->room.data;
	uint8_t *to = *room;

	for (int32_t w = 0; w < bf_lane_words(n); w++)
	{
		uint64_t failed = 0;

		for (uint64_t left = rows[w]; left != 0; left &= left - 1)
		{
			const int64_t row = w * INT64_C(64) + __builtin_ctzll(left);
			BfiSmall a;
			BfiSmall b;

			if (BF_UNLIKELY(!value_at(&operands[0], row, &a) || !value_at(&operands[1], row, &b) ||
							!(f == BF_NUMERIC_DIVIDE ? divide_row(operands, a, b, results, row, &to)
													 : compute_row(f, a, b, results, row, &to))))
				failed |= left & -left;
		}
		rows[w] = failed;
	}
	*room = to;
}

void
bfi_compute_small(BfiNode *node, const BfLane *x, const BfLane *y, int32_t n, uint64_t *rows,
				  uint8_t **room)
{
	switch (node->expr.low)
	{
		case BF_NUMERIC_ADD: compute_rows(BF_NUMERIC_ADD, node, x, y, n, rows, room); break;
		case BF_NUMERIC_SUBTRACT:
			compute_rows(BF_NUMERIC_SUBTRACT, node, x, y, n, rows, room);
			break;
		case BF_NUMERIC_MULTIPLY:
			compute_rows(BF_NUMERIC_MULTIPLY, node, x, y, n, rows, room);
			break;
		case BF_NUMERIC_DIVIDE: compute_rows(BF_NUMERIC_DIVIDE, node, x, y, n, rows, room); break;
		case BF_NUMERIC_COMPARE: compute_rows(BF_NUMERIC_COMPARE, node, x, y, n, rows, room); break;
		default: break;
	}
}
