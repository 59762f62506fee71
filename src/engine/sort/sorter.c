/*
 * engine/sort/sorter.c: see sorter.h.
 */
#include "engine/sort/sorter.h"

#include "base/minmax.h"
#include "base/owner.h"
#include "engine/compute/top.h"
#include "engine/sort/abbreviate.h"
#include "kernels/kernels.h"

/* A merge holds one block of each run, so short blocks let it take more runs at once. */
#define RUN_BLOCK_ROWS 1024
#define RUN_BYTES_MAX ((size_t) 64 << 20)
/* The heads of runs may take this part of the memory. */
#define HEADS_PART 4
#define FAN_IN_MIN 8
#define FAN_IN_MAX 1024
#define BLOCK_BYTES_PER_VALUE 12
/* Up to this limit, a heap of the first key's ranks drops most rows. */
#define HEAP_ROWS_MAX 16384
/* Less than this part of a chunk is compared with the last row one by one. */
#define TIES_PART 64
#define SLACK_ROWS_MIN 32

struct BfSorter
{
	BfSorting how;
	BfArena *arena;
	BfAbbreviator *abbreviator; /* may be NULL; `how` has its keys and lanes */
	BfOrderer *orderer;
	BfColumns *rows;
	BfColumnsWriter *writer;
	BfFetcher out;
	/* Runs. */
	BfArena *of_runs; /* has the tapes and the merge */
	BfTape *tape;	  /* NULL until needed */
	BfBuffer *runs;	  /* BfRun */
	size_t heads_bytes;
	BfLane *head_lanes;
	/* The members of a sort with a limit. */
	BfTop top;		  /* without a heap: it is not used */
	BfColumns *spare; /* NULL until the rows have been cut, as is the next */
	BfColumns *last;  /* a row that at least `limit` rows equal or precede */
	BfFetcher last_row;
	BfBuffer *worse; /* by entry of the first key's dictionary: it follows that row */
	uint64_t worse_epoch;
	int64_t n_seen;
	BfChunk chunk;
	/* Giving. */
	bool finished;
	BfMerge *merge;		   /* NULL: the rows are in memory */
	const uint32_t *order; /* those that are left */
	uint32_t n_left;
};

BfStatus
bf_sorter_new(BfArena *a, const BfSorting *how, BfSorter **out, BfError *err)
{
	const BfSortKey *key;
	BfSorter *s;

	BF_NEW(a, s, 1, err);
	s->how = *how;
	s->arena = a;
	*out = s;
	/* Under a small limit, one comparison drops most rows, which is cheaper than an abbreviation.
	 */
	if (how->limit > HEAP_ROWS_MAX || how->with_ties)
		BF_TRY(bf_abbreviator_new(a, &s->how.order, &s->how.shape, &s->abbreviator, err));
	how = &s->how;
	key = how->order.keys;
	if (how->limit <= HEAP_ROWS_MAX && how->order.n_keys > 0 && key->collation == NULL)
	{
		s->top = (BfTop){key->descending, key->nulls_first, .limit = (int32_t) how->limit};
		BF_NEW_RAW(a, s->top.heap, how->limit, err);
	}
	s->how.limit = how->with_ties ? INT64_MAX : how->limit;
	BF_TRY(bf_orderer_new(a, how->order, &s->orderer, err));
	BF_TRY(bf_columns_new(a, how->shape, &s->rows, err));
	BF_TRY(bf_columns_writer_new(a, how->shape.n_lanes, &s->writer, err));
	BF_TRY(bf_fetcher_init(a, how->shape.n_lanes, &s->out, err));
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &s->runs, err));
	BF_NEW(a, s->head_lanes, how->shape.n_lanes, err);
	return bf_arena_child(a, "runs", SIZE_MAX, &s->of_runs, err);
}

void
bf_sorter_reset(BfSorter *s)
{
	bf_arena_reset(s->of_runs);
	bf_columns_clear(s->rows, false);
	s->runs->len = 0;
	s->tape = NULL;
	s->merge = NULL;
	s->finished = false;
}

