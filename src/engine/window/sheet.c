/*
 * engine/window/sheet.c: see sheet.h.
 */
#include "engine/window/sheet.h"

#include "base/sort.h"
#include "engine/spill/block.h"

BfStatus
bf_sheet_new(BfArena *a, const BfWindowing *how, BfShape shape, BfTapeShape tape_shape,
			 BfSheet **out, BfError *err)
{
	BfSheet *s;

	BF_NEW(a, s, 1, err);
	*s = (BfSheet){how, shape, tape_shape, .arena = a};
	*out = s;
	BF_NEW(a, s->has_values, shape.n_lanes, err);
	BF_NEW(a, s->stored, shape.n_lanes, err);
	BF_NEW(a, s->lanes, shape.n_lanes, err);
	for (int32_t i = 0; i < how->n_kept; i++)
		s->stored[i] = true;
	for (const BfCall *call = how->calls; call < how->calls + how->n_calls; call++)
		for (int32_t i = 0; i < call->n_lanes; i++)
			s->stored[call->lanes[i]] = true;
	if (how->start.unit == BF_FRAME_RANGE || how->end.unit == BF_FRAME_RANGE)
		s->stored[how->order.keys[how->n_partition_keys].lane] = true;
	BF_TRY(bf_columns_new(a, shape, &s->last, err));
	BF_TRY(bf_columns_writer_new(a, shape.n_lanes, &s->writer, err));
	BF_TRY(bf_fetcher_init(a, shape.n_lanes, &s->last_row, err));
	return bf_arena_child(a, "rows of a window", SIZE_MAX, &s->of_rows, err);
}

BfStatus
bf_sheet_clear(BfSheet *s, BfError *err)
{
	BfTapeShape of_edges = s->tape_shape;

	bf_arena_reset(s->of_rows);
	memset(s->has_values, 0, (size_t) s->shape.n_lanes * sizeof *s->has_values);
	s->n_partitions = 0;
	of_edges.n_lanes = 1;
	of_edges.own_bytes /= 4;
	BF_TRY(bf_tape_new(s->of_rows, of_edges, &s->edges, err));
	return bf_tape_new(s->of_rows, s->tape_shape, &s->rows, err);
}

/* Edges --------------------------------------------------------------------------------------- */

static inline bool
differs(const BfLane *a, int32_t a_row, const BfLane *b, int32_t b_row)
{
	const bool valid = bf_valid(a->valid, a_row);

	if (valid != bf_valid(b->valid, b_row) || !valid)
		return valid || bf_valid(b->valid, b_row);
	return a->kind == BF_LANE_BYTES ? !bf_view_equal(bf_lane_view(a, a_row), bf_lane_view(b, b_row))
									: bf_lane_rank(a->kind, a->data.ints + a_row) !=
										  bf_lane_rank(a->kind, b->data.ints + b_row);
}

/* Later keys go first, so that an edge of a partition overwrites one of peers. */
static void
find_edges(const BfSheet *s, const BfChunk *chunk, const uint16_t *list, int32_t n, int64_t *edges)
{
	memset(edges, 0, (size_t) n * sizeof *edges);
	for (int32_t k = s->how->order.n_keys - 1; k >= 0; k--)
	{
		const int32_t lane = s->how->order.keys[k].lane;
		const BfLane l = chunk->lanes[lane];
		const int64_t edge = k < s->how->n_partition_keys ? BF_EDGE_PARTITION : BF_EDGE_PEERS;

		if (s->rows->n_rows > 0 && differs(&s->last_row.lanes[lane], 0, &l, list[0]))
			edges[0] = edge;
		if (l.kind == BF_LANE_INT && l.valid == NULL)
			for (int32_t i = 1; i < n; i++)
				edges[i] = l.data.ints[list[i]] != l.data.ints[list[i - 1]] ? edge : edges[i];
		else if (!bf_lane_is_absent(&l))
			for (int32_t i = 1; i < n; i++)
				edges[i] = differs(&l, list[i - 1], &l, list[i]) ? edge : edges[i];
	}
	edges[0] = s->rows->n_rows == 0 ? BF_EDGE_PARTITION : edges[0];
}

