/*
 * engine/join/top_internal.h: what the files of top.h share, also with those of join.h.
 */
#ifndef BF_ENGINE_JOIN_TOP_INTERNAL_H
#define BF_ENGINE_JOIN_TOP_INTERNAL_H

#include "engine/join/internal.h"
#include "engine/join/top.h"

/* Clears the rows that have NULL in the lane, which may be BF_JOIN_NO_LANE. */
static inline void
bfi_top_drop_nulls(const BfChunk *chunk, int32_t lane, uint64_t *rows)
{
	for (int32_t w = 0; lane != BF_JOIN_NO_LANE && w < bf_lane_words(chunk->n); w++)
		rows[w] &= bf_lane_valid(&chunk->lanes[lane], w);
}

/* top_table.c: a table whose spans are in the order. It has no NULL in the bounded lane. ----- */

/* Beside the hash index, a row takes so much while the table is indexed. */
#define BFI_TOP_BYTES_PER_ROW (BF_ORDER_BYTES_PER_ROW + 16)

/* Sets *rows to the table's rows in the order. They stay until bfi_top_index is called. */
extern BfStatus bfi_top_sort(BfJoinTable *t, const uint32_t **rows, BfError *err) BF_MUST_CHECK;
/* Completes the index of a table that has its spans. */
extern BfStatus bfi_top_index(BfJoinTable *t, BfError *err) BF_MUST_CHECK;

/* The matches of one probe row that are still to be given. */
typedef struct BfiTopMatches
{
	BfJoinSpan span; /* its first member is the next match */
	int64_t limit;	 /* the greatest rank that the row's bound admits */
	int32_t left;
} BfiTopMatches;

/* Takes the results of bf_join_table_find. Clears the rows without a match, and sets `matches` for
 * the others. */
extern void bfi_top_find(const BfJoinTable *t, const BfChunk *chunk, const uint32_t *heads,
						 uint64_t *rows, BfiTopMatches *matches);
/* Goes on to the next match. Returns false if there is none. */
extern bool bfi_top_advance(const BfJoinTable *t, BfiTopMatches *m);

/* top_slots.c -------------------------------------------------------------------------------- */

/* The bounds of a key's probe rows cut its build rows into slots. A row belongs to the slot of the
 * nearest bound that admits it, and finding that bound is itself an as-of join. A probe row admits
 * whole slots, so only the first rows of each can matter.
 *
 * If there are too many bounds, each key gets only its nearest and its furthest. All rows of the
 * second slot matter then. */
typedef struct BfiTopSlots
{
	BfJoinTable *table; /* a slot is a row; NULL: the budget has no room even for the keys */
	uint32_t n_ranked;	/* from this slot on, all rows matter */
	size_t held_bytes;	/* of the budget */
} BfiTopSlots;

/* Reads all of `probe`, which has the keys as its first lanes and then the bound. `how` joins the
 * build side with the slots. */
extern BfStatus bfi_top_slots_make(BfArena *a, BfOperator *probe, const BfJoining *how,
								   BfiTopSlots *slots, BfError *err) BF_MUST_CHECK;

/* top_reducer.c ------------------------------------------------------------------------------ */

/* Passes on those rows of `build` that can be among the matches of `probe`, and some others. It
 * makes its slots when it starts. */
extern BfStatus bfi_top_reducer_new(BfOperator *probe, BfOperator *build, const BfJoining *how,
									BfOperator **out, BfError *err) BF_MUST_CHECK;

/* top_merge.c: joins a partition whose table would not fit in memory. ------------------------ */

typedef struct BfiTopMerger BfiTopMerger;

/* The merger uses the table and the prober until it has given its last row. */
extern BfStatus
bfi_top_merger_new(BfArena *a, BfOperator *join, BfJoinTable *table, BfiProber *prober,
				   BfiTopMerger **out, BfError *err) BF_MUST_CHECK;
/* Takes rows of the probe side (0) or of the build side (1). */
extern BfStatus
bfi_top_merger_add(BfiTopMerger *m, int side, const BfChunk *chunk, BfError *err) BF_MUST_CHECK;
/* *out = NULL at the end. The merger then takes the rows of another partition. */
extern BfStatus
bfi_top_merger_next(BfiTopMerger *m, const BfChunk **out, BfError *err) BF_MUST_CHECK;

#endif
