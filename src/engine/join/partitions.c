/*
 * engine/join/partitions.c: joins one partition of both sides; see join.h.
 *
 * A partition of the build side that is far too large is divided again. What is still too large,
 * such as the rows of one key, is joined in passes, with one table full after another. A top join
 * merges it instead (top_merge.c). A range join sorts it for the passes, if they are many
 * (sweep.c).
 */
#include "engine/join/top_internal.h"
#include "engine/pipeline/engine.h"

#define DEPTH_MAX 4
/* Up to so many passes cost less than to write both sides again. */
#define PASSES_MAX 3
/* Up to so many cost less than to sort both sides of a range join. */
#define UNSORTED_PASSES_MAX 4
#define ROW_EXTRA_BYTES 32
#define MATCHED_BYTES (BF_VALIDITY_WORDS * sizeof(uint64_t))

typedef struct Level
{
	BfArena *arena;		  /* of its partitions; NULL at the top, and until needed */
	BfiJoinSide sides[2]; /* probe, build */
	int32_t part;
	int32_t end;
	int64_t rows_above; /* of the build side's partition that was divided */
} Level;

typedef enum Phase
{
	PHASE_NEXT_PART,
	PHASE_LOAD,
	PHASE_PROBE,
	PHASE_BUILD_ROWS,
	PHASE_MERGE
} Phase;

struct BfiPartJoiner
{
	const BfJoining *how;
	BfArena *arena;
	BfOperator *join;
	BfiProber *prober;
	BfiTopMerger *merger; /* NULL until needed */
	BfArena *of_sweep;
	BfiSweep *sweep; /* NULL unless the partition is sorted */
	BfJoinTable *table;
	BfColumnsWriter *writer;
	size_t bytes_max;
	BfPartsReader *readers[2];
	Level levels[DEPTH_MAX];
	int32_t depth;
	Phase phase;
	int64_t rows_left; /* of the build side's partition, for further passes */
	bool has_passes;
	BfBuffer *matched; /* with passes: the bits of each chunk of the probe side */
	size_t n_chunks;   /* that this pass has read */
	int64_t build_row;
	BfChunk chunk;
};

BfStatus
bfi_part_joiner_new(BfArena *a, const BfiJoinBuild *build, const BfiJoinSide *probe,
					BfiProber *prober, BfiPartJoiner **out, BfError *err)
{
	BfiPartJoiner *j;

	BF_NEW(a, j, 1, err);
	j->how = build->how;
	j->arena = a;
	j->join = build->op.parent;
	j->prober = prober;
	j->bytes_max = bf_engine_worker_bytes(build->op.engine);
	j->levels->sides[0] = *probe;
	j->levels->sides[1] = build->side;
	*out = j;
	for (int side = 0; side < 2; side++)
		BF_TRY(bf_parts_reader_new(a, &j->levels->sides[side].shape, &j->readers[side], err));
	BF_TRY(bf_arena_child(a, "sweep", SIZE_MAX, &j->of_sweep, err));
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &j->matched, err));
	BF_TRY(bf_columns_writer_new(a, build->op.shape.n_lanes, &j->writer, err));
	return bf_join_table_new(a, j->how, build->op.shape, &j->table, err);
}

void
bfi_part_joiner_begin(BfiPartJoiner *j, int32_t part)
{
	j->depth = 0;
	j->levels->part = part;
	j->levels->end = part + 1;
	j->levels->rows_above = INT64_MAX;
	j->phase = PHASE_NEXT_PART;
}

static BfStatus
read_chunk(BfiPartJoiner *j, int side, BfError *err)
{
	const BfLane *lanes;
	int32_t n;

	BF_TRY(bf_parts_read(j->readers[side], &lanes, &n, err));
	bf_chunk_set(&j->chunk, lanes, n);
	return BF_OK;
}

/* Dividing ------------------------------------------------------------------------------------ */

