/*
 * engine/join/top_merge.c: joins a partition whose table would not fit in memory; see top.h.
 *
 * Both sides are sorted by their keys, and then by the bound's lanes, so that a probe row admits
 * the rows of its key that come before it. The table takes one piece of the build side after
 * another, and is probed by the rows that come before the next piece. Where a key goes on in the
 * next piece, its first rows in the join's order stay in the table. They are all that later rows
 * can need.
 */
#include "engine/join/top_internal.h"
#include "engine/pipeline/engine.h"
#include "engine/sort/sorter.h"

#define MERGED_KEYS_MAX (BF_JOIN_KEYS_MAX + 1)

typedef struct Side
{
	BfSorter *sorter;
	BfSortKey keys[MERGED_KEYS_MAX];
	BfChunk
		rest; /* the rows of its current chunk that are not yet used; none: the side has ended */
} Side;

struct BfiTopMerger
{
	const BfJoining *how;
	BfJoinTable *table;
	BfiProber *prober;
	size_t table_bytes_max;
	int32_t n_keys;
	Side sides[2];	  /* probe, build */
	BfColumns *spare; /* changes places with the table's columns */
	BfColumnsWriter *writer;
	BfFetcher carried;
	bool has_begun;
	BfChunk probing;
};

static BfStatus
init_side(BfArena *a, BfiTopMerger *m, BfOperator *join, int side, BfError *err)
{
	const BfJoining *how = m->how;
	BfSortKey *keys = m->sides[side].keys;
	const BfSorting sorting = {{m->n_keys, keys},
							   join->inputs[side]->shape,
							   join->engine->spool,
							   .spilled = &join->count.spilled_bytes,
							   .bytes_max = m->table_bytes_max,
							   .limit = INT64_MAX};

	for (int32_t k = 0; k < how->n_keys; k++)
		keys[k].lane = side == 0 ? how->probe_keys[k] : how->build_keys[k];
	keys[how->n_keys].lane = side == 0 ? how->top->bound : how->top->bounded;
	keys[how->n_keys].descending = how->top->from_below;
	return bf_sorter_new(a, &sorting, &m->sides[side].sorter, err);
}

BfStatus
bfi_top_merger_new(BfArena *a, BfOperator *join, BfJoinTable *table, BfiProber *prober,
				   BfiTopMerger **out, BfError *err)
{
	const BfShape shape = join->inputs[1]->shape;
	BfiTopMerger *m;

	BF_NEW(a, m, 1, err);
	m->how = table->how;
	m->table = table;
	m->prober = prober;
	m->table_bytes_max = bf_engine_worker_bytes(join->engine) / 2;
	m->n_keys = m->how->n_keys + (m->how->top->bound != BF_JOIN_NO_LANE);
	for (int side = 0; side < 2; side++)
		BF_TRY(init_side(a, m, join, side, err));
	BF_TRY(bf_columns_new(a, shape, &m->spare, err));
	BF_TRY(bf_columns_writer_new(a, shape.n_lanes, &m->writer, err));
	BF_TRY(bf_fetcher_init(a, shape.n_lanes, &m->carried, err));
	*out = m;
	return BF_OK;
}

BfStatus
bfi_top_merger_add(BfiTopMerger *m, int side, const BfChunk *chunk, BfError *err)
{
	return bf_sorter_add(m->sides[side].sorter, chunk, err);
}

static BfStatus
read_chunk(Side *side, BfError *err)
{
	const BfChunk *chunk;

	do
		BF_TRY(bf_sorter_next(side->sorter, &chunk, err));
	while (chunk != NULL && chunk->n_selected == 0);
	side->rest = chunk != NULL ? *chunk : bf_empty_chunk;
	return BF_OK;
}

/* Pieces -------------------------------------------------------------------------------------- */