bool
bf_sorter_bound(const BfSorter *s, int64_t *worst)
{
	return s->top.heap != NULL && bf_top_bound(&s->top, worst);
}

int64_t
bf_sorter_rows(const BfSorter *s)
{
	int64_t rows = s->rows->n - 1;

	for (size_t i = 0; i < s->runs->len / sizeof(BfRun); i++)
	{
		const BfRun *run = (const BfRun *) (const void *) s->runs->data + i;
		const BfTapeBlock *last = bf_tape_block(run->tape, run->end - 1);

		rows += last->first + last->n - bf_tape_block(run->tape, run->first)->first;
	}
	return rows;
}

/* Rows in memory ------------------------------------------------------------------------------ */

static BfStatus
sort_rows(BfSorter *s, BfError *err)
{
	s->n_left = s->rows->n - 1 < s->how.limit ? s->rows->n - 1 : (uint32_t) s->how.limit;
	return bf_orderer_sort(s->orderer, s->rows, &s->order, err);
}

static BfStatus
next_in_memory(BfSorter *s, const BfChunk **out, BfError *err)
{
	const int32_t n = (int32_t) (s->n_left < BF_BATCH_ROWS ? s->n_left : BF_BATCH_ROWS);

	*out = n > 0 ? &s->out.chunk : NULL;
	s->order += n;
	s->n_left -= (uint32_t) n;
	BF_TRY(bf_check_cancel(bf_arena_host(s->arena), err));
	return n > 0 ? bf_columns_fetch(s->rows, s->order - n, 0, n, &s->out, err) : BF_OK;
}

/* Runs ---------------------------------------------------------------------------------------- */

static BfStatus
new_tape(const BfSorter *s, BfTape **out, BfError *err)
{
	const BfTapeShape shape = {s->how.spool, s->how.spilled, s->how.shape.n_lanes, RUN_BLOCK_ROWS,
							   0};

	return bf_tape_new(s->of_runs, shape, out, err);
}

/* Notes the keys of the first rows of the blocks from `block` on, which have the chunk's rows. */
static BfStatus
add_heads(BfSorter *s, const BfChunk *chunk, const BfTape *tape, int64_t block, BfColumns *heads,
		  BfError *err)
{
	BfChunk firsts = {.n = chunk->n, .lanes = s->head_lanes};
	const size_t before = bf_columns_bytes(heads);

	for (int32_t i = 0; i < s->how.shape.n_lanes; i++)
		s->head_lanes[i] = bf_lane_nulls(s->how.shape.kinds[i]);
	for (const BfSortKey *key = s->how.order.keys; key < s->how.order.keys + s->how.order.n_keys;
		 key++)
	{
		s->head_lanes[key->lane] = chunk->lanes[key->lane];
		/* So few rows are not worth a table of the dictionary's codes. */
		s->head_lanes[key->lane].n_entries = 0;
	}
	for (; block < bf_tape_length(tape); block++, firsts.n_selected++)
		bf_validity_set(firsts.rows,
						(int32_t) (bf_tape_block(tape, block)->first - (tape->n_rows - chunk->n)),
						true);
	BF_TRY(bf_columns_append(heads, s->writer, &firsts, err));
	s->heads_bytes += bf_columns_bytes(heads) - before;
	s->how.keeps_heads = s->heads_bytes <= s->how.bytes_max / HEADS_PART;
	return BF_OK;
}

/* Writes the rows of a merge, or without one those in memory. */
static BfStatus
write_run(BfSorter *s, BfMerge *merge, BfTape *tape, BfRun *out, BfError *err)
{
	BfColumns *heads = NULL;

	*out = (BfRun){tape, .first = bf_tape_length(tape)};
	if (s->how.keeps_heads)
		BF_TRY(bf_columns_new(s->of_runs, s->how.shape, &heads, err));
	for (;;)
	{
		const int64_t block = bf_tape_length(tape);
		const BfChunk *chunk;

		BF_TRY(merge != NULL ? bf_merge_next(merge, &chunk, err) : next_in_memory(s, &chunk, err));
		if (chunk == NULL)
			break;
		BF_TRY(bf_tape_write(tape, chunk, err));
		if (heads != NULL && s->how.keeps_heads)
			BF_TRY(add_heads(s, chunk, tape, block, heads, err));
	}
	out->end = bf_tape_length(tape);
	out->heads = s->how.keeps_heads ? heads : NULL;
	return bf_tape_flush(tape, err);
}

