/*
 * exec/compute/join_table.h: the build side of a hash join, stored by columns.
 *
 * The first columns are the keys, which are equal when their bits are. Rows are numbered from 1.
 * Row 0 is all NULLs and stands for "no match". Rows with a NULL key match nothing, and are left
 * out unless the table notes its matches.
 *
 * A table that would not fit in memory is used in several passes. In each, both sides keep only the
 * rows whose key is in the pass's range of hashes (hash.h). Once it is finished, threads may share
 * a table.
 */
#ifndef BF_EXEC_COMPUTE_JOIN_TABLE_H
#define BF_EXEC_COMPUTE_JOIN_TABLE_H

#include <stdatomic.h>

#include "base/map.h"
#include "exec/compute/lane.h"

#define BF_JOIN_KEYS_MAX 8

typedef enum BfJoinCell
{
	BF_JOIN_VALUE,
	BF_JOIN_NULL,
	BF_JOIN_ODD /* the value fits no lane; the cell has a number by which the caller finds it */
} BfJoinCell;

typedef struct BfJoinColumn
{
	BfLaneKind kind;
	BfBuffer *values; /* as a lane has them: by row, or by code */
	BfBuffer *codes;  /* uint32_t by row, of BYTES that are no key; else NULL */
	BfMap known;	  /* the codes of its first values */
	BfBuffer *states; /* a BfJoinCell by row, as far as any is no value */
	int64_t low;	  /* INT, once the table is finished */
	int64_t high;
	uint64_t epoch; /* differs for each filling of the table */
} BfJoinColumn;

typedef struct BfJoinTable
{
	/* Set by the caller, before the table is cleared. */
	uint32_t pass;
	uint32_t passes;
	bool keys_suffice; /* one row of each key is as good as all */
	bool notes_matches;
	/* The table's own. */
	BfArena *arena;
	uint64_t seed;
	int32_t n_keys;
	int32_t n_columns;
	BfJoinColumn *columns;
	uint32_t n; /* with row 0 */
	/* Once it is finished. */
	uint32_t *next;	 /* by row: another row of the same key, or 0. NULL: keys are unique. */
	uint32_t *slots; /* the first row of a key, by hash or by the key's distance from `low` */
	uint64_t n_slots;
	bool direct;
	uint64_t *present;	  /* a bit by that distance, to spare most look-ups; may be NULL */
	atomic_bool *matched; /* by row; NULL unless it notes them */
} BfJoinTable;

extern BfStatus bf_join_table_new(BfArena *a, const BfLaneKind *kinds, int32_t n_columns,
								  int32_t n_keys, BfJoinTable **out, BfError *err) BF_MUST_CHECK;
/* Into how many passes must so many rows be divided, whose texts have so many bytes? */
extern uint32_t
bf_join_table_passes(const BfJoinTable *t, int64_t rows, size_t text_bytes, size_t bytes_max);
/* Must be called before the first row is added, with about the number that will be. */
extern BfStatus bf_join_table_clear(BfJoinTable *t, int64_t rows, BfError *err) BF_MUST_CHECK;
/* Adds those of n rows that belong to the pass. `odd`: by column, 1 where a cell is odd, else 0. */
extern BfStatus bf_join_table_add(BfJoinTable *t, const BfLane *lanes, const BfLane *odd, int32_t n,
								  BfError *err) BF_MUST_CHECK;
extern BfStatus bf_join_table_finish(BfJoinTable *t, BfError *err) BF_MUST_CHECK;
/* Gives its memory back until it is cleared. */
extern void bf_join_table_free(BfJoinTable *t);

/* Clears the rows of other passes. Sets matches[i] to the first match of each other row, and to 0
 * for all the rest of the n rows. `found` gets the rows that have a match. */
extern void bf_join_table_find(const BfJoinTable *t, const BfLane *const *keys, uint64_t *rows,
							   int32_t n, uint32_t *matches, uint64_t *found);
/* Any thread may call this. */
static inline void
bf_join_table_note(const BfJoinTable *t, uint32_t row)
{
	if (!atomic_load_explicit(&t->matched[row], memory_order_relaxed))
		atomic_store_explicit(&t->matched[row], true, memory_order_relaxed);
}

/* Lists up to a batch of the rows from *next on that have had no match, and moves *next on. */
extern int32_t bf_join_table_unmatched(const BfJoinTable *t, uint32_t *next, uint32_t *rows);
extern BfJoinCell bf_join_cell(const BfJoinColumn *c, uint32_t row, BfCell *out);

#endif
