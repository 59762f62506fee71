/*
 * engine/sort/merge.c: see merge.h.
 *
 * A tree of losers finds the next row. Most matches are decided by the ranks of the first key. A
 * chunk ends with the last row of any run's block, since its texts lie in that block.
 */
#include "engine/sort/merge.h"

#include "engine/compute/top.h"

typedef struct Input
{
	BfRun run; /* what is left of it */
	BfTapeReader reader;
	int32_t row;
	int32_t n; /* of its block; 0: it has ended */
	int64_t *ranks;
} Input;

/* A run, and the rank of its next row. */
typedef struct Player
{
	int64_t rank;
	int32_t input;
} Player;

struct BfMerge
{
	BfOrder order;
	BfShape shape;
	int32_t n;
	Input *inputs;
	Player *tree;	/* the winner, and then the loser of each match */
	bool has_ended; /* the winner's block has */
	BfFetcher out;
	uint16_t sources[BF_BATCH_ROWS];
	uint16_t rows[BF_BATCH_ROWS];
};

static BfStatus
load_block(const BfMerge *m, Input *in, BfError *err)
{
	const BfSortKey *key = m->order.keys;
	const BfTape *tape = in->run.tape;

	in->row = in->n = 0;
	in->ranks[0] = INT64_MAX;
	if (in->run.first == in->run.end)
		return BF_OK;
	BF_TRY(bf_tape_read(&in->reader, tape->shape.spool, bf_tape_block(tape, in->run.first++), err));
	in->n = in->reader.out.chunk.n;
	if (m->order.n_keys == 0 || key->collation != NULL)
		memset(in->ranks, 0, (size_t) in->n * sizeof *in->ranks);
	else
		bf_top_ranks(&(BfTop){.descending = key->descending, .nulls_first = key->nulls_first},
					 &in->reader.out.lanes[key->lane], in->n, in->ranks);
	return BF_OK;
}

static BfStatus
break_tie(const BfMerge *m, int32_t a, int32_t b, bool *first_wins, BfError *err)
{
	const Input *x = &m->inputs[a];
	const Input *y = &m->inputs[b];
	int order = (x->n == 0) - (y->n == 0);

	if (x->n > 0 && y->n > 0)
		BF_TRY(bf_order_compare(m->order, x->reader.out.lanes, x->row, y->reader.out.lanes, y->row,
								&order, err));
	*first_wins = order < 0 || (order == 0 && a < b);
	return BF_OK;
}

/* Lets a run play up to the root. While the tree is being filled, it stops at an empty node. */
static inline BfStatus
play(BfMerge *m, int32_t input, BfError *err)
{
	Player winner = {m->inputs[input].ranks[m->inputs[input].row], input};
	int32_t node = (input + m->n) / 2;

	for (; node > 0 && m->tree[node].input >= 0; node /= 2)
	{
		const Player both[2] = {winner, m->tree[node]};
		bool loses = both[1].rank < winner.rank;

		if (BF_UNLIKELY(both[1].rank == winner.rank))
			BF_TRY(break_tie(m, both[1].input, winner.input, &loses, err));
		winner = both[loses];
		m->tree[node] = both[!loses];
	}
	m->tree[node] = winner;
	return BF_OK;
}

BfStatus
bf_merge_new(BfArena *a, BfOrder order, BfShape shape, const BfRun *runs, int32_t n, BfMerge **out,
			 BfError *err)
{
	BfMerge *m;

	BF_NEW(a, m, 1, err);
	m->order = order;
	m->shape = shape;
	m->n = n;
	BF_NEW(a, m->inputs, n, err);
	BF_NEW(a, m->tree, n, err);
	BF_TRY(bf_fetcher_init(a, shape.n_lanes, &m->out, err));
	for (int32_t i = 0; i < n; i++)
	{
		m->tree[i].input = -1;
		m->inputs[i].run = runs[i];
		BF_NEW_RAW(a, m->inputs[i].ranks, runs[i].tape->shape.block_rows, err);
		BF_TRY(bf_tape_reader_init(a, shape.n_lanes, &m->inputs[i].reader, err));
		BF_TRY(load_block(m, &m->inputs[i], err));
	}
	for (int32_t i = 0; i < n; i++)
		BF_TRY(play(m, i, err));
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
	{
		BF_TRY(load_block(m, &m->inputs[m->tree->input], err));
		BF_TRY(play(m, m->tree->input, err));
	}
	for (m->has_ended = false;
		 n < BF_BATCH_ROWS && !m->has_ended && m->inputs[m->tree->input].n > 0; n++)
	{
		Input *in = &m->inputs[m->tree->input];

		m->sources[n] = (uint16_t) m->tree->input;
		m->rows[n] = (uint16_t) in->row++;
		m->has_ended = in->row == in->n;
		if (!m->has_ended)
			BF_TRY(play(m, m->tree->input, err));
	}
	for (int32_t lane = 0; n > 0 && lane < m->shape.n_lanes; lane++)
		BF_TRY(gather_lane(m, lane, n, err));
	bf_chunk_set(&m->out.chunk, m->out.lanes, n);
	*out = n > 0 ? &m->out.chunk : NULL;
	return bf_check_cancel(bf_arena_host(m->out.arena), err);
}
