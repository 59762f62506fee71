/*
 * engine/join/sweep.c: sorts a range join's partition, so that a pass reads little of its probe
 * side; see range_internal.h.
 *
 * The build side is sorted in the table's order, and the probe side by its lower bound. A pass
 * ends with the first block that has a row beyond the piece, since all later rows are beyond it
 * too. A block whose upper bounds end before the piece does is finished, since later pieces start
 * later.
 */
#include "engine/join/range_internal.h"
#include "engine/pipeline/engine.h"
#include "engine/sort/sorter.h"
#include "engine/spill/tape.h"

struct BfiSweep
{
	const BfJoining *how;
	BfOperator *join;
	BfSortKey keys[2]; /* probe, build */
	BfSorter *build;
	BfTape *probe;
	BfTapeReader reader;
	bool *finished; /* by block of the probe side */
	int64_t block;	/* the next of this pass */
};

static BfStatus
sort_side(BfArena *a, BfiSweep *s, int side, BfPartsReader *reader, BfSorter **out, BfError *err)
{
	const BfEngine *e = s->join->engine;
	const BfSorting sorting = {{1, &s->keys[side]},
							   s->join->inputs[side]->shape,
							   e->spool,
							   .spilled = &s->join->count.spilled_bytes,
							   .bytes_max = bf_engine_worker_bytes(e),
							   .limit = INT64_MAX};

	BF_TRY(bf_sorter_new(a, &sorting, out, err));
	for (;;)
	{
		const BfLane *lanes;
		BfChunk chunk;
		int32_t n;

		BF_TRY(bf_check_cancel(e->host, err));
		BF_TRY(bf_parts_read(reader, &lanes, &n, err));
		if (n == 0)
			return BF_OK;
		bf_chunk_set(&chunk, lanes, n);
		BF_TRY(bf_sorter_add(*out, &chunk, err));
	}
}

static BfStatus
write_probe_side(BfArena *a, BfiSweep *s, BfPartsReader *reader, BfError *err)
{
	const BfEngine *e = s->join->engine;
	const BfTapeShape shape = {e->spool, &s->join->count.spilled_bytes,
							   s->join->inputs[0]->shape.n_lanes, BF_BATCH_ROWS, 0};
	const BfChunk *chunk = &bf_empty_chunk;
	BfArena *sorting;
	BfSorter *sorter;

	BF_TRY(bf_tape_new(a, shape, &s->probe, err));
	BF_TRY(bf_arena_child(a, "sort of the probe side", SIZE_MAX, &sorting, err));
	BF_TRY(sort_side(sorting, s, 0, reader, &sorter, err));
	while (chunk != NULL)
	{
		if (chunk->n_selected > 0)
			BF_TRY(bf_tape_write(s->probe, chunk, err));
		BF_TRY(bf_check_cancel(e->host, err));
		BF_TRY(bf_sorter_next(sorter, &chunk, err));
	}
	bf_arena_reset(sorting);
	BF_NEW(a, s->finished, bf_tape_length(s->probe), err);
	BF_TRY(bf_tape_reader_init(a, shape.n_lanes, &s->reader, err));
	return bf_tape_flush(s->probe, err);
}

BfStatus
bfi_sweep_new(BfArena *a, BfOperator *join, const BfJoining *how, BfPartsReader *const *readers,
			  BfiSweep **out, BfError *err)
{
	const BfJoinRange *range = how->range;
	const BfJoinBound *bound = bfi_range_has(&range->lower) ? &range->lower : &range->upper;
	BfiSweep *s;

	BF_NEW(a, s, 1, err);
	s->how = how;
	s->join = join;
	s->keys[0] = (BfSortKey){bound->probe.lane, .nulls_first = true, .collation = bound->collation};
	s->keys[1] = bfi_range_order(range);
	*out = s;
	BF_TRY(write_probe_side(a, s, readers[0], err));
	return sort_side(a, s, 1, readers[1], &s->build, err);
}

BfStatus
bfi_sweep_read_build(BfiSweep *s, BfChunk *out, BfError *err)
{
	const BfChunk *chunk;

	do
		BF_TRY(bf_sorter_next(s->build, &chunk, err));
	while (chunk != NULL && chunk->n_selected == 0);
	BF_NEVER(err, chunk == NULL);
	*out = *chunk;
	s->block = 0;
	return BF_OK;
}

BfStatus
bfi_sweep_read_probe(BfiSweep *s, const BfJoinTable *t, BfChunk *out, size_t *number, bool *is_last,
					 BfError *err)
{
	const int64_t end = bf_tape_length(s->probe);
	/* The rows that come out by themselves need the last pass, wherever they lie. */
	const bool reads_all = *is_last && s->how->probe_rows != BF_JOIN_NONE;
	BfiRangePlace place;

	while (s->block < end && s->finished[s->block])
		s->block++;
	*out = bf_empty_chunk;
	if (s->block == end)
		return BF_OK;
	BF_TRY(
		bf_tape_read(&s->reader, s->join->engine->spool, bf_tape_block(s->probe, s->block), err));
	*out = s->reader.out.chunk;
	BF_TRY(bfi_range_place(t, out, &place, err));
	*number = (size_t) s->block;
	*is_last |= place.ends_before;
	s->finished[s->block] = place.ends_before;
	s->block = place.has_beyond && !reads_all ? end : s->block + 1;
	return BF_OK;
}

void
bfi_sweep_finish(BfiSweep *s, size_t number)
{
	s->finished[number] = true;
}
