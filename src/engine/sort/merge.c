/*
 * engine/sort/merge.c: see merge.h.
 *
 * A tree of losers finds the next row, with offset-value codes. The keys of a row count as a series
 * of words. A row's code has the place of the first word in which the row differs from an earlier
 * row, and that word. Of two rows with codes against the same row, the smaller code comes first,
 * and the loser's code also holds against the winner. So rows are only compared if their codes are
 * equal, however many keys or bytes they share.
 *
 * A row enters with its code against the row before it in its run, which has just won. The first
 * row of a block has none, and is compared in each match. A chunk ends with the last row of any
 * run's block, since its texts lie in that block.
 */
#include "engine/sort/merge.h"

/* The places of a key: whether it is NULL, and the words of its value. */
#define PLACES_PER_KEY (2 + BF_ORDER_DEPTH_MAX / BF_ORDER_WORD_BYTES)
#define INPUT_BITS 32
#define PLACE_SHIFT (INPUT_BITS + 64)

/* From the highest bits: PLACE_FIRST less the place, the word, and the number of the run. The code
 * of a row that equals the earlier one is 0. */
typedef bf_u128 Code;

#define PLACE_FIRST (UINT32_MAX - 2)
#define CODE_ENDED ((Code) (PLACE_FIRST + 1) << PLACE_SHIFT)
#define CODE_NONE (~(Code) 0)

typedef struct Input
{
	BfRun run; /* what is left of it */
	BfTapeReader reader;
	int32_t row;
	int32_t n; /* of its block; 0: it has ended */
} Input;

struct BfMerge
{
	BfOrder order;
	BfShape shape;
	BfMergeEdge from;
	BfMergeEdge to;
	int32_t n;
	Input *inputs;
	Code *tree;		/* the winner, and then the loser of each match */
	bool has_ended; /* the winner's block has */
	BfFetcher out;
	uint16_t sources[BF_BATCH_ROWS];
	uint16_t rows[BF_BATCH_ROWS];
};

/* Codes --------------------------------------------------------------------------------------- */

/* The first place in which two rows differ, and their words there. Equal words do not tell the
 * order. */
typedef struct Difference
{
	uint32_t place;
	uint64_t words[2];
} Difference;

static inline bool
texts_differ(const BfSortKey *key, BfView a, BfView b, Difference *d)
{
	for (uint32_t depth = 0; key->collation == NULL && depth < BF_ORDER_DEPTH_MAX;
		 depth += BF_ORDER_WORD_BYTES, d->place++)
	{
		d->words[0] = bf_order_text_word(a, depth);
		d->words[1] = bf_order_text_word(b, depth);
		if (d->words[0] != d->words[1] || a.len - depth <= BF_ORDER_WORD_BYTES)
			return d->words[0] != d->words[1];
	}
	d->words[0] = d->words[1] = 0;
	return !bf_view_equal(a, b);
}

/* Returns false if the rows tie. They are known to tie before the key `first`. */
static inline bool
rows_differ(BfOrder order, uint32_t first, const BfLane *a, int32_t a_row, const BfLane *b,
			int32_t b_row, Difference *d)
{
	for (uint32_t k = first; k < (uint32_t) order.n_keys; k++)
	{
		const BfSortKey *key = &order.keys[k];
		const BfLane *x = &a[key->lane];
		const BfLane *y = &b[key->lane];
		const bool valid = bf_valid(x->valid, a_row);

		*d = (Difference){k * PLACES_PER_KEY,
						  {valid == key->nulls_first, valid != key->nulls_first}};
		if (valid != bf_valid(y->valid, b_row))
			return true;
		d->place++;
		if (valid && x->kind != BF_LANE_BYTES)
		{
			d->words[0] = (uint64_t) (bf_lane_rank(x->kind, x->data.ints + a_row) ^ INT64_MIN);
			d->words[1] = (uint64_t) (bf_lane_rank(x->kind, y->data.ints + b_row) ^ INT64_MIN);
		}
		if (!valid || (x->kind != BF_LANE_BYTES
						   ? d->words[0] == d->words[1]
						   : !texts_differ(key, bf_lane_view(x, a_row), bf_lane_view(y, b_row), d)))
			continue;
		d->words[0] ^= key->descending ? UINT64_MAX : 0;
		d->words[1] ^= key->descending ? UINT64_MAX : 0;
		return true;
	}
	return false;
}

