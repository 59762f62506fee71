/*
 * engine/join/ranks.c: see ranks.h.
 */
#include "engine/join/ranks.h"

#include "base/minmax.h"
#include "base/owner.h"
#include "engine/sort/order.h"

#define FANOUT 16

/* Texts --------------------------------------------------------------------------------------- */

static BfStatus
compare(const BfJoinRanks *r, BfView a, BfView b, int *order, BfError *err)
{
	return bf_order_compare_texts(&(BfSortKey){.collation = r->collation}, a, b, order, err);
}

static BfStatus
call_for_texts(const BfJoinRanks *r, BfOwnerCall call, void *arg, BfError *err)
{
	return r->collation != NULL && r->collation->needs_owner ? bf_owner_call(call, arg, err)
															 : call(arg, err);
}

static uint64_t
word_of(const BfJoinRanks *r, BfView text)
{
	return bf_order_text_word(text, BF_MIN(r->n_common_bytes, text.len));
}

/* Returns about how many texts of the table would come before the text in the order of bytes. */
static uint32_t
guess_place(const BfJoinRanks *r, BfView text)
{
	const uint64_t word = word_of(r, text);
	uint32_t place = 0;

	for (uint32_t n = r->n_texts; n > 1; n -= n / 2)
		place += r->words[place + n / 2] < word ? n / 2 : 0;
	return place + 1;
}

/* A text of the table has an odd rank, and any other lies between two of those. A collation is slow
 * and mostly agrees with the bytes, so the search begins on both sides of their guess. */
static BfStatus
rank_text(const BfJoinRanks *r, BfView text, int64_t *rank, BfError *err)
{
	const uint32_t guess = guess_place(r, text);
	uint32_t low = 0;
	uint32_t high = r->n_texts;
	int order = 1;

	while (low < high && order != 0)
	{
		const uint32_t next =
			low <= guess && guess <= high ? BF_MIN(guess, high - 1) : low + (high - low) / 2;

		BF_TRY(compare(r, r->texts[next], text, &order, err));
		*(order <= 0 ? &low : &high) = next + (order <= 0);
	}
	*rank = 2 * (int64_t) low - (order == 0);
	return BF_OK;
}

typedef struct Listing
{
	BfJoinRanks *ranks;
	const BfJoinTable *table;
	const BfColumn *column;
	const uint32_t *sorted;
	uint32_t *places; /* by row: the position of its text in the list */
} Listing;

static BfStatus
list_sorted_texts(void *listing, BfError *err)
{
	const Listing *l = listing;
	BfJoinRanks *r = l->ranks;

	for (uint32_t i = 0; i + 1 < l->table->columns->n; i++)
	{
		const uint32_t row = l->sorted[i];
		int order = 1;

		if (i % BF_BATCH_ROWS == 0)
			BF_TRY(bf_check_cancel(bf_arena_host(l->table->arena), err));
		if (!bf_column_valid(l->column, row))
			continue;
		if (r->n_texts > 0)
			BF_TRY(
				compare(r, r->texts[r->n_texts - 1], bf_column_view(l->column, row), &order, err));
		if (order != 0)
			r->texts[r->n_texts++] = bf_column_view(l->column, row);
		l->places[row] = r->n_texts - 1;
	}
	return BF_OK;
}

static BfStatus
list_words(BfJoinRanks *r, BfArena *a, BfError *err)
{
	r->n_common_bytes = r->n_texts > 0 ? r->texts[0].len : 0;
	for (uint32_t i = 1; i < r->n_texts; i++)
	{
		const BfView text = r->texts[i];
		uint32_t n = 0;

		while (n < BF_MIN(r->n_common_bytes, text.len) && text.ptr[n] == r->texts[0].ptr[n])
			n++;
		r->n_common_bytes = n;
	}
	BF_NEW_RAW(a, r->words, r->n_texts, err);
	for (uint32_t i = 0; i < r->n_texts; i++)
		r->words[i] = word_of(r, r->texts[i]);
	return BF_OK;
}

static BfStatus
list_texts(BfJoinRanks *r, const BfJoinTable *t, int32_t lane, const uint32_t **places,
		   BfError *err)
{
	const BfSortKey key = {lane, .collation = r->collation};
	Listing l = {r, t, .column = &t->columns->list[lane]};
	BfOrderer *orderer;

	BF_NEW_RAW(t->arena, r->texts, t->columns->n, err);
	BF_NEW_RAW(t->arena, l.places, t->columns->n, err);
	BF_TRY(bf_orderer_new(t->arena, (BfOrder){1, &key}, &orderer, err));
	BF_TRY(bf_orderer_sort(orderer, t->columns, &l.sorted, err));
	BF_TRY(call_for_texts(r, list_sorted_texts, &l, err));
	bf_orderer_release(orderer);
	*places = l.places;
	return list_words(r, t->arena, err);
}

