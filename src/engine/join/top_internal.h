/*
 * engine/join/top_internal.h: private declarations of the top-N join (top.h), which the hash join
 * (join.h) also uses.
 */
#ifndef BF_ENGINE_JOIN_TOP_INTERNAL_H
#define BF_ENGINE_JOIN_TOP_INTERNAL_H

#include "engine/join/internal.h"
#include "engine/join/top.h"

/* Clears the rows that have NULL in the column, which may be BF_JOIN_NO_LANE. */
static inline void
bfi_top_drop_nulls(const BfChunk *chunk, int32_t lane, uint64_t *rows)
{
	for (int32_t w = 0; lane != BF_JOIN_NO_LANE && w < bf_lane_words(chunk->n); w++)
		rows[w] &= bf_lane_valid(&chunk->lanes[lane], w);
}

/* ---- a join table with sorted rows, and no NULL in the `bounded` column (top_table.c) ---- */

/* Bytes that a top-N join needs for each row while it indexes the table, beside the hash index. */
#define BFI_TOP_BYTES_PER_ROW (BF_ORDER_BYTES_PER_ROW + 16)

/* Builds a top-N join's index of its inequality's column, once each key's rows are sorted. */
extern BfStatus bfi_top_index(BfJoinTable *t, BfError *err) BF_MUST_CHECK;

/* An iterator over the remaining matches of one probe row. */
typedef struct BfiTopMatches
{
	BfJoinSpan span; /* the remaining candidates; the first is the next match */
	int64_t limit; /* the probe row's bound, as the greatest rank (ordering number) that matches */
	int32_t left;
} BfiTopMatches;

/*
 * Finds each probe row's first match after the join's offset, given its key's first build row in
 * `heads`. Deselects the rows without a match, and sets `matches` for the others.
 */
extern BfStatus bfi_top_find(const BfJoinTable *t, const BfChunk *chunk, const uint32_t *heads,
							 uint64_t *rows, BfiTopMatches *matches, BfError *err) BF_MUST_CHECK;
/* Goes on to the next match. Returns false if there is none. */
extern bool bfi_top_advance(const BfJoinTable *t, BfiTopMatches *m);

/* ---- the probe side's keys and bounds (top_slots.c) ---- */

/*
 * The probe side's keys and bounds, which serve to drop build rows early. The bounds of a key's
 * probe rows cut its build rows into ranges, called slots. A row belongs to the slot of the nearest
 * bound that admits it, and finding that bound is itself an as-of join. A probe row admits whole
 * slots, so only the first rows of each can matter.
 *
 * If there are too many bounds, each key gets only its nearest and its furthest. All rows of the
 * second slot matter then.
 */
typedef struct BfiTopSlots
{
	/*
	 * Has a row for each slot (a probe key and bound); NULL if not even the keys fit in the budget.
	 */
	BfJoinTable *table;
	/*
	 * The first slot (range of build rows) that needs all of its rows; earlier slots need only
	 * their top rows.
	 */
	uint32_t n_ranked;
	size_t held_bytes; /* bytes reserved from the query's memory budget */
} BfiTopSlots;

/*
 * Builds the table of probe keys and bounds (the slots) from all rows of `probe`, whose columns are
 * the keys and then the bound. `how` joins the build side with the slots.
 */
extern BfStatus bfi_top_slots_make(BfArena *a, BfOperator *probe, const BfJoining *how,
								   BfiTopSlots *slots, BfError *err) BF_MUST_CHECK;

/*
 * Creates an operator that drops rows of `build` that cannot be among the top matches of `probe`.
 * Some such rows may pass. It reads all of `probe` when it starts. See top_reducer.c.
 */
extern BfStatus bfi_top_reducer_new(BfOperator *probe, BfOperator *build, const BfJoining *how,
									BfOperator **out, BfError *err) BF_MUST_CHECK;

/* ---- joins a partition whose table would not fit in memory (top_merge.c) ---- */

typedef struct BfiTopMerger BfiTopMerger;

/*
 * Creates a sort-merge join for partitions that do not fit in memory. The merger uses the table and
 * the prober until it has returned its last row.
 */
extern BfStatus
bfi_top_merger_new(BfArena *a, BfOperator *join, BfJoinTable *table, BfiProber *prober,
				   BfiTopMerger **out, BfError *err) BF_MUST_CHECK;
/* Adds rows of the probe side (0) or of the build side (1) to the sort-merge join's input. */
extern BfStatus
bfi_top_merger_add(BfiTopMerger *m, int side, const BfChunk *chunk, BfError *err) BF_MUST_CHECK;
/*
 * Returns the next chunk of join results, or NULL at the end. The merger then takes the rows of
 * another partition.
 */
extern BfStatus
bfi_top_merger_next(BfiTopMerger *m, const BfChunk **out, BfError *err) BF_MUST_CHECK;

#endif