static inline Code
code_of(uint32_t place, uint64_t word, uint32_t input)
{
	return (Code) (PLACE_FIRST - place) << PLACE_SHIFT | (Code) word << INPUT_BITS | input;
}

static inline Input *
input_of(const BfMerge *m, Code code)
{
	return &m->inputs[(uint32_t) code];
}

/* Matches ------------------------------------------------------------------------------------- */

/* Compares the rows from the key `first` on, and gives the loser its code against the winner. */
static BfStatus
decide(const BfMerge *m, uint32_t first, Code *winner, Code *loser, BfError *err)
{
	const bool swaps = (uint32_t) *loser < (uint32_t) *winner;
	const Code both[2] = {swaps ? *loser : *winner, swaps ? *winner : *loser};
	const Input *x = input_of(m, both[0]);
	const Input *y = input_of(m, both[1]);
	const BfLane *lanes[2] = {x->reader.out.lanes, y->reader.out.lanes};
	Difference d;
	int order;

	if (x->n == 0 || y->n == 0)
	{
		*winner = both[x->n == 0];
		*loser = both[x->n != 0];
		return BF_OK;
	}
	*winner = both[0];
	*loser = (uint32_t) both[1];
	if (!rows_differ(m->order, first, lanes[0], x->row, lanes[1], y->row, &d))
		return BF_OK;
	order = d.words[0] > d.words[1];
	if (d.words[0] == d.words[1])
		BF_TRY(bf_order_compare((BfOrder){1, m->order.keys + d.place / PLACES_PER_KEY}, lanes[0],
								x->row, lanes[1], y->row, &order, err));
	*winner = both[order > 0];
	*loser = code_of(d.place, d.words[order <= 0], (uint32_t) both[order <= 0]);
	return BF_OK;
}

/* Sets *n to the number of rows in a run's current block that precede the edge. */
static BfStatus
count_before(const BfMerge *m, uint32_t input, BfMergeEdge edge, int32_t *n, BfError *err)
{
	const BfChunk *block = &m->inputs[input].reader.out.chunk;

	*n = 0;
	for (int32_t end = block->n; *n < end;)
	{
		const int32_t middle = *n + (end - *n) / 2;
		int order;

		BF_TRY(bf_order_compare(m->order, block->lanes, middle, edge.keys, 0, &order, err));
		if (order < 0 || (order == 0 && (int32_t) input <= edge.run))
			*n = middle + 1;
		else
			end = middle;
	}
	return BF_OK;
}

/* Reads a run's next block that has rows between the edges. If there is none, the run has ended. */
static BfStatus
read_block(BfMerge *m, uint32_t input, BfError *err)
{
	Input *in = &m->inputs[input];
	const BfTape *tape = in->run.tape;

	while (in->run.first < in->run.end)
	{
		BF_TRY(bf_tape_read(&in->reader, tape->shape.spool, bf_tape_block(tape, in->run.first++),
							err));
		in->row = 0;
		in->n = in->reader.out.chunk.n;
		if (in->run.begins_earlier)
			BF_TRY(count_before(m, input, m->from, &in->row, err));
		in->run.begins_earlier = false;
		if (in->run.first == in->run.end && m->to.keys != NULL)
			BF_TRY(count_before(m, input, m->to, &in->n, err));
		if (in->row < in->n)
			return BF_OK;
	}
	in->row = in->n = 0;
	return BF_OK;
}

/* Lets the first row of a run's next block play. While the tree is being filled, it stops at an
 * empty node. */
static BfStatus
play_block(BfMerge *m, uint32_t input, BfError *err)
{
	uint32_t node = (input + (uint32_t) m->n) / 2;
	Code winner;

	BF_TRY(read_block(m, input, err));
	winner = m->inputs[input].n > 0 ? input : CODE_ENDED | input;
	for (; node > 0 && m->tree[node] != CODE_NONE; node /= 2)
		BF_TRY(decide(m, 0, &winner, &m->tree[node], err));
	m->tree[node] = winner;
	return BF_OK;
}

