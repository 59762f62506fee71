/*
 * engine/join/top_table.c: finds the first members of a span that a bound admits; see top.h.
 */
#include "engine/join/ranks.h"
#include "engine/join/top_internal.h"

static inline void
skip_matches(const BfJoinRanks *r, BfiTopMatches *m, int32_t n)
{
	if (r == NULL || r->descend)
		m->span.first += (uint32_t) n;
	else
		for (; n > 0 && m->span.first < m->span.end; n--)
			m->span.first =
				bfi_ranks_first(r, (BfJoinSpan){m->span.first + 1, m->span.end}, m->limit);
}

BfStatus
bfi_top_index(BfJoinTable *t, BfError *err)
{
	const BfJoinTop *top = t->how->top;

	if (top->bounded == BF_JOIN_NO_LANE)
		return BF_OK;
	BF_TRY(bfi_ranks_new(t, top->bounded, NULL, top->from_below, &t->ranks, err));
	return bfi_ranks_index(t->ranks, t, err);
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
static BfStatus
set_limits(const BfJoinTable *t, const BfChunk *chunk, uint64_t *rows, int64_t *limits,
		   BfError *err)
{
	const BfJoinTop *top = t->how->top;

	bfi_top_drop_nulls(chunk, top->bound, rows);
	BF_TRY(bfi_ranks_limits(t->ranks, &chunk->lanes[top->bound], rows, chunk->n, limits, err));
	if (top->strict)
		BF_EACH_ROW(rows, chunk->n, {
			if (limits[i] == INT64_MIN)
				bf_validity_set(rows, (int32_t) i, false);
			else
				limits[i]--;
		});
	return BF_OK;
}

BfStatus
bfi_top_find(const BfJoinTable *t, const BfChunk *chunk, const uint32_t *heads, uint64_t *rows,
			 BfiTopMatches *matches, BfError *err)
{
	const BfJoinTop *top = t->how->top;
	const BfJoinRanks *r = t->ranks;
	int64_t limits[BF_BATCH_ROWS];

	if (r != NULL)
		BF_TRY(set_limits(t, chunk, rows, limits, err));
	BF_EACH_ROW(rows, chunk->n, {
		BfiTopMatches *m = &matches[i];

		*m = ((BfiTopMatches){t->spans[heads[i]], r != NULL ? limits[i] : 0, top->count});
		if (r != NULL)
			m->span.first = bfi_ranks_first(r, m->span, m->limit);
		skip_matches(r, m, top->offset);
		rows[i / 64] ^= (uint64_t) (m->span.first >= m->span.end) << i % 64;
	});
	return BF_OK;
}