/* Leaves only the first rows of the key with which the next piece begins. */
static BfStatus
carry_over(BfiTopMerger *m, BfError *err)
{
	BfJoinTable *t = m->table;
	BfColumns *before = t->columns;
	BfChunk next = m->sides[1].rest;
	const int32_t first = bf_bits_next(next.rows, next.n, 0);
	const uint32_t wanted = (uint32_t) (m->how->top->offset + m->how->top->count);
	const BfLane *keys[BF_JOIN_KEYS_MAX];
	uint64_t keyed[BF_VALIDITY_WORDS];
	uint32_t heads[BF_BATCH_ROWS];
	BfJoinSpan span;

	(void) bf_join_keys(&next, m->how->build_keys, m->how->n_keys, keys, keyed);
	bf_join_table_find(t, keys, keyed, next.n, heads);
	span = t->spans[heads[first]];
	t->columns = m->spare;
	m->spare = before;
	bf_columns_clear(t->columns, false);
	if (heads[first] != 0)
	{
		BF_TRY(bf_columns_fetch(
			before, t->members + span.first, 0,
			(int32_t) (span.end - span.first < wanted ? span.end - span.first : wanted),
			&m->carried, err));
		BF_TRY(bf_columns_append(t->columns, m->writer, &m->carried.chunk, err));
	}
	bf_columns_clear(before, true);
	return BF_OK;
}

/* A piece has more new rows than carried ones, whatever the budget says. */
static BfStatus
load_piece(BfiTopMerger *m, BfError *err)
{
	const uint32_t rows_min = 2 * m->table->columns->n;
	Side *build = &m->sides[1];

	while (build->rest.n_selected > 0 &&
		   (m->table->columns->n < rows_min || bf_join_table_bytes(m->table) < m->table_bytes_max))
	{
		BF_TRY(bf_columns_append(m->table->columns, m->writer, &build->rest, err));
		BF_TRY(read_chunk(build, err));
	}
	return bf_join_table_index(m->table, NULL, err);
}

/* Does the table have all rows that this probe row admits? */
static BfStatus
is_served(const BfiTopMerger *m, int32_t row, bool *served, BfError *err)
{
	const BfChunk *next = &m->sides[1].rest;
	const int32_t first = bf_bits_next(next->rows, next->n, 0);
	int order = 0;

	for (int32_t k = 0; order == 0 && k < m->n_keys; k++)
	{
		const BfSortKey key = {.descending = m->sides[0].keys[k].descending};

		BF_TRY(bf_order_compare((BfOrder){1, &key},
								&m->sides[0].rest.lanes[m->sides[0].keys[k].lane], row,
								&next->lanes[m->sides[1].keys[k].lane], first, &order, err));
	}
	*served = order < 0 || (order == 0 && m->how->top->strict);
	return BF_OK;
}

/* Moves the rows that the table serves from the probe side's chunk to m->probing. */
static BfStatus
take_served(BfiTopMerger *m, BfError *err)
{
	BfChunk *rest = &m->sides[0].rest;
	uint16_t list[BF_BATCH_ROWS];
	int32_t high = bf_bits_list(rest->rows, rest->n, list);
	int32_t low = m->sides[1].rest.n_selected == 0 ? high : 0;

	while (low < high)
	{
		const int32_t middle = (low + high) / 2;
		bool served;

		BF_TRY(is_served(m, list[middle], &served, err));
		*(served ? &low : &high) = middle + served;
	}
	m->probing = (BfChunk){rest->n, low, rest->lanes, {0}};
	for (int32_t i = 0; i < low; i++)
	{
		bf_validity_set(m->probing.rows, list[i], true);
		bf_validity_set(rest->rows, list[i], false);
	}
	rest->n_selected -= low;
	return BF_OK;
}

static void
end_partition(BfiTopMerger *m)
{
	for (int side = 0; side < 2; side++)
		bf_sorter_reset(m->sides[side].sorter);
	m->has_begun = false;
}

BfStatus
bfi_top_merger_next(BfiTopMerger *m, const BfChunk **out, BfError *err)
{
	BF_TRY(bfi_prober_next(m->prober, out, err));
	if (*out != NULL)
		return BF_OK;
	if (!m->has_begun)
	{
		m->has_begun = true;
		bf_columns_clear(m->table->columns, true);
		BF_TRY(read_chunk(&m->sides[1], err));
		BF_TRY(load_piece(m, err));
	}
	if (m->sides[0].rest.n_selected == 0)
		BF_TRY(read_chunk(&m->sides[0], err));
	if (m->sides[0].rest.n_selected == 0)
	{
		end_partition(m);
		return BF_OK;
	}
	*out = &bf_empty_chunk;
	BF_TRY(take_served(m, err));
	if (m->probing.n_selected > 0)
		return bfi_prober_begin(m->prober, m->table, &m->probing, (BfiJoinPass){NULL, true}, err);
	BF_TRY(carry_over(m, err));
	return load_piece(m, err);
}
