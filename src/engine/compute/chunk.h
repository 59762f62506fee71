/*
 * engine/compute/chunk.h: the batch that operators pass to each other.
 *
 * A chunk has up to BF_BATCH_ROWS rows in lanes, and a bitmap of the selected rows. The values of
 * the other rows mean nothing, but may be read. No lane is of TRUTH. A chunk's producer owns its
 * memory, which is valid until the producer is called again.
 */
#ifndef BF_ENGINE_COMPUTE_CHUNK_H
#define BF_ENGINE_COMPUTE_CHUNK_H

#include "engine/compute/lane.h"

typedef struct BfChunk
{
	int32_t n;
	int32_t n_selected; /* number of selected rows; if 0, the other members are undefined */
	const BfLane *lanes;
	uint64_t rows[BF_VALIDITY_WORDS]; /* bitmap of the selected rows; no bit is set from n on */
} BfChunk;

/* The schema of a chunk: the number of its lanes (columns) and their kinds. */
typedef struct BfShape
{
	int32_t n_lanes;
	const BfLaneKind *kinds;
} BfShape;

/* Initializes a chunk of n rows, all of them selected. */
static inline void
bf_chunk_set(BfChunk *c, const BfLane *lanes, int32_t n)
{
	c->n = c->n_selected = n;
	c->lanes = lanes;
	bf_bits_first(c->rows, n, BF_VALIDITY_WORDS);
}

/* Counts the selected rows again, after their bits have changed. */
static inline void
bf_chunk_recount(BfChunk *c)
{
	c->n_selected = bf_validity_count(c->rows, c->n);
}

/*
 * True if less than a third of the rows are selected. Most operations take time for all rows, so a
 * sparse chunk is better made dense.
 */
static inline bool
bf_chunk_is_sparse(const BfChunk *c)
{
	return c->n_selected < c->n / 3;
}

#endif