/* The index ----------------------------------------------------------------------------------- */

BfStatus
bfi_ranks_new(const BfJoinTable *t, int32_t lane, const BfCollation *collation, bool from_below,
			  BfJoinRanks **out, BfError *err)
{
	const BfColumn *c = &t->columns->list[lane];
	const uint32_t n = t->columns->n - 1;
	const uint32_t *places = NULL;
	BfJoinRanks *r;

	BF_NEW(t->arena, r, 1, err);
	*r = (BfJoinRanks){collation, from_below ? -1 : 0, .n_levels = 1, .least = INT64_MAX,
					   .greatest = INT64_MIN};
	*out = r;
	if (c->kind == BF_LANE_BYTES)
		BF_TRY(list_texts(r, t, lane, &places, err));
	BF_NEW_RAW(t->arena, r->levels[0], n, err);
	for (uint32_t i = 0; i < n; i++)
	{
		const uint32_t row = t->members[i];

		if (i % BF_BATCH_ROWS == 0)
			BF_TRY(bf_check_cancel(bf_arena_host(t->arena), err));
		r->levels[0][i] = !bf_column_valid(c, row) ? INT64_MIN
						  : places != NULL
							  ? r->flip ^ (2 * (int64_t) places[row] + 1)
							  : r->flip ^ bf_lane_rank(c->kind, bf_column_words(c) + row);
	}
	for (uint32_t i = t->spans[0].end; i < n; i++)
	{
		r->least = BF_MIN(r->least, r->levels[0][i]);
		r->greatest = BF_MAX(r->greatest, r->levels[0][i]);
	}
	return BF_OK;
}

static bool
spans_descend(const BfJoinTable *t, const int64_t *ranks)
{
	for (const BfJoinSpan *span = t->spans + 1; span < t->spans + t->columns->n; span++)
		for (uint32_t i = span->first + 1; i < span->end; i++)
			if (ranks[i] > ranks[i - 1])
				return false;
	return true;
}

BfStatus
bfi_ranks_index(BfJoinRanks *r, const BfJoinTable *t, BfError *err)
{
	r->descend = spans_descend(t, r->levels[0]);
	for (uint32_t n = t->columns->n - 1; !r->descend && n > FANOUT; n = (n + FANOUT - 1) / FANOUT)
	{
		const int64_t *below = r->levels[r->n_levels - 1];
		int64_t *least;

		BF_NEW_RAW(t->arena, least, n / FANOUT + 1, err);
		for (uint32_t i = 0; i < n; i++)
			if (i % FANOUT == 0 || below[i] < least[i / FANOUT])
				least[i / FANOUT] = below[i];
		r->levels[r->n_levels++] = least;
	}
	return BF_OK;
}

/* Searching ----------------------------------------------------------------------------------- */

typedef struct Limiting
{
	const BfJoinRanks *ranks;
	const BfLane *lane;
	const uint64_t *rows;
	int32_t n;
	int64_t *limits;
} Limiting;

/* Neighbours are often equal, and a collation's comparisons are slow. */
static BfStatus
limit_texts(void *limiting, BfError *err)
{
	const Limiting *l = limiting;
	int64_t rank = 0;

	for (int32_t row = -1, last = -1; (row = bf_bits_next(l->rows, l->n, row + 1)) >= 0; last = row)
	{
		const BfView text = bf_lane_view(l->lane, row);

		if (last < 0 || !bf_view_equal(text, bf_lane_view(l->lane, last)))
			BF_TRY(rank_text(l->ranks, text, &rank, err));
		l->limits[row] = l->ranks->flip ^ rank;
	}
	return BF_OK;
}

BfStatus
bfi_ranks_limits(const BfJoinRanks *r, const BfLane *lane, const uint64_t *rows, int32_t n,
				 int64_t *limits, BfError *err)
{
	if (lane->kind == BF_LANE_BYTES)
		return call_for_texts(r, limit_texts, &(Limiting){r, lane, rows, n, limits}, err);
	BF_EACH_ROW(rows, n, limits[i] = r->flip ^ bf_lane_rank(lane->kind, lane->data.ints + i));
	return BF_OK;
}

uint32_t
bfi_ranks_search_tree(const BfJoinRanks *r, int32_t level, BfJoinSpan span, int64_t limit)
{
	for (uint32_t at = span.first; at < span.end; at++)
	{
		if (at % FANOUT == 0 && span.end - at > FANOUT && level + 1 < r->n_levels)
			at = FANOUT *
				 bfi_ranks_search_tree(
					 r, level + 1, (BfJoinSpan){at / FANOUT, (span.end - 1) / FANOUT + 1}, limit);
		if (at < span.end && r->levels[level][at] <= limit)
			return at;
	}
	return span.end;
}
