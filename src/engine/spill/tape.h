/*
 * engine/spill/tape.h: rows in the order in which they were written, as blocks in a spool.
 *
 * One thread writes a tape. Once it is flushed, any number of readers may read any of its blocks.
 */
#ifndef BF_ENGINE_SPILL_TAPE_H
#define BF_ENGINE_SPILL_TAPE_H

#include "engine/compute/columns.h"
#include "engine/spill/spool.h"

typedef struct BfTapeShape
{
	BfSpool *spool;			  /* the query's memory budget and temporary file; borrowed */
	_Atomic int64_t *spilled; /* counter of the bytes written to the temporary file */
	int32_t n_lanes;
	int32_t block_rows; /* most rows in one block */
	size_t own_bytes;	/* memory that the tape may use outside the budget */
} BfTapeShape;

typedef struct BfTapeBlock
{
	BfSpoolAddress place;
	int64_t first; /* position of the block's first row in the tape */
	int32_t n;
} BfTapeBlock;

typedef struct BfTape
{
	BfTapeShape shape;
	BfSpoolWriter *writer;
	BfBuffer *blocks; /* directory of the blocks, an array of BfTapeBlock */
	BfBuffer *scratch;
	int64_t n_rows;
} BfTape;

extern BfStatus
bf_tape_new(BfArena *a, BfTapeShape shape, BfTape **out, BfError *err) BF_MUST_CHECK;
/* Appends the chunk's selected rows. */
extern BfStatus bf_tape_write(BfTape *t, const BfChunk *chunk, BfError *err) BF_MUST_CHECK;
/* Makes all written rows readable. More rows may follow. */
extern BfStatus bf_tape_flush(BfTape *t, BfError *err) BF_MUST_CHECK;

static inline int64_t
bf_tape_length(const BfTape *t)
{
	return (int64_t) (t->blocks->len / sizeof(BfTapeBlock));
}

/* Returns a block's directory entry. The pointer is valid until more rows are written. */
static inline const BfTapeBlock *
bf_tape_block(const BfTape *t, int64_t number)
{
	return (const BfTapeBlock *) (const void *) t->blocks->data + number;
}

/*
 * Sets *bytes to the serialized block (block.h). If it is in the temporary file, it is read into
 * the buffer.
 */
extern BfStatus bf_tape_load(const BfSpool *spool, const BfTapeBlock *block, BfBuffer *buffer,
							 const uint8_t **bytes, BfError *err) BF_MUST_CHECK;

typedef struct BfTapeReader
{
	BfFetcher out;
	int32_t n_lanes;
	BfBuffer *buffer;
} BfTapeReader;

extern BfStatus
bf_tape_reader_init(BfArena *a, int32_t n_lanes, BfTapeReader *r, BfError *err) BF_MUST_CHECK;
/* Reads and decodes one block into r->out.chunk. */
extern BfStatus bf_tape_read(BfTapeReader *r, const BfSpool *spool, const BfTapeBlock *block,
							 BfError *err) BF_MUST_CHECK;

#endif
