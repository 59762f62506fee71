/*
 * engine/join/table.h: rows of a join's build side, and the index of their keys.
 *
 * The index leads to one row of a key, which is called its first. Where keys repeat, that row has a
 * range of `members` with all rows of its key. Once the table is indexed, threads may share it.
 */
#ifndef BF_ENGINE_JOIN_TABLE_H
#define BF_ENGINE_JOIN_TABLE_H

#include "engine/compute/columns.h"
#include "engine/join/join.h"

typedef struct BfJoinSpan
{
	uint32_t first;
	uint32_t end;
} BfJoinSpan;

typedef struct BfJoinRanks BfJoinRanks;

typedef struct BfJoinTable
{
	const BfJoining *how; /* the join's description; borrowed */
	BfColumns *columns;
	BfArena *arena; /* holds the index */
	uint64_t seed;
	uint64_t epoch;	 /* identifies this build of the index */
	uint32_t *slots; /* each key's first row, indexed by key - low or by the key's hash */
	uint64_t n_slots;
	/* A slot's bits for the row number; in a hashed slot, the others hold hash bits. */
	uint32_t row_mask;
	bool direct;
	int64_t low; /* `low` and `high` bound the key, if it is a single INT */
	int64_t high;
	/* Bitmap of the keys, by key - low, which spares most look-ups; may be NULL. */
	uint64_t *present;
	/*
	 * Each key's range of `members`, indexed by its first row; NULL if keys are unique or one match
	 * suffices.
	 */
	BfJoinSpan *spans;
	uint32_t *members;
	/* Ranks of the members by a range join's upper bound, which ascend in each span; else NULL. */
	BfJoinRanks *starts;
	/*
	 * Ranks of the members by a range join's lower bound, or by the inequality of a top-N join;
	 * else NULL. A top-N join always has `spans`.
	 */
	BfJoinRanks *ranks;
	/* For each row, whether it had a match; NULL unless build rows are output unpaired. */
	atomic_bool *matched;
	/*
	 * For each matched member, a number of members after it that are matched too. NULL unless a
	 * row's first match is all that is wanted of it.
	 */
	atomic_uint *skips;
} BfJoinTable;

extern BfStatus bf_join_table_new(BfArena *a, const BfJoining *how, BfShape shape,
								  BfJoinTable **out, BfError *err) BF_MUST_CHECK;
/* Estimates the memory that the table takes once it is indexed. */
extern size_t bf_join_table_bytes(const BfJoinTable *t);
/* Makes the index. With an engine, whose owner must be the caller, its threads help. */
extern BfStatus bf_join_table_index(BfJoinTable *t, BfEngine *e, BfError *err) BF_MUST_CHECK;
extern void bf_join_table_reset_matches(BfJoinTable *t);

/*
 * Looks up the keys of the selected rows, and deselects the rows without a match. Sets matches[i]
 * to the table's first row with that key, and to 0 for all the rest of the n rows.
 */
extern void bf_join_table_find(const BfJoinTable *t, const BfLane *const *keys, uint64_t *rows,
							   int32_t n, uint32_t *matches);

/* Returns the span's first position whose row has no match yet, or its end. It needs `skips`. */
extern uint32_t bf_join_table_skip_matched(const BfJoinTable *t, BfJoinSpan span);

static inline bool
bf_join_table_is_matched(const BfJoinTable *t, uint32_t row)
{
	return atomic_load_explicit(&t->matched[row], memory_order_relaxed);
}

/* Marks a build row as matched. Any thread may call this. */
static inline void
bf_join_table_mark_matched(const BfJoinTable *t, uint32_t row)
{
	if (!bf_join_table_is_matched(t, row))
		atomic_store_explicit(&t->matched[row], true, memory_order_relaxed);
}

/*
 * Sets `keys` to the chunk's key columns, and `keyed` to the selected rows without a NULL key.
 * Returns true if any selected row has a NULL key.
 */
extern bool bf_join_keys(const BfChunk *chunk, const int32_t *lanes, int32_t n_keys,
						 const BfLane **keys, uint64_t *keyed);

#endif
