/*
 * engine/spill/tape.c: see tape.h.
 */
#include "engine/spill/tape.h"

#include "engine/spill/block.h"

BfStatus
bf_tape_new(BfArena *a, BfTapeShape shape, BfTape **out, BfError *err)
{
	BfTape *t;

	BF_NEW(a, t, 1, err);
	t->shape = shape;
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &t->blocks, err));
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &t->scratch, err));
	*out = t;
	return bf_spool_writer_new(a, shape.spool, shape.own_bytes, shape.spilled, &t->writer, err);
}

BfStatus
bf_tape_write(BfTape *t, const BfChunk *chunk, BfError *err)
{
	const size_t text_bytes_max =
		bf_spool_extent_bytes(t->shape.spool) / 2 * (size_t) t->shape.block_rows / BF_BATCH_ROWS;
	BfBlockEncoder cutter;

	bf_block_encoder_init(&cutter, chunk, t->shape.n_lanes);
	while (cutter.next < cutter.n)
	{
		BfTapeBlock block = {.first = t->n_rows};

		BF_TRY(bf_block_encode(&cutter, t->shape.block_rows, text_bytes_max, t->scratch, &block.n,
							   err));
		BF_TRY(bf_spool_put(t->writer, t->scratch->data, t->scratch->len, &block.place, err));
		BF_TRY(bf_buffer_append(t->blocks, &block, sizeof block, err));
		t->n_rows += block.n;
	}
	return BF_OK;
}

BfStatus
bf_tape_flush(BfTape *t, BfError *err)
{
	bf_buffer_free(t->scratch);
	return bf_spool_flush(t->writer, err);
}

BfStatus
bf_tape_load(const BfSpool *spool, const BfTapeBlock *block, BfBuffer *buffer,
			 const uint8_t **bytes, BfError *err)
{
	*bytes = block->place.memory;
	if (*bytes != NULL)
		return BF_OK;
	BF_TRY(bf_buffer_reserve(buffer, block->place.bytes + BF_SPOOL_SPARE_BYTES, err));
	*bytes = buffer->data;
	return spool->file->read(spool->file, block->place.position, buffer->data, block->place.bytes,
							 err);
}

BfStatus
bf_tape_reader_init(BfArena *a, int32_t n_lanes, BfTapeReader *r, BfError *err)
{
	r->n_lanes = n_lanes;
	BF_TRY(bf_fetcher_init(a, n_lanes, &r->out, err));
	return bf_buffer_new(a, SIZE_MAX, &r->buffer, err);
}

BfStatus
bf_tape_read(BfTapeReader *r, const BfSpool *spool, const BfTapeBlock *block, BfError *err)
{
	BfFetcher *out = &r->out;
	const uint8_t *bytes;

	BF_TRY(bf_tape_load(spool, block, r->buffer, &bytes, err));
	for (int32_t i = 0; i < r->n_lanes; i++)
		BF_TRY(bf_block_lane(out->arena, bytes, i, block->n, &out->rooms[i], &out->lanes[i], err));
	bf_chunk_set(&out->chunk, out->lanes, block->n);
	return BF_OK;
}
