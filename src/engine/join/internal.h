/*
 * engine/join/internal.h: private declarations of the hash join (join.h).
 *
 *   join.c (the operator) --> build.c (its sink), partitions.c --> probe.c --> table.c, find.c
 *
 * A range join adds range.c and sweep.c, a top join the files top_*.c, and both search ranks.c.
 */
#ifndef BF_ENGINE_JOIN_INTERNAL_H
#define BF_ENGINE_JOIN_INTERNAL_H

#include "engine/join/range_internal.h"
#include "engine/join/table.h"
#include "engine/spill/parts.h"

/* Keys ---------------------------------------------------------------------------------------- */

static inline const BfColumn *
bfi_join_key_column(const BfJoinTable *t, int32_t key)
{
	return &t->columns->list[t->how->build_keys[key]];
}

static inline bool
bfi_join_has_integer_key(const BfJoinTable *t)
{
	return t->how->n_keys == 1 && bfi_join_key_column(t, 0)->kind == BF_LANE_INT;
}

static inline uint64_t
bfi_join_distance(const BfJoinTable *t, int64_t key)
{
	return (uint64_t) key - (uint64_t) t->low;
}

static inline uint32_t
bfi_join_tag(const BfJoinTable *t, int64_t hash)
{
	return (uint32_t) ((uint64_t) hash >> 32) & ~t->row_mask;
}

static inline bool
bfi_join_key_equals(const BfColumn *c, uint32_t stored, const BfLane *key, int64_t row)
{
	return c->kind == BF_LANE_BYTES
			   ? bf_view_equal(bf_column_view(c, stored), bf_lane_view(key, row))
			   : bf_load64le(bf_column_words(c) + stored) == bf_load64le(key->data.ints + row);
}

/* Returns the hash table slot that holds the row's key, or the free slot where the key belongs. */
static inline uint32_t *
bfi_join_slot(const BfJoinTable *t, int64_t hash, const BfLane *const *keys, int64_t row)
{
	for (uint64_t at = (uint64_t) hash;; at++)
	{
		uint32_t *slot = &t->slots[at & (t->n_slots - 1)];
		bool same = (*slot & ~t->row_mask) == bfi_join_tag(t, hash);

		for (int32_t k = 0; *slot != 0 && same && k < t->how->n_keys; k++)
			same =
				bfi_join_key_equals(bfi_join_key_column(t, k), *slot & t->row_mask, keys[k], row);
		if (*slot == 0 || same)
			return slot;
	}
}

/* ---- the sink of the build side (build.c) ---- */

/* The spilled partitions of one side of a join, with one BfParts for each worker. */
typedef struct BfiJoinSide
{
	BfPartsShape shape;
	BfParts *list[BF_SLOTS_MAX];
	int32_t n;
} BfiJoinSide;

typedef struct BfiJoinBuild
{
	BfOperator op;
	const BfJoining *how;
	/* The members from here on are reset each time the operator starts. */
	BfJoinTable *table;
	size_t held_bytes; /* bytes reserved from the query's memory budget */
	/* True if an insert failed and may have left half a chunk; that worker has the error. */
	bool failed;
	atomic_bool spilled; /* true if the rows are in the partitions of `side`, not in `table` */
	/*
	 * True if the rows were too many and went back to the input (pause.h), so the join swaps its
	 * sides.
	 */
	bool gave_up;
	BfiJoinSide side;
	BfHashFilter hashes; /* Bloom filter of the spilled rows' keys */
	atomic_bool has_rows;
	atomic_bool has_null_key;
	int32_t n_filters;
	BfRuntimeFilter *filters; /* a runtime filter for each join key */
	BfiRangeFilters extremes;
} BfiJoinBuild;

extern BfStatus bfi_join_build_new(BfOperator *input, const BfJoining *how, BfiJoinBuild **out,
								   BfError *err) BF_MUST_CHECK;
/*
 * Makes a runtime filter for each key of an indexed table, to push down to the first input of the
 * operator `maker`. A filter that is not worth applying has a NULL `maker`.
 */
extern BfStatus bfi_join_filters_new(BfArena *a, const BfJoinTable *t, const BfOperator *maker,
									 BfRuntimeFilter **out, BfError *err) BF_MUST_CHECK;

/* ---- joins chunks with one table (probe.c) ---- */

typedef struct BfiProber BfiProber;

/* One pass over a partition's probe rows, when its build rows are loaded a portion at a time. */
typedef struct BfiJoinPass
{
	/*
	 * Bitmap of the chunk's rows matched so far, which the pass updates; NULL if there is only one
	 * pass.
	 */
	uint64_t *matched;
	bool is_last;
} BfiJoinPass;

extern BfStatus bfi_prober_new(BfArena *a, BfOperator *join, const BfiJoinBuild *build,
							   BfiProber **out, BfError *err) BF_MUST_CHECK;
/* Starts probing the table with a chunk, which must stay valid until all results are returned. */
extern BfStatus bfi_prober_begin(BfiProber *p, const BfJoinTable *t, const BfChunk *chunk,
								 BfiJoinPass pass, BfError *err) BF_MUST_CHECK;
/* Returns the next chunk of join results, or NULL when the probe chunk is exhausted. */
extern BfStatus bfi_prober_next(BfiProber *p, const BfChunk **out, BfError *err) BF_MUST_CHECK;
/*
 * Returns the next build rows that an outer, semi or anti join outputs by themselves (the matched
 * or the unmatched rows, as `build_rows` says), from *row up to `end`. All probes must have ended.
 */
extern BfStatus bfi_prober_build_rows(BfiProber *p, const BfJoinTable *t, int64_t *row, int64_t end,
									  const BfChunk **out, BfError *err) BF_MUST_CHECK;

/* ---- joins one partition of both sides (partitions.c) ---- */

typedef struct BfiPartJoiner BfiPartJoiner;

extern BfStatus
bfi_part_joiner_new(BfArena *a, const BfiJoinBuild *build, const BfiJoinSide *probe,
					BfiProber *prober, BfiPartJoiner **out, BfError *err) BF_MUST_CHECK;
extern void bfi_part_joiner_begin(BfiPartJoiner *j, int32_t part);
/* Returns the partition's next chunk of join results, or NULL at the end. */
extern BfStatus
bfi_part_joiner_next(BfiPartJoiner *j, const BfChunk **out, BfError *err) BF_MUST_CHECK;

/* True if the join outputs probe rows that have no match. */
static inline bool
bfi_join_keeps_unmatched(const BfJoining *how)
{
	return how->probe_rows == BF_JOIN_UNMATCHED || how->probe_rows == BF_JOIN_MARKED;
}

#endif
