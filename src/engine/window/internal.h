/*
 * engine/window/internal.h: private declarations of the window operator (window.h).
 *
 *   window.c (the operator) --> frames.c, functions.c --> sliding.c --> sheet.c
 */
#ifndef BF_ENGINE_WINDOW_INTERNAL_H
#define BF_ENGINE_WINDOW_INTERNAL_H

#include "engine/window/sheet.h"

/* For each row of a chunk, a range of the window's sorted rows; `end` is exclusive. */
typedef struct BfiSpans
{
	int64_t first[BF_BATCH_ROWS];
	int64_t end[BF_BATCH_ROWS];
} BfiSpans;

/*
 * The window partition, peer group and frame of each row of the current chunk. Both ends of a frame
 * only move forward.
 */
typedef struct BfiFrames
{
	BfSheet *sheet;
	int64_t first; /* position of the chunk's first row among the sorted rows */
	int32_t n;
	BfiSpans partitions;
	BfiSpans peers;
	BfiSpans frames; /* each row's frame; computed only if a function needs frames */
	bool has_frames;
	/* Cursors on the partition and peer boundaries: in the chunk, and ahead of it. */
	BfSheetCursor edges[2];
	/* Cursors on a RANGE frame's key: at the start, the end and the current row. */
	BfSheetCursor values[3];
	int64_t reached[2]; /* the rows that a RANGE frame's start and end have advanced to */
} BfiFrames;

extern BfStatus bfi_frames_new(BfSheet *sheet, BfiFrames **out, BfError *err) BF_MUST_CHECK;
/* Restarts at the first row, after the row store has been refilled. */
extern void bfi_frames_rewind(BfiFrames *f);
/* Finds the frames of the next n rows. */
extern void bfi_frames_advance(BfiFrames *f, int32_t n);

typedef struct BfiSliding BfiSliding;

/* One worker's state for one window function. */
typedef struct BfiFunction
{
	const BfCall *call;
	BfiFrames *frames;
	int32_t n_results;
	BfLaneKind kinds[BF_CALL_LANES_MAX];
	BfLaneRoom *rooms;
	BfSheetCursor *cursors; /* a cursor for each argument column */
	BfArena *bytes;			/* holds the variable-length results of the current chunk */
	BfBuffer *scratch;
	int64_t rank;		 /* dense_rank of the previous row */
	BfiSliding *sliding; /* state of an aggregate over a moving frame; NULL for other functions */
} BfiFunction;

extern BfStatus bfi_function_init(BfiFrames *frames, const BfCall *call, BfiFunction *f,
								  BfError *err) BF_MUST_CHECK;
extern void bfi_function_rewind(BfiFunction *f);
/* Computes the window function's result columns for the current chunk. */
extern BfStatus bfi_function_compute(BfiFunction *f, BfLane *out, BfError *err) BF_MUST_CHECK;

/* ---- aggregates over frames (sliding.c) ---- */
extern BfStatus bfi_sliding_new(BfiFunction *f, BfError *err) BF_MUST_CHECK;
extern void bfi_sliding_rewind(BfiSliding *s);
/*
 * Computes an aggregate over each row's frame, into f->rooms. For min and max, it instead sets
 * `rows` to the positions of the rows with the results, or -1 for NULL.
 */
extern BfStatus bfi_sliding_compute(BfiFunction *f, int64_t *rows, BfError *err) BF_MUST_CHECK;

#endif
