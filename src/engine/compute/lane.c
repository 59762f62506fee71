/*
 * engine/compute/lane.c: see lane.h.
 */
#include "engine/compute/lane.h"

#include "kernels/kernels.h"
#include <stdatomic.h>

static const int64_t ones[BF_BATCH_ROWS] = {
#define ONES_8 1, 1, 1, 1, 1, 1, 1, 1
#define ONES_64 ONES_8, ONES_8, ONES_8, ONES_8, ONES_8, ONES_8, ONES_8, ONES_8
#define ONES_512 ONES_64, ONES_64, ONES_64, ONES_64, ONES_64, ONES_64, ONES_64, ONES_64
	ONES_512, ONES_512, ONES_512, ONES_512, ONES_512, ONES_512, ONES_512, ONES_512};

_Static_assert(BF_BATCH_ROWS == 8 * 512, "each row has a one");

BfStatus
bf_lane_room(BfArena *a, BfLaneKind kind, BfLaneRoom *out, BfError *err)
{
	size_t bits = kind == BF_LANE_TRUTH ? 1 : kind == BF_LANE_BYTES ? 8 * sizeof(BfView) : 64;

	memset(out->valid, 0, sizeof out->valid);
	BF_TRY_PTR(a, out->data, bf_arena_alloc(a, BF_BATCH_ROWS * bits / 8), err);
	return BF_OK;
}

const BfLane *
bf_lane_zeros(void)
{
	static const int64_t zeros[BF_BATCH_ROWS * sizeof(BfView) / sizeof(int64_t)];
	static const BfLane lane = {BF_LANE_INT, .data.ints = zeros};

	return &lane;
}

const uint64_t bf_lane_no_rows[BF_VALIDITY_WORDS] = {0};

BfLane
bf_lane_nulls(BfLaneKind kind)
{
	return (BfLane){kind, bf_lane_no_rows, .data.raw = bf_lane_zeros()->data.raw};
}

uint64_t
bf_lane_new_epoch(void)
{
	static _Atomic uint64_t last;

	return atomic_fetch_add(&last, 1) + 1;
}

BfStatus
bf_lane_need_room(BfArena *a, BfLaneKind kind, BfLaneRoom *room, BfError *err)
{
	return room->data != NULL ? BF_OK : bf_lane_room(a, kind, room, err);
}

const BfLane *
bf_lane_ones(void)
{
	static const BfLane lane = {BF_LANE_INT, .data.ints = ones, .low = 1, .high = 1};

	return &lane;
}

BfCell
bf_lane_cell(const BfLane *l, int32_t row)
{
	const bool is_null = !bf_valid(l->valid, row);

	BF_ASSERT(l->kind != BF_LANE_TRUTH);
	if (l->kind == BF_LANE_BYTES)
		return (BfCell){is_null, .v.view = bf_lane_view(l, row)};
	if (l->kind == BF_LANE_FLOAT)
		return (BfCell){is_null, .v.f = l->data.floats[row]};
	return (BfCell){is_null, .v.i = l->data.ints[row]};
}

void
bf_lane_put(BfLaneRoom *room, BfLaneKind kind, int32_t row, BfCell cell)
{
	BF_ASSERT(kind != BF_LANE_TRUTH && row < BF_BATCH_ROWS);
	bf_validity_set(room->valid, row, !cell.is_null);
	if (kind == BF_LANE_BYTES)
		((BfView *) room->data)[row] = cell.is_null ? (BfView){NULL, 0} : cell.v.view;
	else if (kind == BF_LANE_FLOAT)
		((double *) room->data)[row] = cell.is_null ? 0 : cell.v.f;
	else
		((int64_t *) room->data)[row] = cell.is_null ? 0 : cell.v.i;
}

