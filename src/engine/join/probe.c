/*
 * engine/join/probe.c: joins chunks of the probe side with one table; see join.h.
 *
 * If each key has one row, the chunk's rows stay where they are, and only the build side's columns
 * are fetched. Otherwise pairs of rows are listed, a chunk of them at a time, so the work follows
 * the number of pairs however they are spread. The rows that come out by themselves follow.
 */
#include "base/minmax.h"
#include "engine/join/top_internal.h"

/* The matches of a dictionary's entries are remembered up to this size. */
#define ENTRIES_MAX 65536
/* A list of pairs ends after so many steps through scattered candidates, even if it is empty. */
#define STEPS_MAX (4 * BF_BATCH_ROWS)

typedef enum Phase
{
	PHASE_DONE,
	PHASE_IN_PLACE,
	PHASE_PAIRS,
	PHASE_ROWS
} Phase;

/* Rows of both sides, from which lanes are made. */
typedef struct Pairs
{
	int32_t n;
	const uint16_t *probe; /* NULL: the chunk's rows in place, or without a chunk none */
	const uint32_t *build; /* NULL: none */
	bool may_lack;
} Pairs;

struct BfiProber
{
	const BfJoining *how;
	const BfiJoinBuild *build;
	const BfOperator *join;
	BfEvaluator *evaluator; /* NULL: there is no test */
	BfFetcher tested;
	BfFetcher out;
	BfBuffer *entries;	/* uint32_t by code of the one key: its match plus 1; 0: not looked up */
	uint64_t epochs[2]; /* of that dictionary, and of the table */
	/* The members that belong to the current chunk. */
	Phase phase;
	const BfJoinTable *table;
	const BfChunk *chunk;
	BfiJoinPass pass;
	uint64_t open[BF_VALIDITY_WORDS]; /* rows that have further candidates */
	uint64_t matched[BF_VALIDITY_WORDS];
	int32_t row;	 /* from which candidates are listed next */
	uint32_t quota;	 /* candidates of each row in this round */
	uint32_t *heads; /* by row: the table's first row of its key */
	BfJoinSpan
		*spans; /* by row: its candidates that are left; NULL until needed, as are the next */
	uint16_t *probe_rows;
	uint32_t *build_rows;
	int64_t *limits;		/* by row: that of the table's `ranks`; only a range join has them */
	BfiTopMatches *matches; /* by row; only a top join has them */
};

BfStatus
bfi_prober_new(BfArena *a, BfOperator *join, const BfiJoinBuild *build, BfiProber **out,
			   BfError *err)
{
	BfiProber *p;

	BF_NEW(a, p, 1, err);
	p->how = build->how;
	p->build = build;
	p->join = join;
	*out = p;
	BF_NEW_RAW(a, p->heads, BF_BATCH_ROWS, err);
	if (p->how->top != NULL)
		BF_NEW_RAW(a, p->matches, BF_BATCH_ROWS, err);
	if (p->how->range != NULL)
		BF_NEW_RAW(a, p->limits, BF_BATCH_ROWS, err);
	BF_TRY(bf_buffer_new(a, SIZE_MAX, &p->entries, err));
	if (p->how->test.has_condition)
		BF_TRY(bf_evaluator_new(a, &p->how->test, &join->count, &p->evaluator, err));
	BF_TRY(bf_fetcher_init(a, p->how->n_tested, &p->tested, err));
	return bf_fetcher_init(a, p->how->n_outputs, &p->out, err);
}

/* Lanes --------------------------------------------------------------------------------------- */

static BfStatus
make_mark(const BfiProber *p, BfLaneRoom *room, BfLane *out, BfError *err)
{
	const BfChunk *c = p->chunk;
	const bool asks_keys = p->how->null_aware && p->build->has_rows;

	BF_TRY(bf_lane_need_room(p->out.arena, BF_LANE_INT, room, err));
	for (int32_t i = 0; i < c->n; i++)
		((int64_t *) room->data)[i] = bf_valid(p->matched, i);
	for (int32_t w = 0; asks_keys && w < bf_lane_words(c->n); w++)
		room->valid[w] =
			p->matched[w] |
			(p->build->has_null_key ? 0 : bf_lane_valid(&c->lanes[p->how->probe_keys[0]], w));
	*out = (BfLane){BF_LANE_INT, asks_keys ? room->valid : NULL, .data.raw = room->data, .high = 1};
	return BF_OK;
}

