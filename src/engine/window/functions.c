/*
 * engine/window/functions.c: ranks, values of other rows, and lists of a partition; see internal.h.
 */
#include <math.h>

#include "engine/window/internal.h"

#include "base/minmax.h"

/* The server's own limit of a value. */
#define RESULT_BYTES_MAX (((size_t) 1 << 30) - 8)

BfStatus
bfi_function_init(BfiFrames *frames, const BfCall *call, BfiFunction *f, BfError *err)
{
	BfSheet *sheet = frames->sheet;
	BfArena *a = sheet->arena;

	*f = (BfiFunction){.call = call, .frames = frames};
	f->n_results = bf_call_results(call, sheet->shape, f->kinds);
	BF_NEW(a, f->rooms, f->n_results, err);
	BF_NEW(a, f->cursors, call->n_lanes, err);
	for (int32_t i = 0; i < f->n_results; i++)
		BF_TRY(bf_lane_room(a, f->kinds[i], &f->rooms[i], err));
	for (int32_t i = 0; i < call->n_lanes; i++)
		BF_TRY(bf_sheet_cursor_init(sheet, call->lanes[i], &f->cursors[i], err));
	BF_TRY(bf_arena_child(a, "results of a window", SIZE_MAX, &f->bytes, err));
	BF_TRY(bf_buffer_new(a, RESULT_BYTES_MAX, &f->scratch, err));
	return call->kind <= BF_CALL_VARIANCE ? bfi_sliding_new(f, err) : BF_OK;
}

void
bfi_function_rewind(BfiFunction *f)
{
	for (int32_t i = 0; i < f->call->n_lanes; i++)
		bf_sheet_cursor_reset(&f->cursors[i]);
	if (f->sliding != NULL)
		bfi_sliding_rewind(f->sliding);
}

/* Ranks --------------------------------------------------------------------------------------- */

/* The first buckets have one row more than the others. Divisions are slow, so they are made once
 * for each bucket. */
static void
compute_buckets(BfiFunction *f)
{
	const BfiFrames *w = f->frames;
	int64_t *buckets = f->rooms->data;

	for (int32_t i = 0; i < w->n;)
	{
		const int64_t first = w->partitions.first[i];
		const int64_t row = w->first + i - first;
		const int64_t size = (w->partitions.end[i] - first) / f->call->number;
		const int64_t n_larger = (w->partitions.end[i] - first) % f->call->number;
		const int64_t bucket =
			1 + (row < n_larger * (size + 1) ? row / (size + 1) : (row - n_larger) / size);
		const int64_t end = first + bucket * size + BF_MIN(bucket, n_larger);

		for (; i < w->n && w->first + i < end; i++)
			buckets[i] = bucket;
	}
}

static void
compute_ranks(BfiFunction *f)
{
	const BfiFrames *w = f->frames;
	int64_t *ints = f->rooms->data;
	double *floats = f->rooms->data;

	for (int32_t i = 0; i < w->n; i++)
	{
		const int64_t row = w->first + i;
		const int64_t first = w->partitions.first[i];
		const int64_t n = w->partitions.end[i] - first;

		switch (f->call->kind)
		{
			case BF_CALL_ROW_NUMBER: ints[i] = row - first + 1; break;
			case BF_CALL_RANK: ints[i] = w->peers.first[i] - first + 1; break;
			case BF_CALL_DENSE_RANK:
				ints[i] = f->rank = (row == first ? 0 : f->rank) + (row == w->peers.first[i]);
				break;
			case BF_CALL_PERCENT_RANK:
				floats[i] = n > 1 ? (double) (w->peers.first[i] - first) / (double) (n - 1) : 0;
				break;
			case BF_CALL_CUME_DIST:
				floats[i] = (double) (w->peers.end[i] - first) / (double) n;
				break;
			default: ints[i] = 1; bf_validity_set(f->rooms->valid, i, row == w->peers.first[i]);
		}
	}
}

/* Values of other rows ------------------------------------------------------------------------ */

static int64_t
fraction_of(BfiFunction *f, int64_t first, int64_t end)
{
	int64_t n = 0;

	while (first + n < end && !bf_sheet_cell(f->cursors, first + n).is_null)
		n++;
	return n == 0
			   ? -1
			   : first + (int64_t) ceil(f->call->fraction * (double) n) - (f->call->fraction > 0);
}

static void
find_rows(BfiFunction *f, int64_t *rows)
{
	const BfiFrames *w = f->frames;
	const BfCallKind kind = f->call->kind;
	const BfiSpans *within =
		kind == BF_CALL_NTH || kind == BF_CALL_LAST ? &w->frames : &w->partitions;

	for (int32_t i = 0; i < w->n; i++)
	{
		const int64_t row = kind == BF_CALL_LEAD_LAG ? w->first + i + f->call->number
							: kind == BF_CALL_NTH	 ? within->first[i] + f->call->number
							: kind == BF_CALL_LAST	 ? within->end[i] - 1
							: w->first + i + 1 == within->end[i]
								? fraction_of(f, within->first[i], within->end[i])
								: -1;

		rows[i] = row >= within->first[i] && row < within->end[i] ? row : -1;
	}
}

