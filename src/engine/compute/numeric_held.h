/*
 * engine/compute/numeric_held.h: numerics that a lane also holds as integers.
 *
 * Whoever makes a numeric from an integer keeps that integer behind the views. The next operation
 * then need not decode it. A lane whose views were copied or moved has no such integers.
 */
#ifndef BF_ENGINE_COMPUTE_NUMERIC_HELD_H
#define BF_ENGINE_COMPUTE_NUMERIC_HELD_H

#include "engine/compute/lane.h"
#include "engine/compute/numeric_small.h"

/* An unscaled value of 96 bits. */
typedef struct BfiHeld
{
	int64_t low;
	int32_t high;	/* the value is low + high * 2^64 */
	uint32_t scale; /* 1 more than the scale; 0: the value is not held */
} BfiHeld;

/* The views of a lane whose member `held` points here. */
typedef struct BfiHeldNumerics
{
	BfView views[BF_BATCH_ROWS];
	BfiHeld values[BF_BATCH_ROWS];
} BfiHeldNumerics;

static inline void
bfi_held_clear(BfiHeldNumerics *h, int32_t n)
{
	memset(h->views, 0, (size_t) n * sizeof *h->views);
	memset(h->values, 0, (size_t) n * sizeof *h->values);
}

static inline BfiHeld
bfi_hold_small(BfiSmall d)
{
	return (BfiHeld){d.value, 0, (uint32_t) d.scale + 1};
}

static inline BfiHeld
bfi_hold(BfDecimal d)
{
	const bf_i128 high = (d.value - (int64_t) d.value) >> 64;

	return (BfiHeld){(int64_t) d.value, (int32_t) high,
					 high == (int32_t) high ? (uint32_t) d.scale + 1 : 0};
}

static inline BfDecimal
bfi_held_decimal(BfiHeld h)
{
	return (BfDecimal){h.low + h.high * ((bf_i128) 1 << 64), (int32_t) h.scale - 1};
}

static inline BfiHeld
bfi_held_at(const BfLane *l, int64_t row)
{
	const BfiHeldNumerics *h = l->held;

	return l->held != l->data.raw ? (BfiHeld){0}
								  : h->values[l->codes == NULL ? (uint32_t) row : l->codes[row]];
}

/* Like bf_numeric_decode, for a row of a lane. */
static inline bool
bfi_decimal_at(const BfLane *l, int64_t row, BfDecimal *out)
{
	const BfiHeld h = bfi_held_at(l, row);

	if (h.scale == 0)
		return bf_numeric_decode(bf_lane_view(l, row), out);
	*out = bfi_held_decimal(h);
	return true;
}

/* Like bfi_small_decode, for a row of a lane. A held value may have all of its 63 bits. */
static inline bool
bfi_small_at(const BfLane *l, int64_t row, BfiSmall *out)
{
	const BfiHeld h = bfi_held_at(l, row);

	if (h.scale == 0)
		return bfi_small_decode(bf_lane_view(l, row), out);
	*out = (BfiSmall){h.low, (int32_t) h.scale - 1};
	return h.high == 0 && out->scale <= BFI_SMALL_DIGITS;
}

#endif
