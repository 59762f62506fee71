/*
 * engine/window/frames.c: the partition, the peers and the frame of each row; see internal.h.
 */
#include "engine/window/internal.h"

/* Beyond all values and all offsets from them. */
#define FAR ((bf_i128) 1 << 100)

static bool
has_range(const BfWindowing *how)
{
	return how->start.unit == BF_FRAME_RANGE || how->end.unit == BF_FRAME_RANGE;
}

BfStatus
bfi_frames_new(BfSheet *sheet, BfiFrames **out, BfError *err)
{
	const BfWindowing *how = sheet->how;
	BfiFrames *f;

	BF_NEW_RAW(sheet->arena, f, 1, err);
	f->sheet = sheet;
	f->has_frames = false;
	for (const BfCall *call = how->calls; call < how->calls + how->n_calls; call++)
		f->has_frames |= call->kind <= BF_CALL_VARIANCE || call->kind == BF_CALL_NTH ||
						 call->kind == BF_CALL_LAST;
	for (int i = 0; i < 2; i++)
		BF_TRY(bf_sheet_cursor_init(sheet, BF_SHEET_EDGES, &f->edges[i], err));
	for (int i = 0; has_range(how) && i < 3; i++)
		BF_TRY(bf_sheet_cursor_init(sheet, how->order.keys[how->n_partition_keys].lane,
									&f->values[i], err));
	*out = f;
	return BF_OK;
}

void
bfi_frames_rewind(BfiFrames *f)
{
	f->first = f->reached[0] = f->reached[1] = 0;
	f->n = 0;
	for (int i = 0; i < 2; i++)
		bf_sheet_cursor_reset(&f->edges[i]);
	for (int i = 0; i < 3; i++)
		bf_sheet_cursor_reset(&f->values[i]);
}

/* The first row from this one on that has such an edge, or the sheet's end. */
static int64_t
next_edge(BfiFrames *f, int64_t row, BfSheetEdge edge)
{
	BfSheetCursor *c = &f->edges[1];
	const int64_t end = f->sheet->rows->n_rows;

	while (row < end)
	{
		const int32_t at = bf_sheet_seek(c, row);

		if (c->page->lane.high >= edge && c->page->lane.data.ints[at] >= edge)
			return row;
		row = c->page->lane.high >= edge ? row + 1 : c->page->end;
	}
	return end;
}

/* The spans have those of the chunk before, which had `n_before` rows. */
static void
find_spans(BfiFrames *f, const uint8_t *edges, BfSheetEdge edge, int32_t n_before, BfiSpans *spans)
{
	const int64_t behind = f->first + f->n;
	int64_t first = n_before > 0 ? spans->first[n_before - 1] : 0;
	int64_t end = n_before > 0 ? spans->end[n_before - 1] : 0;

	if (end < behind)
		end = next_edge(f, behind, edge);
	for (int32_t i = 0; i < f->n; i++)
		spans->first[i] = first = edges[i] >= edge ? f->first + i : first;
	for (int32_t i = f->n - 1; i >= 0; i--)
	{
		spans->end[i] = end;
		end = edges[i] >= edge ? f->first + i : end;
	}
}

/* A number that ascends with the rows. */
static inline bf_i128
position_of(const BfSortKey *key, BfCell cell)
{
	return cell.is_null		 ? (key->nulls_first ? -FAR : FAR)
		   : key->descending ? -(bf_i128) cell.v.i
							 : cell.v.i;
}

/* A row whose value is NULL or infinite has its peers as its range. */
static void
find_range(BfiFrames *f, int64_t offset, bool is_end, int64_t *out)
{
	const BfSortKey *key = &f->sheet->how->order.keys[f->sheet->how->n_partition_keys];
	const int64_t infinity = f->sheet->how->infinity;
	int64_t row = f->reached[is_end];

	for (int32_t i = 0; i < f->n; i++)
	{
		const BfCell own = bf_sheet_cell(&f->values[2], f->first + i);
		const bool moves =
			!own.is_null && (infinity == 0 || (own.v.i != infinity && own.v.i != ~infinity));
		const bf_i128 wanted = position_of(key, own) + (moves ? offset : 0) + is_end;

		row = row > f->partitions.first[i] ? row : f->partitions.first[i];
		while (row < f->partitions.end[i] &&
			   position_of(key, bf_sheet_cell(&f->values[is_end], row)) < wanted)
			row++;
		out[i] = row;
	}
	f->reached[is_end] = row;
}

static void
find_bound(BfiFrames *f, BfFrameBound bound, bool is_end, int64_t *out)
{
	const BfiSpans *whole = bound.unit == BF_FRAME_PEERS ? &f->peers : &f->partitions;
	const int64_t n_rows = f->sheet->rows->n_rows;
	const int64_t offset = bound.offset < -n_rows  ? -n_rows
						   : bound.offset > n_rows ? n_rows
												   : bound.offset;

	if (bound.unit == BF_FRAME_RANGE)
		find_range(f, bound.offset, is_end, out);
	else if (bound.unit != BF_FRAME_ROWS)
		memcpy(out, is_end ? whole->end : whole->first, (size_t) f->n * sizeof *out);
	else
		for (int32_t i = 0; i < f->n; i++)
		{
			const int64_t row = f->first + i + offset + is_end;

			out[i] = row < whole->first[i] ? whole->first[i]
					 : row > whole->end[i] ? whole->end[i]
										   : row;
		}
}

void
bfi_frames_advance(BfiFrames *f, int32_t n)
{
	const int32_t n_before = f->n;
	uint8_t edges[BF_BATCH_ROWS] = {0};

	f->first += n_before;
	f->n = n;
	for (int32_t i = 0; i < n; i++)
	{
		const int32_t at = bf_sheet_seek(f->edges, f->first + i);

		edges[i] = (uint8_t) f->edges->page->lane.data.ints[at];
	}
	find_spans(f, edges, BF_EDGE_PARTITION, n_before, &f->partitions);
	find_spans(f, edges, BF_EDGE_PEERS, n_before, &f->peers);
	if (!f->has_frames)
		return;
	find_bound(f, f->sheet->how->start, false, f->frames.first);
	find_bound(f, f->sheet->how->end, true, f->frames.end);
	for (int32_t i = 0; i < n; i++)
		f->frames.end[i] =
			f->frames.end[i] > f->frames.first[i] ? f->frames.end[i] : f->frames.first[i];
}