static BfMerging
merging_of(const BfSorter *s, const BfRun *runs, int32_t n)
{
	return (BfMerging){s->how.order, s->how.shape, runs, .n_runs = n};
}

static BfStatus
spill_rows(BfSorter *s, BfError *err)
{
	BfRun run;

	if (s->rows->n == 1)
		return BF_OK;
	if (s->tape == NULL)
		BF_TRY(new_tape(s, &s->tape, err));
	BF_TRY(sort_rows(s, err));
	BF_TRY(write_run(s, NULL, s->tape, &run, err));
	bf_columns_clear(s->rows, false);
	return bf_buffer_append(s->runs, &run, sizeof run, err);
}

static BfStatus
merge_to_run(BfSorter *s, const BfRun *runs, int32_t n, BfRun *out, BfError *err)
{
	const BfMerging how = merging_of(s, runs, n);
	BfArenaMark mark;
	BfMerge *merge;
	BfTape *tape;

	BF_TRY(new_tape(s, &tape, err));
	mark = bf_arena_mark(s->arena);
	BF_TRY(bf_merge_new(s->arena, &how, &merge, err));
	BF_TRY(write_run(s, merge, tape, out, err));
	bf_arena_rewind(s->arena, mark);
	return BF_OK;
}

/* How many runs one merge can take. */
static int32_t
fan_in_of(const BfSorter *s, const BfRun *run)
{
	const size_t block_bytes =
		bf_tape_block(run->tape, run->first)->place.bytes +
		((size_t) s->how.shape.n_lanes + 1) * RUN_BLOCK_ROWS * BLOCK_BYTES_PER_VALUE / 2;

	return (int32_t) BF_MIN(BF_MAX(s->how.bytes_max / block_bytes, FAN_IN_MIN), FAN_IN_MAX);
}

/* Neighbours are merged, until few enough are left. */
BfStatus
bf_sorter_make_runs(BfSorter *s, int32_t n_sorters, BfMerging *out, BfError *err)
{
	BfRun *runs;
	int32_t fan_in;
	int32_t n_max;
	int32_t n;

	BF_TRY(spill_rows(s, err));
	bf_columns_clear(s->rows, true);
	bf_orderer_release(s->orderer);
	runs = (BfRun *) (void *) s->runs->data;
	n = (int32_t) (s->runs->len / sizeof *runs);
	fan_in = n > 0 ? fan_in_of(s, runs) : FAN_IN_MIN;
	n_max = BF_MAX(fan_in / n_sorters, 1);
	for (int32_t at = 0; n > n_max; at++)
	{
		const int32_t taken = BF_MIN(n - n_max + 1, fan_in);
		BfRun merged;

		at = at + taken <= n ? at : 0;
		BF_TRY(merge_to_run(s, runs + at, taken, &merged, err));
		runs[at] = merged;
		memmove(runs + at + 1, runs + at + taken, (size_t) (n - at - taken) * sizeof *runs);
		n -= taken - 1;
	}
	s->runs->len = (size_t) n * sizeof *runs;
	*out = merging_of(s, runs, n);
	return BF_OK;
}

/* The best rows ------------------------------------------------------------------------------- */

static BfStatus
prepare_cut(BfSorter *s, BfError *err)
{
	BF_TRY(bf_columns_new(s->arena, s->how.shape, &s->spare, err));
	BF_TRY(bf_columns_new(s->arena, s->how.shape, &s->last, err));
	BF_TRY(bf_buffer_new(s->arena, SIZE_MAX, &s->worse, err));
	return bf_fetcher_init(s->arena, s->how.shape.n_lanes, &s->last_row, err);
}

