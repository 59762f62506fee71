/*
 * engine/join/top_table.c: finds the first members of a span that a bound admits; see top.h.
 *
 * Each member has a rank for its bounded value, and a bound admits the ranks up to a limit. If the
 * order begins with the bounded lane and leads away from the bound, the ranks of a span descend,
 * and a binary search finds the first match. For any other order, a tree has the least rank of each
 * 16 members, of each 256 and so on, and a search skips the blocks without a match.
 */
#include "engine/join/top_internal.h"

#define FANOUT 16
#define LEVELS_MAX 8

struct BfJoinRanks
{
	BfOrderer *orderer; /* has the rows in the order, while the spans are made */
	bool descend;
	int32_t n_levels;			 /* 0: there is no bound */
	int64_t *levels[LEVELS_MAX]; /* the first is by member */
	BfView *texts;				 /* the distinct bounded BYTES, ascending */
	uint32_t n_texts;
};

/* Ranks --------------------------------------------------------------------------------------- */

BfStatus
bfi_top_sort(BfJoinTable *t, const uint32_t **rows, BfError *err)
{
	BF_NEW(t->arena, t->ranks, 1, err);
	BF_TRY(bf_orderer_new(t->arena, t->how->top->order, &t->ranks->orderer, err));
	return bf_orderer_sort(t->ranks->orderer, t->columns, rows, err);
}

/* A text of the table has an odd rank, and any other lies between two of those. */
static int64_t
rank_of_text(const BfJoinRanks *r, BfView text)
{
	uint32_t low = 0;
	uint32_t high = r->n_texts;

	while (low < high)
	{
		const uint32_t middle = low + (high - low) / 2;
		const int order = bf_view_compare(r->texts[middle], text);

		if (order == 0)
			return 2 * (int64_t) middle + 1;
		*(order < 0 ? &low : &high) = middle + (order < 0);
	}
	return 2 * (int64_t) low;
}

static BfStatus
list_texts(BfJoinTable *t, BfError *err)
{
	const BfSortKey key = {.lane = t->how->top->bounded};
	BfJoinRanks *r = t->ranks;
	const uint32_t *rows;
	BfOrderer *orderer;

	BF_NEW_RAW(t->arena, r->texts, t->columns->n, err);
	BF_TRY(bf_orderer_new(t->arena, (BfOrder){1, &key}, &orderer, err));
	BF_TRY(bf_orderer_sort(orderer, t->columns, &rows, err));
	for (uint32_t i = 0; i + 1 < t->columns->n; i++)
	{
		const BfView text = bf_column_view(&t->columns->list[key.lane], rows[i]);

		if (r->n_texts == 0 || !bf_view_equal(text, r->texts[r->n_texts - 1]))
			r->texts[r->n_texts++] = text;
	}
	bf_orderer_release(orderer);
	return BF_OK;
}

static BfStatus
add_levels(BfJoinTable *t, uint32_t n, BfError *err)
{
	for (BfJoinRanks *r = t->ranks; n > FANOUT; n = (n + FANOUT - 1) / FANOUT, r->n_levels++)
	{
		const int64_t *below = r->levels[r->n_levels - 1];
		int64_t *least;

		BF_NEW_RAW(t->arena, least, n / FANOUT + 1, err);
		for (uint32_t i = 0; i < n; i++)
			if (i % FANOUT == 0 || below[i] < least[i / FANOUT])
				least[i / FANOUT] = below[i];
		r->levels[r->n_levels] = least;
	}
	return BF_OK;
}

BfStatus
bfi_top_index(BfJoinTable *t, BfError *err)
{
	const BfJoinTop *top = t->how->top;
	const BfSortKey *first = top->order.keys;
	const int64_t flip = top->from_below ? -1 : 0;
	const uint32_t n = t->columns->n - 1;
	BfJoinRanks *r = t->ranks;
	const BfColumn *c;

	bf_orderer_release(r->orderer);
	if (top->bounded == BF_JOIN_NO_LANE)
		return BF_OK;
	c = &t->columns->list[top->bounded];
	r->descend = top->order.n_keys > 0 && first->lane == top->bounded && first->collation == NULL &&
				 first->descending != top->from_below;
	if (c->kind == BF_LANE_BYTES)
		BF_TRY(list_texts(t, err));
	BF_NEW_RAW(t->arena, r->levels[0], n, err);
	r->n_levels = 1;
	for (uint32_t i = 0; i < n; i++)
	{
		if (i % BF_BATCH_ROWS == 0)
			BF_TRY(bf_check_cancel(bf_arena_host(t->arena), err));
		r->levels[0][i] = flip ^ (c->kind == BF_LANE_BYTES
									  ? rank_of_text(r, bf_column_view(c, t->members[i]))
									  : bf_lane_rank(c->kind, bf_column_words(c) + t->members[i]));
	}
	return r->descend ? BF_OK : add_levels(t, n, err);
}