BfLane
bf_lane_close(const BfLaneRoom *room, BfLaneKind kind, int32_t n)
{
	BfLane l = {.kind = kind, .data.raw = room->data};

	BF_ASSERT(n > 0);
	if (bf_validity_count(room->valid, n) < n)
		l.valid = room->valid;
	if (kind == BF_LANE_INT)
		bf_kernels()->bounds(l.data.ints, n, &l.low, &l.high);
	return l;
}

/* ---- of vectors ---- */

#define GATHER(type, from)                      \
	do                                          \
	{                                           \
		type *to = room->data;                  \
                                                \
		if (rows == NULL)                       \
			for (int32_t i = 0; i < n; i++)     \
				to[i] = (type) (from)[i];       \
		else                                    \
			for (int32_t i = 0; i < n; i++)     \
				to[i] = (type) (from)[rows[i]]; \
	} while (0)

static bool
fits_64_bits(const bf_i128 *x, const uint16_t *rows, int32_t n)
{
	bool fits = true;

	for (int32_t i = 0; i < n; i++)
	{
		bf_i128 value = x[rows == NULL ? i : rows[i]];

		fits &= value == (int64_t) value;
	}
	return fits;
}

static void
add_to_all(const int64_t *x, int32_t n, int64_t plus, int64_t *out)
{
	typedef int64_t Pair __attribute__((vector_size(16), aligned(1), may_alias));

#pragma GCC unroll 4
	for (size_t i = 0; i < (size_t) n / 2; i++)
		((Pair *) out)[i] = ((const Pair *) x)[i] + plus;
	if (n % 2 != 0)
		out[n - 1] = x[n - 1] + plus;
}

static bool
take_ints(const BfVector *v, const uint16_t *rows, int32_t n, int64_t plus, BfLaneRoom *room,
		  BfLane *out)
{
	if (v->storage == BF_STORE_U8)
		GATHER(int64_t, v->data.u8);
	else if (v->storage == BF_STORE_I32 && rows == NULL)
	{
		bf_kernels()->widen(v->data.i32, n, plus, room->data);
		plus = 0;
	}
	else if (v->storage == BF_STORE_I32)
		GATHER(int64_t, v->data.i32);
	else if (v->storage == BF_STORE_I64 && rows == NULL)
		out->data.ints = v->data.i64;
	else if (v->storage == BF_STORE_I64)
		GATHER(int64_t, v->data.i64);
	else if (fits_64_bits(v->data.i128, rows, n))
		GATHER(int64_t, v->data.i128);
	else
		return false;
	out->low = v->low;
	out->high = v->high;
	if (v->bounded != out->data.raw)
		bf_kernels()->bounds(out->data.ints, n, &out->low, &out->high);
	BF_ASSERT(out->data.ints[n - 1] >= out->low && out->data.ints[n - 1] <= out->high);
	if (plus == 0)
		return true;
	if (__builtin_add_overflow(out->low, plus, &out->low) ||
		__builtin_add_overflow(out->high, plus, &out->high))
		return false;
	add_to_all(out->data.ints, n, plus, room->data);
	out->data.raw = room->data;
	return true;
}

static void
take_bytes(const BfVector *v, const uint16_t *rows, int32_t n, BfLaneRoom *room, BfLane *out)
{
	if (v->form == BF_VEC_DICT)
	{
		if (rows != NULL)
			GATHER(uint32_t, v->codes);
		out->codes = rows != NULL ? room->data : v->codes;
		out->data.views = v->dict->data.view;
		out->n_entries = v->dict->n;
		out->epoch = v->dict_epoch;
	}
	else if (rows == NULL)
		out->data.views = v->data.view;
	else
		for (int32_t i = 0; i < n; i++)
			((BfView *) room->data)[i] = v->data.view[rows[i]];
}

