/*
 * engine/sort/merge.h: merges sorted runs of rows.
 */
#ifndef BF_ENGINE_SORT_MERGE_H
#define BF_ENGINE_SORT_MERGE_H

#include "engine/sort/order.h"
#include "engine/spill/tape.h"

/* A sorted run: a range of blocks on a flushed tape. */
typedef struct BfRun
{
	const BfTape *tape;
	int64_t first;
	int64_t end;
	const BfColumns *heads; /* the keys of each block's first row; may be NULL */
	bool begins_earlier;	/* true if the first block may have rows before the merge's `from` */
} BfRun;

/* A place in the order of a merge: before the first row of one of a run's blocks. */
typedef struct BfMergeEdge
{
	const BfLane *keys; /* the lanes of that row; NULL if there is no edge */
	int32_t run;
} BfMergeEdge;

/* The runs of a merge, and the range of their rows that it gives. All pointers are borrowed. */
typedef struct BfMerging
{
	BfOrder order;
	BfShape shape;
	const BfRun *runs;
	int32_t n_runs;
	BfMergeEdge from; /* lies in the first block of each run with `begins_earlier` */
	BfMergeEdge to;	  /* lies in the last block of each run */
} BfMerging;

typedef struct BfMerge BfMerge;

/*
 * Creates a merge of sorted runs. Of rows that tie, those of an earlier run come first. If a
 * collation needs the main thread, only that thread may use the merge.
 */
extern BfStatus
bf_merge_new(BfArena *a, const BfMerging *how, BfMerge **out, BfError *err) BF_MUST_CHECK;

/* Returns the next chunk of merged rows, or NULL at the end. */
extern BfStatus bf_merge_next(BfMerge *m, const BfChunk **out, BfError *err) BF_MUST_CHECK;

#endif