static BfStatus
divide_side(BfiPartJoiner *j, int side, Level *to, BfError *err)
{
	const uint64_t seed = BF_HASH_SEED * (2 * (uint64_t) j->depth + 3);
	BfiJoinSide *own = &to->sides[side];

	own->shape = j->levels->sides[side].shape;
	own->shape.n_parts = to->end;
	own->n = 1;
	BF_TRY(bf_parts_new(to->arena, &own->shape, own->list, err));
	for (;;)
	{
		const BfLane *keys[BF_JOIN_KEYS_MAX];
		uint64_t keyed[BF_VALIDITY_WORDS];
		int64_t hashes[BF_BATCH_ROWS];

		BF_TRY(read_chunk(j, side, err));
		if (j->chunk.n == 0)
			return bf_parts_flush(own->list[0], err);
		(void) bf_join_keys(&j->chunk, side == 0 ? j->how->probe_keys : j->how->build_keys,
							j->how->n_keys, keys, keyed);
		bf_hash_rows(keys, j->how->n_keys, seed, j->chunk.rows, j->chunk.n, hashes);
		BF_TRY(bf_parts_write_hashed(own->list[0], j->chunk.lanes, hashes, j->chunk.rows,
									 j->chunk.n, err));
	}
}

static BfStatus
divide(BfiPartJoiner *j, double bytes, BfError *err)
{
	Level *to = &j->levels[j->depth + 1];

	if (to->arena == NULL)
		BF_TRY(bf_arena_child(j->arena, "partitions", SIZE_MAX, &to->arena, err));
	bf_arena_reset(to->arena);
	to->part = 0;
	to->end = bf_parts_count_for(bytes, j->bytes_max / 2);
	to->rows_above = j->rows_left;
	for (int side = 0; side < 2; side++)
		BF_TRY(divide_side(j, side, to, err));
	j->depth++;
	return BF_OK;
}

/* Returns with the phase unchanged if the partition is divided or gives no row. */
static BfStatus
enter_part(BfiPartJoiner *j, Level *level, BfError *err)
{
	const int32_t part = level->part++;
	BfPartSize sizes[2];
	double bytes;

	bf_arena_reset(j->of_sweep);
	j->sweep = NULL;
	for (int side = 0; side < 2; side++)
	{
		sizes[side] = bf_parts_size(level->sides[side].list, level->sides[side].n, part);
		bf_parts_seek(j->readers[side], level->sides[side].list, level->sides[side].n, part);
	}
	if ((sizes[0].rows == 0 && j->how->build_rows != BF_JOIN_UNMATCHED) ||
		(sizes[1].rows == 0 && !bfi_join_keeps_unmatched(j->how)))
		return BF_OK;
	j->rows_left = sizes[1].rows;
	bytes = (double) sizes[1].bytes + (double) sizes[1].rows * ROW_EXTRA_BYTES;
	if (j->how->top != NULL)
		bytes = (bytes + (double) sizes[1].rows * BFI_TOP_BYTES_PER_ROW) * PASSES_MAX;
	if (j->how->range != NULL)
		bytes += (double) sizes[1].rows * BFI_RANGE_BYTES_PER_ROW;
	if (bytes > (double) j->bytes_max * PASSES_MAX && j->how->n_keys > 0 &&
		j->depth + 1 < DEPTH_MAX && j->rows_left < level->rows_above / 2)
		return divide(j, bytes, err);
	j->has_passes = false;
	j->matched->len = 0;
	j->phase = PHASE_LOAD;
	if (j->how->range == NULL || bytes <= (double) j->bytes_max * UNSORTED_PASSES_MAX)
		return BF_OK;
	bf_columns_clear(j->table->columns, true);
	return bfi_sweep_new(j->of_sweep, j->join, j->how, j->readers, &j->sweep, err);
}

/* Joining ------------------------------------------------------------------------------------- */

static BfStatus
begin_merge(BfiPartJoiner *j, BfError *err)
{
	if (j->merger == NULL)
		BF_TRY(bfi_top_merger_new(j->arena, j->join, j->table, j->prober, &j->merger, err));
	bf_columns_clear(j->table->columns, true);
	for (int side = 0; side < 2; side++)
	{
		bf_parts_rewind(j->readers[side]);
		BF_TRY(read_chunk(j, side, err));
		while (j->chunk.n > 0)
		{
			BF_TRY(bf_check_cancel(j->join->engine->host, err));
			BF_TRY(bfi_top_merger_add(j->merger, side, &j->chunk, err));
			BF_TRY(read_chunk(j, side, err));
		}
	}
	j->phase = PHASE_MERGE;
	return BF_OK;
}

