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
	/*
	 * For a range join, the range start of each row in `members`, as an order-preserving integer.
	 */
	int64_t *starts;
	/* For a range join, the running maximum of the range ends among each key's rows. */
	int64_t *reaches;
	/* Index of the inequality's column in a top-N join, which always has `spans`. */
	BfJoinRanks *ranks;
	/* For each row, whether it had a match; NULL unless build rows are output unpaired. */
	atomic_bool *matched;
	/* Number of matched rows of each key, indexed like `spans`; may be NULL. */
	atomic_uint *n_matched;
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

/*
 * For a range join, narrows a key's range of build rows to the rows that can satisfy both bounds.
 */
extern BfJoinSpan
bf_join_table_narrow(const BfJoinTable *t, BfJoinSpan span, int64_t at_least, int64_t at_most);

/*
 * Marks a build row as matched, and returns true if this is its first match. Any thread may call
 * this.
 */
static inline bool
bf_join_table_mark_matched(const BfJoinTable *t, uint32_t row)
{
	return !atomic_load_explicit(&t->matched[row], memory_order_relaxed) &&
		   !atomic_exchange_explicit(&t->matched[row], true, memory_order_relaxed);
}

/*
 * Sets `keys` to the chunk's key columns, and `keyed` to the selected rows without a NULL key.
 * Returns true if any selected row has a NULL key.
 */
extern bool bf_join_keys(const BfChunk *chunk, const int32_t *lanes, int32_t n_keys,
						 const BfLane **keys, uint64_t *keyed);

#endif
