/*
 * engine/window/sheet.h: sorted rows that can be fetched by their numbers, from memory or from a
 * file.
 *
 * Beside the rows, a sheet notes where partitions and peers begin. A cursor reads one lane, and is
 * fast while it stays near its last two places. A cursor that fails reads NULLs from then on, and
 * the sheet has the failure.
 */
#ifndef BF_ENGINE_WINDOW_SHEET_H
#define BF_ENGINE_WINDOW_SHEET_H

#include "engine/spill/tape.h"
#include "engine/window/window.h"

/* The kinds of groups that can begin at a row. */
typedef enum BfSheetEdge
{
	BF_EDGE_NONE,
	BF_EDGE_PEERS,
	BF_EDGE_PARTITION
} BfSheetEdge;

/* A cursor with this lane reads where partitions and peers begin. */
#define BF_SHEET_EDGES (-1)

typedef struct BfSheet
{
	const BfWindowing *how;
	BfShape shape;
	BfTapeShape tape_shape;
	BfArena *arena;
	BfArena *of_rows;
	BfTape *rows; /* NULL: it is empty */
	BfTape *edges;
	int64_t n_partitions;
	bool *has_values; /* by lane: it is not absent in all rows */
	bool *stored;	  /* by lane */
	BfLane *lanes;
	BfColumns *last; /* the keys of the last row */
	BfColumnsWriter *writer;
	BfFetcher last_row;
	BfStatus status;
	BfError error;
} BfSheet;

typedef struct BfSheetPage
{
	int64_t first;
	int64_t end;
	BfLane lane;
	BfLaneRoom room;
	BfBuffer *buffer;
} BfSheetPage;

typedef struct BfSheetCursor
{
	BfSheet *sheet;
	int32_t lane;
	BfSheetPage *page; /* of the last row */
	BfSheetPage pages[2];
} BfSheetCursor;

extern BfStatus bf_sheet_new(BfArena *a, const BfWindowing *how, BfShape shape,
							 BfTapeShape tape_shape, BfSheet **out, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_sheet_clear(BfSheet *s, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_sheet_add(BfSheet *s, const BfChunk *chunk, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_sheet_finish(BfSheet *s, BfError *err) BF_MUST_CHECK;
/* Returns the failure of any cursor. */
extern BfStatus bf_sheet_check(const BfSheet *s, BfError *err) BF_MUST_CHECK;

extern BfStatus
bf_sheet_cursor_init(BfSheet *s, int32_t lane, BfSheetCursor *c, BfError *err) BF_MUST_CHECK;
/* Must precede its use after the sheet has been filled anew. */
extern void bf_sheet_cursor_forget(BfSheetCursor *c);
extern void bf_sheet_turn_page(BfSheetCursor *c, int64_t row);

/* Returns the row's number in c->page->lane. */
static inline int32_t
bf_sheet_seek(BfSheetCursor *c, int64_t row)
{
	if (BF_UNLIKELY(row < c->page->first || row >= c->page->end))
		bf_sheet_turn_page(c, row);
	return (int32_t) (row - c->page->first);
}

/* The bytes of the cell stay until the cursor has moved on by two pages. */
static inline BfCell
bf_sheet_cell(BfSheetCursor *c, int64_t row)
{
	const int32_t at = bf_sheet_seek(c, row);
	const BfLane *l = &c->page->lane;
	BfCell cell = {.is_null = !bf_valid(l->valid, at)};

	if (l->kind == BF_LANE_BYTES)
		cell.v.view = bf_lane_view(l, at);
	else
		memcpy(&cell.v.i, l->data.ints + at, sizeof cell.v.i);
	return cell;
}

#endif