static BfStatus
make_lanes(const BfiProber *p, const BfJoinLane *wanted, int32_t n_wanted, Pairs pairs,
		   BfFetcher *f, BfError *err)
{
	for (int32_t i = 0; i < n_wanted; i++)
	{
		const int32_t lane = wanted[i].lane;

		if (wanted[i].of_build ? pairs.build == NULL : p->chunk == NULL)
			f->lanes[i] = bf_lane_nulls(p->join->inputs[wanted[i].of_build]->shape.kinds[lane]);
		else if (wanted[i].of_build)
			BF_TRY(bf_column_fetch(f->arena, &p->table->columns->list[lane], pairs.build, pairs.n,
								   pairs.may_lack, &f->rooms[i], &f->lanes[i], err));
		else if (lane == BF_JOIN_MARK)
			BF_TRY(make_mark(p, &f->rooms[i], &f->lanes[i], err));
		else if (pairs.probe == NULL)
			f->lanes[i] = p->chunk->lanes[lane];
		else
			BF_TRY(bf_lane_gather(f->arena, &p->chunk->lanes[lane], pairs.probe, pairs.n,
								  &f->rooms[i], &f->lanes[i], err));
	}
	bf_chunk_set(&f->chunk, f->lanes, pairs.n);
	return BF_OK;
}

static BfStatus
give(BfiProber *p, Pairs pairs, const BfChunk **out, BfError *err)
{
	*out = pairs.n > 0 ? &p->out.chunk : &bf_empty_chunk;
	return pairs.n > 0 ? make_lanes(p, p->how->outputs, p->how->n_outputs, pairs, &p->out, err)
					   : BF_OK;
}

/* Gives these rows of the chunk, with the table's rows in `build` if that is not NULL. */
static BfStatus
give_in_place(BfiProber *p, const uint64_t *rows, const uint32_t *build, const BfChunk **out,
			  BfError *err)
{
	const int32_t n = p->chunk->n;
	const int32_t n_selected = bf_validity_count(rows, n);
	Pairs pairs = {n, NULL, build, p->how->probe_rows == BF_JOIN_UNMATCHED};
	uint16_t list[BF_BATCH_ROWS];
	uint32_t matches[BF_BATCH_ROWS];

	if (n_selected >= n / 2 + 1 || p->how->probe_rows == BF_JOIN_MARKED)
	{
		BF_TRY(give(p, pairs, out, err));
		memcpy(p->out.chunk.rows, rows, (size_t) bf_lane_words(n) * sizeof *rows);
		p->out.chunk.n_selected = n_selected;
		return BF_OK;
	}
	pairs.n = bf_bits_list(rows, n, list);
	pairs.probe = list;
	for (int32_t i = 0; build != NULL && i < pairs.n; i++)
		matches[i] = build[list[i]];
	pairs.build = build != NULL ? matches : NULL;
	return give(p, pairs, out, err);
}

/* Leaves the pairs that pass in p->tested.chunk. `rows`: those to be tested; NULL: all. */
static BfStatus
test_pairs(BfiProber *p, Pairs pairs, const uint64_t *rows, BfError *err)
{
	BF_TRY(make_lanes(p, p->how->tested, p->how->n_tested, pairs, &p->tested, err));
	if (rows != NULL)
		memcpy(p->tested.chunk.rows, rows, (size_t) bf_lane_words(pairs.n) * sizeof *rows);
	bf_chunk_recount(&p->tested.chunk);
	BF_TRY(bf_evaluate(p->evaluator, &p->tested.chunk, NULL, err));
	return bf_evaluator_check(p->evaluator, err);
}

/* Keys ---------------------------------------------------------------------------------------- */