bool
bf_lane_of_vector(const BfVector *v, const uint16_t *rows, int32_t n, int64_t plus,
				  BfLaneRoom *room, BfLane *out)
{
	static const uint16_t always_the_first[BF_BATCH_ROWS];

	BF_ASSERT(v->storage != BF_STORE_NONE && v->storage != BF_STORE_NESTED);
	BF_ASSERT(v->form != BF_VEC_DICT || v->storage == BF_STORE_VIEW);
	BF_ASSERT(n > 0 && n <= BF_BATCH_ROWS);
	if (v->form == BF_VEC_CONST && !bf_valid(v->validity, 0))
	{
		BfLaneKind kind = v->storage == BF_STORE_VIEW								 ? BF_LANE_BYTES
						  : v->storage == BF_STORE_F32 || v->storage == BF_STORE_F64 ? BF_LANE_FLOAT
																					 : BF_LANE_INT;

		/* It may have no data at all. */
		for (int32_t i = 0; i < n; i++)
			bf_lane_put(room, kind, i, (BfCell){.is_null = true});
		*out = bf_lane_close(room, kind, n);
		return true;
	}
	if (v->form == BF_VEC_CONST)
		rows = always_the_first;
	*out = (BfLane){.kind = BF_LANE_INT, .valid = v->validity, .data.raw = room->data};
	if (v->validity != NULL && rows != NULL)
	{
		memset(room->valid, 0, sizeof room->valid);
		for (int32_t i = 0; i < n; i++)
			room->valid[i / 64] |= (uint64_t) bf_valid(v->validity, rows[i]) << (i % 64);
		out->valid = bf_validity_count(room->valid, n) < n ? room->valid : NULL;
	}
	switch (v->storage)
	{
		case BF_STORE_F32: GATHER(double, v->data.f32); break;
		case BF_STORE_F64:
			if (rows == NULL)
				out->data.floats = v->data.f64;
			else
				GATHER(double, v->data.f64);
			break;
		case BF_STORE_VIEW: take_bytes(v, rows, n, room, out); break;
		default: return take_ints(v, rows, n, plus, room, out);
	}
	out->kind = v->storage == BF_STORE_VIEW ? BF_LANE_BYTES : BF_LANE_FLOAT;
	return true;
}

/* ---- of other lanes ---- */

BfStatus
bf_lane_gather(BfArena *a, const BfLane *from, const uint16_t *rows, int32_t n, BfLaneRoom *room,
			   BfLane *out, BfError *err)
{
	const BfLane l = *from;
	uint64_t all = UINT64_MAX;

	*out = l;
	if (bf_lane_is_absent(&l))
		return BF_OK;
	BF_TRY(bf_lane_need_room(a, l.kind, room, err));
	if (l.codes != NULL)
		for (int32_t i = 0; i < n; i++)
			((uint32_t *) room->data)[i] = l.codes[rows[i]];
	else if (l.kind == BF_LANE_BYTES)
		for (int32_t i = 0; i < n; i++)
			((BfView *) room->data)[i] = l.data.views[rows[i]];
	else
		for (int32_t i = 0; i < n; i++)
			memcpy((int64_t *) room->data + i, l.data.ints + rows[i], sizeof(int64_t));
	if (l.codes != NULL)
		out->codes = room->data;
	else
		out->data.raw = room->data;
	for (int32_t first = 0; l.valid != NULL && first < n; first += 64)
	{
		uint64_t word = UINT64_MAX;

		for (int32_t i = (n - first < 64 ? n : first + 64) - 1; i >= first; i--)
			word = word << 1 | (l.valid[rows[i] / 64] >> rows[i] % 64 & 1);
		all &= room->valid[first / 64] = word;
	}
	out->valid = all == UINT64_MAX ? NULL : room->valid;
	return BF_OK;
}

void
bf_lane_copy(const BfLane *from, int32_t n, BfLaneRoom *room)
{
	for (int32_t w = 0; w < bf_lane_words(n); w++)
		room->valid[w] = bf_lane_valid(from, w);
	if (from->codes == NULL)
		memcpy(room->data, from->data.raw, (size_t) n * bf_lane_value_bytes(from->kind));
	for (int32_t i = 0; from->codes != NULL && i < n; i++)
		((BfView *) room->data)[i] = bf_lane_view(from, i);
}
