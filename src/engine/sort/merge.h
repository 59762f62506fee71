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
} BfRun;

typedef struct BfMerge BfMerge;

/*
 * Creates a merge of n sorted runs. Of rows that tie, those of an earlier run come first. If a
 * collation needs the main thread, only that thread may use the merge.
 */
extern BfStatus bf_merge_new(BfArena *a, BfOrder order, BfShape shape, const BfRun *runs, int32_t n,
							 BfMerge **out, BfError *err) BF_MUST_CHECK;
/* Returns the next chunk of merged rows, or NULL at the end. */
extern BfStatus bf_merge_next(BfMerge *m, const BfChunk **out, BfError *err) BF_MUST_CHECK;

#endif