/* Lets the row behind the last winner play. */
static inline BfStatus
play_row(BfMerge *m, uint32_t input, BfError *err)
{
	const Input *in = &m->inputs[input];
	const BfLane *lanes = in->reader.out.lanes;
	Code winner = input;
	Difference d;

	if (rows_differ(m->order, 0, lanes, in->row - 1, lanes, in->row, &d))
		winner = code_of(d.place, d.words[1], input);
	for (uint32_t node = (input + (uint32_t) m->n) / 2; node > 0; node /= 2)
	{
		const Code other = m->tree[node];
		const Code swap = (winner ^ other) & -(Code) (other < winner);

		if (BF_UNLIKELY((winner ^ other) >> INPUT_BITS == 0) && winner >> INPUT_BITS != 0)
		{
			const uint32_t place = PLACE_FIRST - (uint32_t) (other >> PLACE_SHIFT);
			Code decided = winner;

			BF_TRY(decide(m, place / PLACES_PER_KEY, &decided, &m->tree[node], err));
			winner = decided;
			continue;
		}
		m->tree[node] = other ^ swap;
		winner ^= swap;
	}
	m->tree[0] = winner;
	return BF_OK;
}

/* The merge ----------------------------------------------------------------------------------- */

BfStatus
bf_merge_new(BfArena *a, const BfMerging *how, BfMerge **out, BfError *err)
{
	const BfShape shape = how->shape;
	const int32_t n = how->n_runs;
	BfMerge *m;

	BF_NEW(a, m, 1, err);
	m->order = how->order;
	m->shape = shape;
	m->from = how->from;
	m->to = how->to;
	m->n = n;
	BF_NEW(a, m->inputs, n, err);
	BF_NEW(a, m->tree, n, err);
	BF_TRY(bf_fetcher_init(a, shape.n_lanes, &m->out, err));
	for (int32_t i = 0; i < n; i++)
	{
		m->tree[i] = CODE_NONE;
		m->inputs[i].run = how->runs[i];
		BF_TRY(bf_tape_reader_init(a, shape.n_lanes, &m->inputs[i].reader, err));
	}
	for (int32_t i = 0; i < n; i++)
		BF_TRY(play_block(m, (uint32_t) i, err));
	*out = m;
	return BF_OK;
}

static BfStatus
gather_lane(BfMerge *m, int32_t lane, int32_t n, BfError *err)
{
	const BfLaneKind kind = m->shape.kinds[lane];
	BfLaneRoom *room = &m->out.rooms[lane];
	bool has_nulls = false;
	bool absent = true;

	for (const Input *in = m->inputs; in < m->inputs + m->n; in++)
	{
		has_nulls |= in->n > 0 && in->reader.out.lanes[lane].valid != NULL;
		absent &= in->n == 0 || bf_lane_is_absent(&in->reader.out.lanes[lane]);
	}
	m->out.lanes[lane] = bf_lane_nulls(kind);
	if (absent)
		return BF_OK;
	BF_TRY(bf_lane_need_room(m->out.arena, kind, room, err));
	memset(room->valid, 0xff, sizeof room->valid);
	for (int32_t i = 0; i < n; i++)
	{
		const BfLane *from = &m->inputs[m->sources[i]].reader.out.lanes[lane];

		if (kind == BF_LANE_BYTES)
			((BfView *) room->data)[i] = bf_lane_view(from, m->rows[i]);
		else
			memcpy((int64_t *) room->data + i, from->data.ints + m->rows[i], sizeof(int64_t));
		if (has_nulls)
			room->valid[i / 64] ^= (uint64_t) !bf_valid(from->valid, m->rows[i]) << i % 64;
	}
	m->out.lanes[lane] = bf_lane_close(room, kind, n);
	return BF_OK;
}

BfStatus
bf_merge_next(BfMerge *m, const BfChunk **out, BfError *err)
{
	int32_t n = 0;

	if (m->has_ended)
		BF_TRY(play_block(m, (uint32_t) *m->tree, err));
	for (m->has_ended = false; n < BF_BATCH_ROWS && !m->has_ended && input_of(m, *m->tree)->n > 0;
		 n++)
	{
		Input *in = input_of(m, *m->tree);

		m->sources[n] = (uint16_t) *m->tree;
		m->rows[n] = (uint16_t) in->row++;
		m->has_ended = in->row == in->n;
		if (!m->has_ended)
			BF_TRY(play_row(m, (uint32_t) *m->tree, err));
	}
	for (int32_t lane = 0; n > 0 && lane < m->shape.n_lanes; lane++)
		BF_TRY(gather_lane(m, lane, n, err));
	bf_chunk_set(&m->out.chunk, m->out.lanes, n);
	*out = n > 0 ? &m->out.chunk : NULL;
	return bf_check_cancel(bf_arena_host(m->out.arena), err);
}
