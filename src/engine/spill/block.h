/*
 * engine/spill/block.h: the rows of a chunk as bytes, lane by lane.
 *
 *   block    a head for each lane, then the lanes
 *   lane     its validity bits if it has a NULL, then one of
 *              numbers      each minus the least, in 0, 1, 2, 4 or 8 bytes
 *              texts        their lengths as numbers, then their bytes
 *              dictionary   the codes as numbers, then the entries as texts
 *
 * Each part starts at a multiple of 8. Blocks never leave the process, so they are not checked.
 */
#ifndef BF_ENGINE_SPILL_BLOCK_H
#define BF_ENGINE_SPILL_BLOCK_H

#include "engine/compute/chunk.h"

/* A cursor that serializes the selected rows of a chunk into blocks. */
typedef struct BfBlockEncoder
{
	const BfLane *lanes;
	int32_t n_lanes;
	int32_t next;
	int32_t n;
	uint16_t list[BF_BATCH_ROWS];
} BfBlockEncoder;

extern void bf_block_encoder_init(BfBlockEncoder *c, const BfChunk *chunk, int32_t n_lanes);

/*
 * Serializes the next rows as one block, which replaces the buffer's content. Call it while
 * `c->next < c->n`. The block has at most `rows_max` rows, and about `text_bytes_max` of text
 * unless one row has more. Sets *n to its number of rows.
 */
extern BfStatus bf_block_encode(BfBlockEncoder *c, int32_t rows_max, size_t text_bytes_max,
								BfBuffer *out, int32_t *n, BfError *err) BF_MUST_CHECK;

/*
 * Decodes one column of a block of n rows. The column borrows from the block. `room` is the
 * result's buffer, which is allocated in `a` on first use.
 */
extern BfStatus bf_block_lane(BfArena *a, const uint8_t *block, int32_t lane, int32_t n,
							  BfLaneRoom *room, BfLane *out, BfError *err) BF_MUST_CHECK;

#endif
