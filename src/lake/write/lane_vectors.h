/*
 * lake/write/lane_vectors.h: converts the engine's dense vectors (lanes) to vectors of a lake
 * table's columns.
 *
 * This is the inverse of engine/compute/feed.h, by the same rules. Nothing is clamped or rounded. A
 * value that the column cannot hold exactly is declined, and the host converts it or raises the
 * error.
 */
#ifndef BF_LAKE_WRITE_LANE_VECTORS_H
#define BF_LAKE_WRITE_LANE_VECTORS_H

#include "engine/compute/feed.h"

/* The engine's vectors (lanes) that hold one column's values. */
typedef struct BfLaneSource
{
	BfFeedRule rule; /* how a scan would convert the column to engine vectors */
	int32_t lane;
	/* The column is a numeric, in either of its forms (engine/compute/numeric.h). */
	bool is_numeric;
	bool ragged; /* the numeric's display scale varies, and is in its third vector */
} BfLaneSource;

/*
 * Can these engine vectors be converted to a column of this type? A numeric also fills a string,
 * with its text.
 */
extern bool bf_lane_source_fills(const BfLaneSource *s, BfType type);

/* Returns a number of leading rows, out of the n listed, whose variable-length values total at most
 * `bytes_max`. */
extern int32_t bf_lanes_rows_within(const BfLane *lanes, int32_t n_lanes, const uint16_t *rows,
									int32_t n, size_t bytes_max);

/*
 * Selects rows of the engine's dense vectors (lanes) to append to a flat vector, which has room for
 * a whole batch.
 */
typedef struct BfLaneRows
{
	const BfLane *lanes;
	const uint16_t *rows;
	int32_t n;
	int32_t at;		/* position in the vector of the first added row */
	BfArena *bytes; /* arena for texts that are made or copied */
	/* The result is used before the engine's vectors change, so bytes need no copy. */
	bool borrows;
} BfLaneRows;

/*
 * Converts rows of the engine's dense vectors (lanes) into a column's vector. Returns false if a
 * value does not fit exactly, or memory is short.
 */
extern bool bf_vector_of_lanes(const BfLaneSource *s, const BfLaneRows *from, BfVector *to);

#endif