/* Only the first row of each entry is looked up. */
static BfStatus
find_by_entries(BfiProber *p, const BfLane *key, int32_t n, BfError *err)
{
	uint64_t fresh[BF_VALIDITY_WORDS] = {0};
	const uint32_t *codes = key->codes;
	uint32_t *known;

	if (p->epochs[0] != key->epoch || p->epochs[1] != p->table->epoch)
		p->entries->len = 0;
	p->epochs[0] = key->epoch;
	p->epochs[1] = p->table->epoch;
	BF_TRY(bf_buffer_grow(p->entries, (size_t) key->n_entries * sizeof *known, err));
	known = (uint32_t *) (void *) p->entries->data;
	BF_EACH_ROW(
		p->open, n, if (known[codes[i]] == 0) {
			known[codes[i]] = 1;
			bf_validity_set(fresh, (int32_t) i, true);
		});
	bf_join_table_find(p->table, &key, fresh, n, p->heads);
	BF_EACH_ROW(fresh, n, known[codes[i]] += p->heads[i]);
	BF_EACH_ROW(p->open, n, {
		p->heads[i] = known[codes[i]] - 1;
		p->open[i / 64] ^= (uint64_t) (p->heads[i] == 0) << i % 64;
	});
	return BF_OK;
}

static BfStatus
find_candidates(BfiProber *p, BfError *err)
{
	const BfJoinTable *t = p->table;
	const BfChunk *c = p->chunk;

	if (p->spans == NULL)
	{
		BF_NEW_RAW(p->out.arena, p->spans, BF_BATCH_ROWS, err);
		BF_NEW_RAW(p->out.arena, p->probe_rows, BF_BATCH_ROWS, err);
		BF_NEW_RAW(p->out.arena, p->build_rows, BF_BATCH_ROWS, err);
	}
	if (t->spans == NULL)
		BF_EACH_ROW(p->open, c->n, p->spans[i] = ((BfJoinSpan){p->heads[i], p->heads[i] + 1}))
	else
		BF_EACH_ROW(p->open, c->n, p->spans[i] = t->spans[p->heads[i]]);
	if (t->spans != NULL && p->how->range != NULL)
		BF_TRY(bfi_range_find(t, c, p->open, p->spans, p->limits, err));
	p->row = 0;
	/* Where one match settles a row, the first few candidates of all rows are tried first. */
	p->quota = p->how->pairs || p->how->build_rows != BF_JOIN_NONE ? UINT32_MAX : 1;
	return BF_OK;
}

/* A single match takes the place of its key's first row. */
static BfStatus
find_top_matches(BfiProber *p, BfError *err)
{
	const int32_t n = p->chunk->n;

	BF_TRY(bfi_top_find(p->table, p->chunk, p->heads, p->open, p->matches, err));
	p->phase = p->how->top->count == 1 ? PHASE_IN_PLACE : PHASE_PAIRS;
	if (p->phase == PHASE_PAIRS)
		return find_candidates(p, err);
	memset(p->heads, 0, (size_t) n * sizeof *p->heads);
	BF_EACH_ROW(p->open, n, p->heads[i] = p->table->members[p->matches[i].span.first]);
	return BF_OK;
}

BfStatus
bfi_prober_begin(BfiProber *p, const BfJoinTable *t, const BfChunk *chunk, BfiJoinPass pass,
				 BfError *err)
{
	const BfLane *keys[BF_JOIN_KEYS_MAX];

	p->table = t;
	p->chunk = chunk;
	p->pass = pass;
	memset(p->matched, 0, sizeof p->matched);
	(void) bf_join_keys(chunk, p->how->probe_keys, p->how->n_keys, keys, p->open);
	if (p->how->n_keys == 1 && keys[0]->codes != NULL && keys[0]->n_entries <= ENTRIES_MAX)
		BF_TRY(find_by_entries(p, keys[0], chunk->n, err));
	else
		bf_join_table_find(t, keys, p->open, chunk->n, p->heads);
	if (p->how->top != NULL)
		return find_top_matches(p, err);
	p->phase = t->spans == NULL && pass.matched == NULL &&
					   (p->evaluator == NULL || bf_validity_count(p->open, chunk->n) > chunk->n / 2)
				   ? PHASE_IN_PLACE
				   : PHASE_PAIRS;
	return p->phase == PHASE_PAIRS ? find_candidates(p, err) : BF_OK;
}

