/*
 * engine/compute/arithmetic.c: numbers out of numbers.
 *
 * The bounds of two integer lanes give bounds of the result. Where those are in range, no row can
 * overflow and a kernel does all of them; else the rows that matter are checked one by one.
 */
#include "engine/compute/internal.h"

#include <math.h>

#include "kernels/kernels.h"

static inline bf_i128
exact(BfOp op, int64_t a, int64_t b)
{
	BF_ASSERT(b != 0 || op < BF_OP_DIVIDE);
	switch (op)
	{
		case BF_OP_ADD: return (bf_i128) a + b;
		case BF_OP_SUBTRACT: return (bf_i128) a - b;
		case BF_OP_MULTIPLY: return (bf_i128) a * b;
		case BF_OP_DIVIDE: return b == -1 ? -(bf_i128) a : a / b;
		default: return b == -1 ? 0 : a % b;
	}
}

/* Sums and products are least and greatest at the corners. */
static bool
bound_result(BfiNode *node, const BfLane *x, const BfLane *y)
{
	BfLane *l = &node->lane;

	l->low = INT64_MAX;
	l->high = INT64_MIN;
	for (int corner = 0; corner < 4; corner++)
	{
		bf_i128 v =
			exact(node->expr.op, corner & 1 ? x->low : x->high, corner & 2 ? y->low : y->high);

		if (v < node->expr.low || v > node->expr.high)
			return false;
		l->low = v < l->low ? (int64_t) v : l->low;
		l->high = v > l->high ? (int64_t) v : l->high;
	}
	return true;
}

/* No row can fail, and the result is no larger than the dividend. */
static void
divide_by_constant(BfiNode *node, const BfLane *x, int64_t by, int32_t n)
{
	int64_t *out = node->room.data;

	bfi_divide_by_constant(BF_MATH_TRUNC, x->data.ints, by, n, out);
	node->lane.low = x->low / by;
	node->lane.high = x->high / by;
	if (node->expr.op == BF_OP_DIVIDE)
		return;
	for (int32_t i = 0; i < n; i++)
		out[i] = x->data.ints[i] - out[i] * by;
	bf_kernels()->bounds(out, n, &node->lane.low, &node->lane.high);
}

bool
bfi_compute_ints(BfiNode *node, const BfLane *x, const BfLane *y, int32_t n)
{
	const BfKernels *k = bf_kernels();
	BfOp op = node->expr.op;
	int64_t *out = node->room.data;

	BF_ASSERT(op >= BF_OP_ADD && op <= BF_OP_MODULO);
	BF_ASSERT(x->kind == BF_LANE_INT && y->kind == BF_LANE_INT);
	if (op >= BF_OP_DIVIDE && y->low == y->high && y->low > 0)
	{
		divide_by_constant(node, x, y->low, n);
		return true;
	}
	if (op < BF_OP_DIVIDE && bound_result(node, x, y))
	{
		(op == BF_OP_ADD		? k->add
		 : op == BF_OP_SUBTRACT ? k->subtract
								: k->multiply)(x->data.ints, y->data.ints, n, out);
		return true;
	}
	for (int32_t i = 0; i < n; i++)
	{
		bf_i128 v;

		out[i] = 0;
		if (!bfi_matters(node, i))
			continue;
		v = op >= BF_OP_DIVIDE && y->data.ints[i] == 0
				? (bf_i128) INT64_MAX + 1
				: exact(op, x->data.ints[i], y->data.ints[i]);
		if (v >= node->expr.low && v <= node->expr.high)
			out[i] = (int64_t) v;
		else if (bfi_gives_up(node, i))
			return false;
	}
	k->bounds(out, n, &node->lane.low, &node->lane.high);
	return true;
}

/* Overflow, underflow, or a division by zero. */
static inline bool
out_of_range(BfOp op, double a, double b, double result)
{
	if (op == BF_OP_DIVIDE && b == 0)
		return true;
	if (isinf(result))
		return !isinf(a) && !isinf(b);
	return op >= BF_OP_MULTIPLY && result == 0 && a != 0 && b != 0;
}

/* Doubles have more than twice the digits of singles, so rounding twice does no harm. */
static inline __attribute__((always_inline)) bool
compute_floats(BfiNode *node, BfOp op, const double *x, const double *y, int32_t n)
{
	bool single = node->expr.single;
	double *out = node->room.data;

	for (int32_t i = 0; i < n; i++)
	{
		double a = x[i];
		double b = y[i];
		double v = op == BF_OP_ADD		  ? a + b
				   : op == BF_OP_SUBTRACT ? a - b
				   : op == BF_OP_MULTIPLY ? a * b
										  : a / b;

		out[i] = v = single ? (float) v : v;
		if (BF_UNLIKELY(out_of_range(op, a, b, v)) && bfi_gives_up(node, i))
			return false;
	}
	return true;
}

bool
bfi_compute_floats(BfiNode *node, const BfLane *x, const BfLane *y, int32_t n)
{
	const double *a = x->data.floats;
	const double *b = y->data.floats;

	BF_ASSERT(node->expr.op >= BF_OP_ADD && node->expr.op <= BF_OP_DIVIDE);
	BF_ASSERT(x->kind == BF_LANE_FLOAT && y->kind == BF_LANE_FLOAT);
	switch (node->expr.op)
	{
		case BF_OP_ADD: return compute_floats(node, BF_OP_ADD, a, b, n);
		case BF_OP_SUBTRACT: return compute_floats(node, BF_OP_SUBTRACT, a, b, n);
		case BF_OP_MULTIPLY: return compute_floats(node, BF_OP_MULTIPLY, a, b, n);
		default: return compute_floats(node, BF_OP_DIVIDE, a, b, n);
	}
}

void
bfi_compute_floor(BfiNode *node, const BfLane *x, int32_t n)
{
	int64_t low = node->expr.low;
	int64_t high = node->expr.high;
	uint64_t step = (uint64_t) node->expr.value.v.i;
	int64_t *out = node->room.data;
	int64_t last = low; /* neighbours mostly have the same, which saves the division */

	BF_ASSERT(x->kind == BF_LANE_INT && step > 0 && low % (int64_t) step == 0);
	for (int32_t i = 0; i < n; i++)
	{
		int64_t v = out[i] = x->data.ints[i];

		if (v < low || v > high)
			continue;
		if (v < last || (uint64_t) v - (uint64_t) last >= step)
			last = v - (int64_t) (((uint64_t) v - (uint64_t) low) % step);
		out[i] = last;
	}
	bf_kernels()->bounds(out, n, &node->lane.low, &node->lane.high);
}

void
bfi_compute_convert(BfiNode *node, const BfLane *x, int32_t n)
{
	int64_t *ints = node->room.data;
	double *floats = node->room.data;

	BF_ASSERT(x->kind == (node->expr.kind == BF_LANE_INT ? BF_LANE_TRUTH : BF_LANE_INT));
	node->lane.high = 1;
	if (x->kind == BF_LANE_TRUTH)
		for (int32_t i = 0; i < n; i++)
			ints[i] = bf_valid(x->data.truth, i);
	else
		for (int32_t i = 0; i < n; i++)
			floats[i] = node->expr.single ? (float) x->data.ints[i] : (double) x->data.ints[i];
}

void
bfi_compute_length(BfiNode *node, const BfLane *x, int32_t n)
{
	int64_t *ints = node->room.data;
	int64_t any = 0;

	memset(ints, 0, (size_t) n * sizeof *ints);
	BF_EACH_ROW(node->rows, n, any |= ints[i] = bf_lane_view(x, i).len);
	node->lane.high = any;
}