static BfStatus
fetch_rows(BfiFunction *f, int32_t lane, const int64_t *rows, BfError *err)
{
	BfSheetCursor *cursor = &f->cursors[lane];
	BfLaneRoom *room = &f->rooms[lane];
	const bool texts = f->kinds[lane] == BF_LANE_BYTES;
	BfCell cell = {.is_null = true};

	if (!f->frames->sheet->has_values[cursor->lane])
	{
		memset(room->valid, 0, sizeof room->valid);
		return BF_OK;
	}
	for (int32_t i = 0; i < f->frames->n; i++)
	{
		if (i == 0 || rows[i] != rows[i - 1])
		{
			cell = rows[i] < 0 ? (BfCell){.is_null = true} : bf_sheet_cell(cursor, rows[i]);
			if (texts && !cell.is_null)
				BF_TRY_PTR(f->bytes, cell.v.view.ptr,
						   bf_arena_memdup(f->bytes, cell.v.view.ptr, cell.v.view.len), err);
		}
		room->valid[i / 64] ^= (uint64_t) cell.is_null << i % 64;
		if (texts)
			((BfView *) room->data)[i] = cell.is_null ? (BfView){NULL, 0} : cell.v.view;
		else
			memcpy((int64_t *) room->data + i, &cell.v.i, sizeof cell.v.i);
	}
	return BF_OK;
}

/* Lists --------------------------------------------------------------------------------------- */

/* These set *any unless the result is NULL. */
static BfStatus
concatenate(BfiFunction *f, int64_t first, int64_t end, bool *any, BfError *err)
{
	for (int64_t row = first; row < end; row++)
	{
		const BfCell value = bf_sheet_cell(&f->cursors[0], row);
		const BfCell delimiter = bf_sheet_cell(&f->cursors[1], row);

		if (!value.is_null && *any && !delimiter.is_null)
			BF_TRY(bf_buffer_append(f->scratch, delimiter.v.view.ptr, delimiter.v.view.len, err));
		if (!value.is_null)
			BF_TRY(bf_buffer_append(f->scratch, value.v.view.ptr, value.v.view.len, err));
		*any |= !value.is_null;
	}
	return BF_OK;
}

static BfStatus
make_json_array(BfiFunction *f, int64_t first, int64_t end, bool *any, BfError *err)
{
	for (int64_t row = first; row < end; row++)
	{
		const BfCell value = bf_sheet_cell(&f->cursors[0], row);
		const BfView text = value.is_null ? (BfView){(const uint8_t *) "null", 4} : value.v.view;

		if (bf_sheet_cell(&f->cursors[1], row).is_null)
			continue;
		BF_TRY(bf_buffer_append(f->scratch, *any ? ", " : "[", *any ? 2 : 1, err));
		BF_TRY(bf_buffer_append(f->scratch, text.ptr, text.len, err));
		*any = true;
	}
	return bf_buffer_u8(f->scratch, ']', err);
}

static BfStatus
make_array(BfiFunction *f, int64_t first, int64_t end, bool *any, BfError *err)
{
	bool has_nulls = false;
	BfArrayWriter writer;
	int64_t n = 0;

	for (int64_t row = first; row < end; row++)
		if (!bf_sheet_cell(&f->cursors[1], row).is_null)
		{
			has_nulls |= bf_sheet_cell(&f->cursors[0], row).is_null;
			n++;
		}
	*any = n > 0;
	BF_TRY(bf_array_begin(&writer, &f->call->array, n, has_nulls, f->scratch, err));
	for (int64_t row = first; row < end; row++)
		if (!bf_sheet_cell(&f->cursors[1], row).is_null)
			BF_TRY(bf_array_add(&writer, bf_sheet_cell(&f->cursors[0], row), err));
	return BF_OK;
}

static BfStatus
compute_lists(BfiFunction *f, BfError *err)
{
	const BfiFrames *w = f->frames;

	for (int32_t i = 0; i < w->n; i++)
	{
		BfView list = {NULL, 0};
		bool any = false;

		f->scratch->len = 0;
		if (w->first + i + 1 == w->partitions.end[i])
			BF_TRY((f->call->kind == BF_CALL_CONCAT	 ? concatenate
					: f->call->kind == BF_CALL_ARRAY ? make_array
													 : make_json_array)(
				f, w->partitions.first[i], w->partitions.end[i], &any, err));
		list.len = (uint32_t) f->scratch->len;
		if (any)
			BF_TRY_PTR(f->bytes, list.ptr, bf_arena_memdup(f->bytes, f->scratch->data, list.len),
					   err);
		bf_lane_put(f->rooms, BF_LANE_BYTES, i, (BfCell){!any, .v.view = list});
	}
	return BF_OK;
}

BfStatus
bfi_function_compute(BfiFunction *f, BfLane *out, BfError *err)
{
	const BfCallKind kind = f->call->kind;
	const bool fetches = kind == BF_CALL_MIN || kind == BF_CALL_MAX ||
						 (kind >= BF_CALL_LEAD_LAG && kind <= BF_CALL_SORTED_PERCENTILE);
	int64_t rows[BF_BATCH_ROWS];

	bf_arena_reset(f->bytes);
	for (int32_t i = 0; i < f->n_results; i++)
		memset(f->rooms[i].valid, 0xff, sizeof f->rooms[i].valid);
	if (f->sliding != NULL)
		BF_TRY(bfi_sliding_compute(f, rows, err));
	else if (fetches)
		find_rows(f, rows);
	else if (kind >= BF_CALL_CONCAT)
		BF_TRY(compute_lists(f, err));
	else if (kind == BF_CALL_NTILE)
		compute_buckets(f);
	else
		compute_ranks(f);
	for (int32_t i = 0; i < f->n_results; i++)
	{
		if (fetches)
			BF_TRY(fetch_rows(f, i, rows, err));
		out[i] = bf_bits_next(f->rooms[i].valid, f->frames->n, 0) < 0
					 ? bf_lane_nulls(f->kinds[i])
					 : bf_lane_close(&f->rooms[i], f->kinds[i], f->frames->n);
	}
	return bf_sheet_check(f->frames->sheet, err);
}
