/*
 * engine/window/sheet.h: a window's row store, called a sheet: sorted rows that can be fetched by
 * position, from memory or from a file.
 *
 * Beside the rows, a sheet notes where partitions and peers begin. A cursor reads one lane, and is
 * fast while it stays near its last two places. A cursor that fails reads NULLs from then on, and
 * the sheet has the failure.
 */
#ifndef BF_ENGINE_WINDOW_SHEET_H
#define BF_ENGINE_WINDOW_SHEET_H

#include "engine/spill/tape.h"
#include "engine/window/window.h"

/* The boundary at a row: whether a peer group or a window partition begins there. */
typedef enum BfSheetEdge
{
	BF_EDGE_NONE,
	BF_EDGE_PEERS,
	BF_EDGE_PARTITION
} BfSheetEdge;

/* Pseudo column number for a cursor that reads where partitions and peer groups begin. */
#define BF_SHEET_EDGES (-1)

typedef struct BfSheet
{
	const BfWindowing *how;
	BfShape shape;
	BfTapeShape tape_shape;
	BfArena *arena;
	BfArena *of_rows;
	BfTape *rows; /* the stored rows; NULL before the first bf_sheet_clear */
	BfTape *edges;
	int64_t n_partitions;
	bool *has_values; /* for each column, false if it was absent (all NULL) in every chunk */
	bool *stored;	  /* for each column, true if the output, a function or the frame needs it */
	BfLane *lanes;
	BfColumns *last; /* the sort keys of the row that was added last */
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
	BfSheetPage *page; /* the entry of `pages` with the row that was read last */
	BfSheetPage pages[2];
} BfSheetCursor;

extern BfStatus bf_sheet_new(BfArena *a, const BfWindowing *how, BfShape shape,
							 BfTapeShape tape_shape, BfSheet **out, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_sheet_clear(BfSheet *s, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_sheet_add(BfSheet *s, const BfChunk *chunk, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_sheet_finish(BfSheet *s, BfError *err) BF_MUST_CHECK;
/* Returns the first error that any cursor of the row store has had, or BF_OK. */
extern BfStatus bf_sheet_check(const BfSheet *s, BfError *err) BF_MUST_CHECK;

extern BfStatus
bf_sheet_cursor_init(BfSheet *s, int32_t lane, BfSheetCursor *c, BfError *err) BF_MUST_CHECK;
/* Drops the cursor's cached pages. Call it after the row store has been refilled. */
extern void bf_sheet_cursor_reset(BfSheetCursor *c);
/* Makes the page that contains `row` the cursor's current page, and loads it if needed. */
extern void bf_sheet_load_page(BfSheetCursor *c, int64_t row);

/* Moves the cursor to a row, and returns the row's index in c->page->lane. */
static inline int32_t
bf_sheet_seek(BfSheetCursor *c, int64_t row)
{
	if (BF_UNLIKELY(row < c->page->first || row >= c->page->end))
		bf_sheet_load_page(c, row);
	return (int32_t) (row - c->page->first);
}

/* Returns the value in a row. Its bytes are valid until the cursor has changed pages twice. */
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