static BfStatus
remember_keys(BfSheet *s, const BfChunk *chunk, int32_t row, BfError *err)
{
	BfChunk last = {.n = chunk->n, .n_selected = 1, .lanes = s->lanes};

	for (int32_t i = 0; i < s->shape.n_lanes; i++)
		s->lanes[i] = bf_lane_nulls(s->shape.kinds[i]);
	for (int32_t k = 0; k < s->how->order.n_keys; k++)
	{
		BfLane *l = &s->lanes[s->how->order.keys[k].lane];

		*l = chunk->lanes[s->how->order.keys[k].lane];
		/* One row is not worth a table of the dictionary's codes. */
		l->n_entries = 0;
	}
	bf_validity_set(last.rows, row, true);
	bf_columns_clear(s->last, false);
	BF_TRY(bf_columns_append(s->last, s->writer, &last, err));
	return bf_columns_fetch(s->last, NULL, 1, 1, &s->last_row, err);
}

BfStatus
bf_sheet_add(BfSheet *s, const BfChunk *chunk, BfError *err)
{
	uint16_t list[BF_BATCH_ROWS];
	int64_t edges[BF_BATCH_ROWS];
	const int32_t n = bf_bits_list(chunk->rows, chunk->n, list);
	BfLane lane = {BF_LANE_INT, .data.ints = edges};
	int32_t n_partitions = 0;
	BfChunk own;

	find_edges(s, chunk, list, n, edges);
	for (int32_t i = 0; i < n; i++)
	{
		lane.high = edges[i] > lane.high ? edges[i] : lane.high;
		n_partitions += edges[i] == BF_EDGE_PARTITION;
	}
	s->n_partitions += n_partitions;
	bf_chunk_set(&own, &lane, n);
	BF_TRY(bf_tape_write(s->edges, &own, err));
	BF_TRY(remember_keys(s, chunk, list[n - 1], err));
	for (int32_t i = 0; i < s->shape.n_lanes; i++)
	{
		s->lanes[i] = s->stored[i] ? chunk->lanes[i] : bf_lane_nulls(s->shape.kinds[i]);
		s->has_values[i] |= !bf_lane_is_absent(&s->lanes[i]);
	}
	own = *chunk;
	own.lanes = s->lanes;
	return bf_tape_write(s->rows, &own, err);
}

BfStatus
bf_sheet_finish(BfSheet *s, BfError *err)
{
	BF_TRY(bf_tape_flush(s->edges, err));
	return bf_tape_flush(s->rows, err);
}

/* Cursors ------------------------------------------------------------------------------------- */

BfStatus
bf_sheet_check(const BfSheet *s, BfError *err)
{
	if (s->status != BF_OK)
		*err = s->error;
	return s->status;
}

BfStatus
bf_sheet_cursor_init(BfSheet *s, int32_t lane, BfSheetCursor *c, BfError *err)
{
	*c = (BfSheetCursor){s, lane, .page = c->pages};
	BF_TRY(bf_buffer_new(s->arena, SIZE_MAX, &c->pages[0].buffer, err));
	return bf_buffer_new(s->arena, SIZE_MAX, &c->pages[1].buffer, err);
}

void
bf_sheet_cursor_reset(BfSheetCursor *c)
{
	c->pages[0].end = c->pages[1].end = 0;
}

static BfStatus
load_page(BfSheetCursor *c, int64_t row, BfError *err)
{
	BfSheet *s = c->sheet;
	const BfTape *tape = c->lane == BF_SHEET_EDGES ? s->edges : s->rows;
	BfSheetPage *page = c->page;
	const BfTapeBlock *block;
	const uint8_t *bytes;
	int64_t behind;

	BF_ASSERT(row >= 0 && row < tape->n_rows);
	BF_SEARCH(int64_t, behind, bf_tape_length(tape), i, bf_tape_block(tape, i)->first <= row);
	block = bf_tape_block(tape, behind - 1);
	page->first = block->first;
	page->end = block->first + block->n;
	BF_TRY(bf_check_cancel(bf_arena_host(s->arena), err));
	BF_TRY(bf_tape_load(tape->shape.spool, block, page->buffer, &bytes, err));
	return bf_block_lane(s->arena, bytes, c->lane == BF_SHEET_EDGES ? 0 : c->lane, block->n,
						 &page->room, &page->lane, err);
}

void
bf_sheet_load_page(BfSheetCursor *c, int64_t row)
{
	BfSheet *s = c->sheet;

	c->page = &c->pages[c->page == c->pages];
	if (row >= c->page->first && row < c->page->end)
		return;
	if (s->status == BF_OK)
		s->status = load_page(c, row, &s->error);
	if (s->status == BF_OK)
		return;
	c->page->first = row;
	c->page->end = row + BF_BATCH_ROWS;
	c->page->lane =
		bf_lane_nulls(c->lane == BF_SHEET_EDGES ? BF_LANE_INT : s->shape.kinds[c->lane]);
}
