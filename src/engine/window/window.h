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
	BF_FRAME_PEERS, /* the bound is the edge of the current row's peer group */
	BF_FRAME_RANGE	/* RANGE with an offset, on the first ORDER BY key, which must be an INT */
} BfFrameUnit;

typedef struct BfFrameBound
{
	BfFrameUnit unit;
	int64_t offset; /* distance from the current row; negative for PRECEDING */
} BfFrameBound;

/* The partitions, order, frame and functions of a window. All pointers are borrowed. */
typedef struct BfWindowing
{
	BfOrder order;
	int32_t n_partition_keys; /* number of leading keys that form PARTITION BY; compared bitwise */
	bool sorted;			  /* true if the input is already in `order`, which the output keeps */
	bool stable;			  /* true if the sort must keep rows that tie in their input order */
	int32_t n_kept;			  /* number of leading input columns that are passed through */
	BfFrameBound start;
	BfFrameBound end;
	/*
	 * The value that means infinity in a RANGE frame's key, or 0 if the type has none; -infinity is
	 * ~infinity.
	 */
	int64_t infinity;
	int32_t n_calls;
	const BfCall *calls;
	int32_t first_rows; /* number of rows needed of each partition, plus their peers; 0: all */
	double bytes_expected;
} BfWindowing;

/*
 * Creates the window operator. Its output columns are the first `n_kept` of the input, and the
 * results of the calls.
 */
extern BfStatus bf_window_new(BfOperator *input, const BfWindowing *how, BfOperator **out,
							  BfError *err) BF_MUST_CHECK;

#endif