/* Results ------------------------------------------------------------------------------------- */

static BfStatus
give_rows(BfiProber *p, const BfChunk **out, BfError *err)
{
	const BfChunk *c = p->chunk;
	const BfJoinRows which = p->how->probe_rows;
	uint64_t rows[BF_VALIDITY_WORDS];

	p->phase = PHASE_DONE;
	for (int32_t w = 0; w < bf_lane_words(c->n); w++)
	{
		if (p->pass.matched != NULL)
			p->matched[w] = p->pass.matched[w] |= p->matched[w];
		rows[w] = c->rows[w] & (which == BF_JOIN_MARKED	   ? UINT64_MAX
								: which == BF_JOIN_MATCHED ? p->matched[w]
														   : ~p->matched[w]);
	}
	return which != BF_JOIN_NONE && p->pass.is_last ? give_in_place(p, rows, NULL, out, err)
													: BF_OK;
}

static BfStatus
join_in_place(BfiProber *p, const BfChunk **out, BfError *err)
{
	const int32_t n = p->chunk->n;

	memcpy(p->matched, p->open, (size_t) bf_lane_words(n) * sizeof *p->open);
	if (p->evaluator != NULL)
	{
		BF_TRY(test_pairs(p, (Pairs){n, NULL, p->heads, false}, p->open, err));
		memcpy(p->matched, p->tested.chunk.rows, (size_t) bf_lane_words(n) * sizeof *p->open);
		BF_EACH_ROW(p->open, n, p->heads[i] &= -(uint32_t) bf_valid(p->matched, (int32_t) i));
	}
	if (p->table->matched != NULL)
		BF_EACH_ROW(p->matched, n, bf_join_table_mark_matched(p->table, p->heads[i]));
	if (!p->how->pairs)
		return give_rows(p, out, err);
	p->phase = PHASE_DONE;
	return give_in_place(p, p->how->probe_rows == BF_JOIN_UNMATCHED ? p->chunk->rows : p->matched,
						 p->heads, out, err);
}

/* These two list the candidates of p->row from position n on, up to `end`, and return the new n. */
static inline uint32_t
list_adjacent(BfiProber *p, uint32_t n, uint32_t end)
{
	const uint32_t *members = p->table->members;
	BfJoinSpan *span = &p->spans[p->row];
	const uint32_t taken = BF_MIN(span->end - span->first, end - n);

	for (uint32_t i = span->first; i < span->first + taken; i++, n++)
	{
		p->probe_rows[n] = (uint16_t) p->row;
		p->build_rows[n] = members != NULL ? members[i] : i;
	}
	span->first += taken;
	return n;
}

/* It passes over the members that end too early, and those of which no further match is wanted. */
static inline uint32_t
list_scattered(BfiProber *p, uint32_t n, uint32_t end, int32_t *steps)
{
	const BfJoinTable *t = p->table;
	BfJoinSpan span = p->spans[p->row];

	for (; span.first < span.end && n < end && *steps < STEPS_MAX; ++*steps)
		if (t->ranks != NULL && t->ranks->levels[0][span.first] > p->limits[p->row])
			span.first = bfi_ranks_first(t->ranks, span, p->limits[p->row]);
		else if (t->skips != NULL && bf_join_table_is_matched(t, t->members[span.first]))
			span.first = bf_join_table_skip_matched(t, span);
		else
		{
			p->probe_rows[n] = (uint16_t) p->row;
			p->build_rows[n++] = t->members[span.first++];
		}
	p->spans[p->row] = span;
	return n;
}

