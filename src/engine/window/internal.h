/*
 * engine/window/internal.h: what the files of window.h share.
 *
 *   window.c (the operator) --> frames.c, functions.c --> sliding.c --> sheet.c
 */
#ifndef BF_ENGINE_WINDOW_INTERNAL_H
#define BF_ENGINE_WINDOW_INTERNAL_H

#include "engine/window/sheet.h"

/* Rows of the sheet from `first` on and before `end`, for each row of a chunk. */
typedef struct BfiSpans
{
	int64_t first[BF_BATCH_ROWS];
	int64_t end[BF_BATCH_ROWS];
} BfiSpans;

/* The partitions, peers and frames of the rows of one chunk after another. Both ends of a frame
 * only move on. */
typedef struct BfiFrames
{
	BfSheet *sheet;
	int64_t first; /* row of the chunk */
	int32_t n;
	BfiSpans partitions;
	BfiSpans peers;
	BfiSpans frames; /* only if a call needs them */
	bool has_frames;
	BfSheetCursor edges[2];	 /* for the chunk, and ahead of it */
	BfSheetCursor values[3]; /* for a range: of the row, and at both ends */
	int64_t reached[2];		 /* by those ends */
} BfiFrames;

extern BfStatus bfi_frames_new(BfSheet *sheet, BfiFrames **out, BfError *err) BF_MUST_CHECK;
/* Starts again, for a sheet that has been filled anew. */
extern void bfi_frames_rewind(BfiFrames *f);
/* Finds the frames of the next n rows. */
extern void bfi_frames_advance(BfiFrames *f, int32_t n);

typedef struct BfiSliding BfiSliding;

/* One call of one worker. */
typedef struct BfiFunction
{
	const BfCall *call;
	BfiFrames *frames;
	int32_t n_results;
	BfLaneKind kinds[BF_CALL_LANES_MAX];
	BfLaneRoom *rooms;
	BfSheetCursor *cursors; /* by lane of the call */
	BfArena *bytes;			/* of the chunk's results */
	BfBuffer *scratch;
	int64_t rank;		 /* the dense one of the last row */
	BfiSliding *sliding; /* of an aggregate; else NULL */
} BfiFunction;

extern BfStatus bfi_function_init(BfiFrames *frames, const BfCall *call, BfiFunction *f,
								  BfError *err) BF_MUST_CHECK;
extern void bfi_function_rewind(BfiFunction *f);
/* Makes the lanes of its results for the frames' chunk. */
extern BfStatus bfi_function_compute(BfiFunction *f, BfLane *out, BfError *err) BF_MUST_CHECK;

/* sliding.c: aggregates over frames. */
extern BfStatus bfi_sliding_new(BfiFunction *f, BfError *err) BF_MUST_CHECK;
extern void bfi_sliding_rewind(BfiSliding *s);
/* Fills the function's rooms. Of min and max, it sets `rows` to those that have the results
 * instead, and to -1 where there is none. */
extern BfStatus bfi_sliding_compute(BfiFunction *f, int64_t *rows, BfError *err) BF_MUST_CHECK;

#endif
