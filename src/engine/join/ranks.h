/*
 * engine/join/ranks.h: the index of one inequality over the members of a join's table, which top
 * joins and range joins search.
 *
 * Each member has a rank for its value, and a probe row's value admits the ranks up to a limit. If
 * the ranks of each span descend, a binary search finds the first member that is admitted.
 * Otherwise a tree has the least rank of each 16 members, of each 256 and so on, and a search skips
 * the blocks without a match.
 */
#ifndef BF_ENGINE_JOIN_RANKS_H
#define BF_ENGINE_JOIN_RANKS_H

#include "engine/join/table.h"

#define BFI_RANKS_LEVELS_MAX 8

struct BfJoinRanks
{
	const BfCollation *collation; /* of BYTES; borrowed; NULL means memcmp */
	int64_t flip;				  /* all bits are set if greater values have lower ranks */
	bool descend;
	int32_t n_levels;
	int64_t *levels[BFI_RANKS_LEVELS_MAX]; /* the first is by member */
	/* The extremes of the ranks of the members that a key leads to. */
	int64_t least;
	int64_t greatest;
	BfView *texts; /* the column's distinct BYTES, ascending */
	uint32_t n_texts;
	uint32_t n_common_bytes; /* with which all of them begin */
	uint64_t *words;		 /* by text: its next bytes, as in bf_order_text_word */
};

/*
 * Ranks the members of a table by a column. A probe row admits the values up to its own, or with
 * `from_below` those from its own on. It always admits NULL.
 */
extern BfStatus bfi_ranks_new(const BfJoinTable *t, int32_t lane, const BfCollation *collation,
							  bool from_below, BfJoinRanks **out, BfError *err) BF_MUST_CHECK;
/* Prepares the ranks for bfi_ranks_first. */
extern BfStatus bfi_ranks_index(BfJoinRanks *r, const BfJoinTable *t, BfError *err) BF_MUST_CHECK;
/* Sets the limit of each selected row of the lane, which must not be NULL. Any thread may call it.
 */
extern BfStatus bfi_ranks_limits(const BfJoinRanks *r, const BfLane *lane, const uint64_t *rows,
								 int32_t n, int64_t *limits, BfError *err) BF_MUST_CHECK;

extern uint32_t
bfi_ranks_search_tree(const BfJoinRanks *r, int32_t level, BfJoinSpan span, int64_t limit);

/* Returns the first position of a span whose rank is within the limit, or the span's end. */
static inline uint32_t
bfi_ranks_first(const BfJoinRanks *r, BfJoinSpan span, int64_t limit)
{
	const int64_t *first = r->levels[0] + span.first;

	if (!r->descend || span.first == span.end)
		return bfi_ranks_search_tree(r, 0, span, limit);
	for (uint32_t n = span.end - span.first; n > 1; n -= n / 2)
		first += first[n / 2 - 1] > limit ? n / 2 : 0;
	return (uint32_t) (first - r->levels[0]) + (*first > limit);
}

#endif