static BfStatus
cut_to_limit(BfSorter *s, BfError *err)
{
	BfColumns *all = s->rows;
	const BfChunk *chunk;

	if (s->spare == NULL)
		BF_TRY(prepare_cut(s, err));
	BF_TRY(sort_rows(s, err));
	while (s->n_left > 0)
	{
		BF_TRY(next_in_memory(s, &chunk, err));
		BF_TRY(bf_columns_append(s->spare, s->writer, chunk, err));
	}
	s->rows = s->spare;
	s->spare = all;
	bf_columns_clear(all, false);
	bf_columns_clear(s->last, false);
	BF_TRY(bf_columns_fetch(s->rows, NULL, s->rows->n - 1, 1, &s->out, err));
	BF_TRY(bf_columns_append(s->last, s->writer, &s->out.chunk, err));
	return bf_columns_fetch(s->last, NULL, 1, 1, &s->last_row, err);
}

/* Compares the rows with the last one by the leading keys that are integers without NULLs. Drops
 * the worse rows, and sets `ties` to those that further keys must decide. */
static void
drop_worse_ints(BfSorter *s, uint64_t *ties)
{
	const BfOrder order = s->how.order;
	BfChunk *c = &s->chunk;

	memcpy(ties, c->rows, sizeof c->rows);
	for (const BfSortKey *key = order.keys; key < order.keys + order.n_keys; key++)
	{
		const BfLane *l = &c->lanes[key->lane];
		const BfCell last = bf_lane_cell(&s->last_row.lanes[key->lane], 0);
		uint64_t up_to[BF_VALIDITY_WORDS];
		uint64_t from[BF_VALIDITY_WORDS];

		if (l->kind != BF_LANE_INT || l->valid != NULL || last.is_null ||
			bf_validity_count(ties, c->n) < c->n / TIES_PART)
			return;
		bf_kernels()->between64(l->data.ints, c->n, INT64_MIN, last.v.i, up_to);
		bf_kernels()->between64(l->data.ints, c->n, last.v.i, INT64_MAX, from);
		for (int32_t w = 0; w < bf_lane_words(c->n); w++)
		{
			c->rows[w] &= ~ties[w] | (key->descending ? from : up_to)[w];
			ties[w] &= from[w] & up_to[w];
		}
	}
	for (int32_t w = 0; w < bf_lane_words(c->n); w++)
	{
		c->rows[w] &= ~ties[w];
		ties[w] = 0;
	}
}

/* The last row only gets better, so an entry that has followed it once always does. */
static BfStatus
drop_worse(void *sorter, BfError *err)
{
	BfSorter *s = sorter;
	BfChunk *c = &s->chunk;
	const BfOrder first_key = {1, s->how.order.keys};
	const BfOrder other_keys = {s->how.order.n_keys - 1, s->how.order.keys + 1};
	const BfLane *key = &c->lanes[first_key.keys->lane];
	const bool by_entries = key->codes != NULL && first_key.keys->collation != NULL;
	uint64_t ties[BF_VALIDITY_WORDS];

	drop_worse_ints(s, ties);
	if (by_entries && key->epoch != s->worse_epoch)
		s->worse->len = 0;
	s->worse_epoch = by_entries ? key->epoch : s->worse_epoch;
	BF_TRY(bf_buffer_grow(s->worse, by_entries ? (size_t) key->n_entries : 0, err));
	for (int32_t row = -1; (row = bf_bits_next(ties, c->n, row + 1)) >= 0;)
	{
		uint8_t *known =
			by_entries && bf_valid(key->valid, row) ? &s->worse->data[key->codes[row]] : NULL;
		int order = 1;

		if (known == NULL || *known == 0)
			BF_TRY(bf_order_compare(first_key, c->lanes, row, s->last_row.lanes, 0, &order, err));
		if (known != NULL)
			*known = order > 0;
		if (order == 0)
			BF_TRY(bf_order_compare(other_keys, c->lanes, row, s->last_row.lanes, 0, &order, err));
		bf_validity_set(c->rows, row, order < 0);
	}
	return BF_OK;
}