/* Searching ----------------------------------------------------------------------------------- */

/* These two return the first position of a span whose rank is within the limit, or its end. */
static inline uint32_t
search_descending(const int64_t *ranks, BfJoinSpan span, int64_t limit)
{
	const int64_t *first = ranks + span.first;

	for (uint32_t n = span.end - span.first; n > 1; n -= n / 2)
		first += first[n / 2 - 1] > limit ? n / 2 : 0;
	return (uint32_t) (first - ranks) + (*first > limit);
}

static uint32_t
search_tree(const BfJoinRanks *r, int32_t level, BfJoinSpan span, int64_t limit)
{
	for (uint32_t at = span.first; at < span.end; at++)
	{
		if (at % FANOUT == 0 && span.end - at > FANOUT && level + 1 < r->n_levels)
			at =
				FANOUT * search_tree(r, level + 1,
									 (BfJoinSpan){at / FANOUT, (span.end - 1) / FANOUT + 1}, limit);
		if (at < span.end && r->levels[level][at] <= limit)
			return at;
	}
	return span.end;
}

static inline void
skip_matches(const BfJoinRanks *r, BfiTopMatches *m, int32_t n)
{
	if (r->n_levels == 0 || r->descend)
		m->span.first += (uint32_t) n;
	else
		for (; n > 0 && m->span.first < m->span.end; n--)
			m->span.first =
				search_tree(r, 0, (BfJoinSpan){m->span.first + 1, m->span.end}, m->limit);
}

bool
bfi_top_advance(const BfJoinTable *t, BfiTopMatches *m)
{
	if (--m->left == 0)
		return false;
	skip_matches(t->ranks, m, 1);
	return m->span.first < m->span.end;
}

/* Clears the rows whose bound admits nothing. */
static void
set_limits(const BfJoinTable *t, const BfChunk *chunk, uint64_t *rows, BfiTopMatches *matches)
{
	const BfJoinTop *top = t->how->top;
	const BfLane *bound = &chunk->lanes[top->bound];
	const int64_t flip = top->from_below ? -1 : 0;

	bfi_top_drop_nulls(chunk, top->bound, rows);
	if (bound->kind == BF_LANE_BYTES)
		BF_EACH_ROW(rows, chunk->n,
					matches[i].limit = flip ^ rank_of_text(t->ranks, bf_lane_view(bound, i)))
	else
		BF_EACH_ROW(rows, chunk->n,
					matches[i].limit = flip ^ bf_lane_rank(bound->kind, bound->data.ints + i));
	if (top->strict)
		BF_EACH_ROW(rows, chunk->n, {
			if (matches[i].limit == INT64_MIN)
				bf_validity_set(rows, (int32_t) i, false);
			else
				matches[i].limit--;
		});
}

void
bfi_top_find(const BfJoinTable *t, const BfChunk *chunk, const uint32_t *heads, uint64_t *rows,
			 BfiTopMatches *matches)
{
	const BfJoinTop *top = t->how->top;
	const BfJoinRanks r = *t->ranks;

	if (r.n_levels > 0)
		set_limits(t, chunk, rows, matches);
	BF_EACH_ROW(rows, chunk->n, {
		BfiTopMatches *m = &matches[i];

		m->span = t->spans[heads[i]];
		m->left = top->count;
		if (r.n_levels > 0)
			m->span.first = r.descend ? search_descending(r.levels[0], m->span, m->limit)
									  : search_tree(&r, 0, m->span, m->limit);
		skip_matches(&r, m, top->offset);
		rows[i / 64] ^= (uint64_t) (m->span.first >= m->span.end) << i % 64;
	});
}