/* Returns the number of pairs. After the last row of a round, p->row is 0 again. */
static int32_t
list_pairs(BfiProber *p)
{
	const BfJoinTable *t = p->table;
	const bool is_scattered = t->skips != NULL || (t->ranks != NULL && !t->ranks->descend);
	int32_t steps = 0;
	uint32_t n = 0;

	while (n < BF_BATCH_ROWS && steps < STEPS_MAX &&
		   (p->row = bf_bits_next(p->open, p->chunk->n, p->row)) >= 0)
	{
		const uint32_t end = n + BF_MIN(p->quota, BF_BATCH_ROWS - n);
		bool is_done;

		n = is_scattered ? list_scattered(p, n, end, &steps) : list_adjacent(p, n, end);
		is_done = p->spans[p->row].first == p->spans[p->row].end;
		if (is_done)
			bf_validity_set(p->open, p->row, false);
		p->row += is_done || p->quota != UINT32_MAX;
	}
	if (p->row < 0)
		p->quota = p->quota < BF_BATCH_ROWS ? p->quota * 4 : p->quota;
	p->row = p->row < 0 ? 0 : p->row;
	return (int32_t) n;
}

static int32_t
list_top_pairs(BfiProber *p)
{
	int32_t n = 0;

	for (; n < BF_BATCH_ROWS && (p->row = bf_bits_next(p->open, p->chunk->n, p->row)) >= 0; n++)
	{
		p->probe_rows[n] = (uint16_t) p->row;
		p->build_rows[n] = p->table->members[p->matches[p->row].span.first];
		if (!bfi_top_advance(p->table, &p->matches[p->row]))
			bf_validity_set(p->open, p->row, false);
	}
	return n;
}

static void
note_matches(BfiProber *p, int32_t n)
{
	const BfJoinTable *t = p->table;

	for (int32_t i = 0; p->how->probe_rows != BF_JOIN_NONE && i < n; i++)
		bf_validity_set(p->matched, p->probe_rows[i], true);
	for (int32_t i = 0; t->matched != NULL && i < n; i++)
		bf_join_table_mark_matched(t, p->build_rows[i]);
	for (int32_t w = 0; p->quota != UINT32_MAX && w < bf_lane_words(p->chunk->n); w++)
		p->open[w] &= ~p->matched[w];
}

static BfStatus
join_pairs(BfiProber *p, const BfChunk **out, BfError *err)
{
	Pairs pairs = {p->how->top != NULL ? list_top_pairs(p) : list_pairs(p), p->probe_rows,
				   p->build_rows, false};

	if (p->evaluator != NULL && pairs.n > 0)
	{
		int32_t n = 0;

		BF_TRY(test_pairs(p, pairs, NULL, err));
		BF_EACH_ROW(p->tested.chunk.rows, pairs.n, {
			p->probe_rows[n] = p->probe_rows[i];
			p->build_rows[n++] = p->build_rows[i];
		});
		pairs.n = n;
	}
	note_matches(p, pairs.n);
	if (bf_bits_next(p->open, p->chunk->n, 0) < 0)
		p->phase = PHASE_ROWS;
	pairs.n *= p->how->pairs;
	return give(p, pairs, out, err);
}

BfStatus
bfi_prober_next(BfiProber *p, const BfChunk **out, BfError *err)
{
	*out = NULL;
	return p->phase == PHASE_IN_PLACE ? join_in_place(p, out, err)
		   : p->phase == PHASE_PAIRS  ? join_pairs(p, out, err)
		   : p->phase == PHASE_ROWS	  ? give_rows(p, out, err)
									  : BF_OK;
}

BfStatus
bfi_prober_build_rows(BfiProber *p, const BfJoinTable *t, int64_t *row, int64_t end,
					  const BfChunk **out, BfError *err)
{
	const bool wanted = p->how->build_rows == BF_JOIN_MATCHED;
	Pairs pairs = {0, NULL, p->heads, false};

	*out = NULL;
	if (*row >= end)
		return BF_OK;
	for (; *row < end && pairs.n < BF_BATCH_ROWS; ++*row)
	{
		p->heads[pairs.n] = (uint32_t) *row;
		pairs.n += bf_join_table_is_matched(t, (uint32_t) *row) == wanted;
	}
	p->table = t;
	p->chunk = NULL;
	return give(p, pairs, out, err);
}