static BfStatus
append_rows(BfSorter *s, const BfChunk *chunk, BfError *err)
{
	const size_t bytes_max = s->how.bytes_max < RUN_BYTES_MAX ? s->how.bytes_max : RUN_BYTES_MAX;

	BF_TRY(bf_columns_append(s->rows, s->writer, chunk, err));
	if (s->how.order.n_keys > 0 && ((int64_t) s->rows->n - SLACK_ROWS_MIN) / 2 > s->how.limit)
		BF_TRY(cut_to_limit(s, err));
	return bf_columns_bytes(s->rows) + (size_t) s->rows->n * BF_ORDER_BYTES_PER_ROW > bytes_max
			   ? spill_rows(s, err)
			   : BF_OK;
}

/* The first rows are taken in small portions, so that few are sorted before most can be dropped. */
static BfStatus
add_best(BfSorter *s, const BfChunk *chunk, BfError *err)
{
	uint64_t rows[BF_VALIDITY_WORDS];

	memcpy(rows, chunk->rows, sizeof rows);
	if (s->top.heap != NULL)
		bf_top_narrow(&s->top, &chunk->lanes[s->how.order.keys->lane], chunk->n, rows);
	s->chunk = (BfChunk){.n = chunk->n, .lanes = chunk->lanes};
	for (int32_t w = 0; w < bf_lane_words(chunk->n);)
	{
		memset(s->chunk.rows, 0, sizeof rows);
		for (const int64_t before = s->n_seen;
			 w < bf_lane_words(chunk->n) && s->n_seen <= 2 * before; w++)
			s->n_seen += __builtin_popcountll(s->chunk.rows[w] = rows[w]);
		if (bf_bits_next(s->chunk.rows, chunk->n, 0) < 0)
			continue;
		if (s->last != NULL)
			BF_TRY(bf_order_needs_owner(s->how.order) ? bf_owner_call(drop_worse, s, err)
													  : drop_worse(s, err));
		bf_chunk_recount(&s->chunk);
		BF_TRY(append_rows(s, &s->chunk, err));
	}
	return BF_OK;
}

/* All rows ------------------------------------------------------------------------------------ */

static BfStatus
add_rows(BfSorter *s, const BfChunk *chunk, BfError *err)
{
	return (s->how.limit < INT64_MAX || s->top.heap != NULL ? add_best : append_rows)(s, chunk,
																					  err);
}

BfStatus
bf_sorter_add(BfSorter *s, const BfChunk *chunk, BfError *err)
{
	if (s->abbreviator != NULL)
		BF_TRY(bf_abbreviator_extend(s->abbreviator, &chunk, err));
	return add_rows(s, chunk, err);
}

BfStatus
bf_sorter_absorb(BfSorter *s, BfSorter *from, BfError *err)
{
	s->how.bytes_max += from->how.bytes_max;
	for (uint32_t first = 1; first < from->rows->n; first += BF_BATCH_ROWS)
	{
		const uint32_t n =
			from->rows->n - first < BF_BATCH_ROWS ? from->rows->n - first : BF_BATCH_ROWS;

		BF_TRY(bf_columns_fetch(from->rows, NULL, first, (int32_t) n, &from->out, err));
		BF_TRY(add_rows(s, &from->out.chunk, err));
	}
	bf_columns_clear(from->rows, true);
	bf_orderer_release(from->orderer);
	return bf_buffer_append(s->runs, from->runs->data, from->runs->len, err);
}

BfStatus
bf_sorter_next(BfSorter *s, const BfChunk **out, BfError *err)
{
	if (!s->finished && s->runs->len == 0)
		BF_TRY(sort_rows(s, err));
	else if (!s->finished)
	{
		BfMerging all;

		BF_TRY(bf_sorter_make_runs(s, 1, &all, err));
		BF_TRY(bf_merge_new(s->of_runs, &all, &s->merge, err));
	}
	s->finished = true;
	return s->merge != NULL ? bf_merge_next(s->merge, out, err) : next_in_memory(s, out, err);
}