static BfStatus
load_table(BfiPartJoiner *j, BfError *err)
{
	bf_columns_clear(j->table->columns, false);
	while (j->rows_left > 0 &&
		   (j->table->columns->n == 1 || bf_join_table_bytes(j->table) < j->bytes_max))
	{
		BF_TRY(j->sweep != NULL ? bfi_sweep_read_build(j->sweep, &j->chunk, err)
								: read_chunk(j, 1, err));
		BF_TRY(bf_columns_append(j->table->columns, j->writer, &j->chunk, err));
		j->rows_left -= j->chunk.n_selected;
	}
	if (j->rows_left > 0 && j->how->top != NULL)
		return begin_merge(j, err);
	j->has_passes |= j->rows_left > 0;
	j->n_chunks = 0;
	j->build_row = 1;
	j->phase = PHASE_PROBE;
	bf_parts_rewind(j->readers[0]);
	return bf_join_table_index(j->table, NULL, err);
}

static BfStatus
probe_next_chunk(BfiPartJoiner *j, BfError *err)
{
	BfiJoinPass pass = {NULL, j->rows_left == 0};
	size_t number = j->n_chunks++;

	BF_TRY(j->sweep != NULL
			   ? bfi_sweep_read_probe(j->sweep, j->table, &j->chunk, &number, &pass.is_last, err)
			   : read_chunk(j, 0, err));
	if (j->chunk.n == 0)
	{
		j->phase = PHASE_BUILD_ROWS;
		return BF_OK;
	}
	if (j->has_passes && j->how->probe_rows != BF_JOIN_NONE)
	{
		BF_TRY(bf_buffer_grow(j->matched, (number + 1) * MATCHED_BYTES, err));
		pass.matched = (uint64_t *) (void *) (j->matched->data + number * MATCHED_BYTES);
	}
	/* Where one match settles a row, no later pass needs a block whose rows all have one. */
	if (j->sweep != NULL && pass.matched != NULL && !j->how->pairs &&
		j->how->build_rows == BF_JOIN_NONE &&
		bf_validity_count(pass.matched, j->chunk.n) == j->chunk.n)
	{
		bfi_sweep_finish(j->sweep, number);
		pass.is_last = true;
	}
	return bfi_prober_begin(j->prober, j->table, &j->chunk, pass, err);
}

static BfStatus
give_build_rows(BfiPartJoiner *j, const BfChunk **out, BfError *err)
{
	if (j->how->build_rows != BF_JOIN_NONE)
		BF_TRY(bfi_prober_build_rows(j->prober, j->table, &j->build_row, j->table->columns->n, out,
									 err));
	if (*out == NULL)
		j->phase = j->rows_left > 0 ? PHASE_LOAD : PHASE_NEXT_PART;
	return BF_OK;
}

BfStatus
bfi_part_joiner_next(BfiPartJoiner *j, const BfChunk **out, BfError *err)
{
	Level *level = &j->levels[j->depth];

	*out = NULL;
	switch (j->phase)
	{
		case PHASE_NEXT_PART:
			if (level->part < level->end)
				BF_TRY(enter_part(j, level, err));
			else if (j->depth == 0)
				return BF_OK;
			else
				j->depth--;
			break;
		case PHASE_LOAD: BF_TRY(load_table(j, err)); break;
		case PHASE_PROBE:
			BF_TRY(bfi_prober_next(j->prober, out, err));
			if (*out == NULL)
				BF_TRY(probe_next_chunk(j, err));
			break;
		case PHASE_BUILD_ROWS: BF_TRY(give_build_rows(j, out, err)); break;
		case PHASE_MERGE:
			BF_TRY(bfi_top_merger_next(j->merger, out, err));
			j->phase = *out != NULL ? PHASE_MERGE : PHASE_NEXT_PART;
			break;
	}
	*out = *out != NULL ? *out : &bf_empty_chunk;
	return BF_OK;
}
