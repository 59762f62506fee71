/*
 * engine/window/window.h: the operator for window functions.
 *
 *   rows -> partitions by the hash of PARTITION BY -> a task for each: sort -> sheet -> functions
 *
 * Rows that are in order already go to one sheet directly. A sheet can be larger than memory, so no
 * window partition has to fit there.
 */
#ifndef BF_ENGINE_WINDOW_WINDOW_H
#define BF_ENGINE_WINDOW_WINDOW_H

#include "engine/operator/call.h"
#include "engine/pipeline/operator.h"
#include "engine/sort/order.h"

typedef enum BfFrameUnit
{
	BF_FRAME_UNBOUNDED,
	BF_FRAME_ROWS,
	BF_FRAME_PEERS, /* those of the current row */
	BF_FRAME_RANGE	/* of the first key behind the partition's, an INT */
} BfFrameUnit;

typedef struct BfFrameBound
{
	BfFrameUnit unit;
	int64_t offset; /* negative for PRECEDING */
} BfFrameBound;

/* The partitions, order, frame and calls of a window. All pointers are borrowed. */
typedef struct BfWindowing
{
	BfOrder order;
	int32_t n_partition_keys; /* the first keys; they are equal when their bits are */
	bool sorted;			  /* the input is in that order, and the result stays so */
	bool stable;			  /* else: rows that tie keep the input's order */
	int32_t n_kept;			  /* the first lanes of the input */
	BfFrameBound start;
	BfFrameBound end;
	int64_t infinity; /* of the key of a range, whose -infinity is one less than the negative; 0:
						 none */
	int32_t n_calls;
	const BfCall *calls;
	int32_t first_rows; /* only so many of each partition, and their peers, are wanted; 0: all */
	double bytes_expected;
} BfWindowing;

/* The operator's lanes are the kept ones, and the results of the calls. */
extern BfStatus bf_window_new(BfOperator *input, const BfWindowing *how, BfOperator **out,
							  BfError *err) BF_MUST_CHECK;

#endif
