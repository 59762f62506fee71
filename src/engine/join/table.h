/*
 * engine/join/table.h: rows of a join's build side, and the index of their keys.
 *
 * The index leads to the first row of a key. Where keys repeat, that row has a range of `members`
 * with all rows of its key. Once the table is indexed, threads may share it.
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
	const BfJoining *how; /* borrowed */
	BfColumns *columns;
	BfArena *arena; /* of the index */
	uint64_t seed;
	uint64_t epoch;	 /* differs for each index */
	uint32_t *slots; /* a row, by the key's distance from `low` or by its hash */
	uint64_t n_slots;
	uint32_t row_mask; /* a hashed slot has bits of the hash above these */
	bool direct;
	int64_t low; /* of a single INT key */
	int64_t high;
	uint64_t *present; /* a bit by that distance, which spares most look-ups; may be NULL */
	BfJoinSpan *spans; /* by row; NULL: each key has one row, or one is as good as all */
	uint32_t *members;
	int64_t *starts;		/* by member, for a range; as ranks */
	int64_t *reaches;		/* the greatest so far in its span */
	BfJoinRanks *ranks;		/* of a top join, which always has spans */
	atomic_bool *matched;	/* by row; NULL unless the build side's rows come out by themselves */
	atomic_uint *n_matched; /* by a span's row, if it has `matched` and spans */
} BfJoinTable;

extern BfStatus bf_join_table_new(BfArena *a, const BfJoining *how, BfShape shape,
								  BfJoinTable **out, BfError *err) BF_MUST_CHECK;
/* Estimates the memory that the table takes once it is indexed. */
extern size_t bf_join_table_bytes(const BfJoinTable *t);
extern BfStatus bf_join_table_index(BfJoinTable *t, BfError *err) BF_MUST_CHECK;
extern void bf_join_table_forget_matches(BfJoinTable *t);

/* Clears the rows without a key of the table. Sets matches[i] to the first row of the key for the
 * others, and to 0 for all the rest of the n rows. */
extern void bf_join_table_find(const BfJoinTable *t, const BfLane *const *keys, uint64_t *rows,
							   int32_t n, uint32_t *matches);

/* The members of a span that can lie in the range. */
extern BfJoinSpan
bf_join_table_narrow(const BfJoinTable *t, BfJoinSpan span, int64_t at_least, int64_t at_most);

/* Returns whether the row had no match so far. Any thread may call this. */
static inline bool
bf_join_table_note(const BfJoinTable *t, uint32_t row)
{
	return !atomic_load_explicit(&t->matched[row], memory_order_relaxed) &&
		   !atomic_exchange_explicit(&t->matched[row], true, memory_order_relaxed);
}

/* Sets `keys` to the key lanes of a chunk, and returns whether a row that counts has a NULL there.
 * `keyed` gets the rows that have none. */
extern bool bf_join_keys(const BfChunk *chunk, const int32_t *lanes, int32_t n_keys,
						 const BfLane **keys, uint64_t *keyed);

#endif
