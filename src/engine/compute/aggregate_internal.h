/*
 * engine/compute/aggregate_internal.h: private declarations of the hash aggregation (aggregate.h).
 */
#ifndef BF_ENGINE_COMPUTE_AGGREGATE_INTERNAL_H
#define BF_ENGINE_COMPUTE_AGGREGATE_INTERNAL_H

#include "engine/compute/aggregate.h"
#include "engine/compute/internal.h"

typedef union BfiWord
{
	int64_t i;
	double f;
} BfiWord;

/* One accumulator of an aggregation, with its running state for all groups. */
typedef struct BfiFold
{
	BfFoldKind kind;
	bool floats;
	bool texts;
	/* Each group's running result, a BfiWord, BfView or BfNumericSum; empty for COUNT. */
	BfBuffer *results;
	/*
	 * Each group's second word: a sum's carry, squared deviations, or whether a value was picked;
	 * empty if unused.
	 */
	BfBuffer *extras;
	/*
	 * Each group's number of rows without a value, as int64_t. Groups past the buffer's end have
	 * none.
	 */
	BfBuffer *missed;
	const BfLane *values; /* the argument's values in the current batch; NULL without an argument */
	uint64_t rows[BF_VALIDITY_WORDS]; /* bitmap of the batch's rows to accumulate */
	/* Flags for the skipped rows, when single rows become partial states; NULL until needed. */
	int64_t *missed_rows;
	BfBuffer *seen; /* cache of the (group, dictionary code) pairs that were compared already */
	uint64_t seen_epoch;
	BfArena *shown; /* holds the numeric sums that were last output; NULL until needed */
} BfiFold;

/* True if the accumulator does not count its values, but has a NULL result until it gets one. */
static inline bool
bfi_fold_keeps_nulls(const BfiFold *f)
{
	return f->kind == BF_FOLD_PICK || f->kind == BF_FOLD_NUMERIC;
}

/* True if the accumulator computes a variance or a covariance. */
static inline bool
bfi_fold_spreads(const BfiFold *f)
{
	return f->kind == BF_FOLD_SPREAD || f->kind == BF_FOLD_PAIRED;
}

struct BfAggregate
{
	BfAggregation what;
	BfArena *home;	   /* the creator's arena; borrowed */
	BfArena *arena;	   /* holds the groups and buffers; a child of `home` */
	BfGroups *groups;  /* hash table of the group keys; NULL before the first row */
	BfBuffer *counts;  /* each group's number of rows, as int64_t */
	BfArena *texts;	   /* holds text results and long numeric sums; a child of `arena` */
	BfBuffer *leaders; /* each group's best row in the batch, plus 1, for BF_FOLD_PICK */
	BfiFold *folds;
	BfLane *lanes;				 /* output columns for partial states (states.h) */
	BfLaneRoom *rooms;			 /* output buffer for each key column; allocated on first use */
	uint32_t ids[BF_BATCH_ROWS]; /* group number of each row of the batch */
};

#define BFI_COUNTS(buffer) ((int64_t *) (void *) (buffer)->data)
#define BFI_RESULTS(fold) ((BfiWord *) (void *) (fold)->results->data)

extern BfStatus bfi_aggregate_begin(BfAggregate *g, BfError *err) BF_MUST_CHECK;
extern BfStatus
bfi_aggregate_find_groups(BfAggregate *g, const BfLane *const *keys, const uint64_t *rows,
						  int32_t n, BfError *err) BF_MUST_CHECK;
/* Evaluates the group keys for a batch, and sets `values` and `rows` of each accumulator. */
extern BfStatus bfi_aggregate_compute(BfAggregate *g, const uint64_t *rows, int32_t n,
									  const BfLane **keys, BfError *err) BF_MUST_CHECK;
/*
 * Accumulates f->values of the rows f->rows into the groups `ids`. Only for integer and float sums,
 * minima, maxima and bit operations.
 */
extern BfStatus
bfi_aggregate_fold(const BfiFold *f, const uint32_t *ids, int32_t n, BfError *err) BF_MUST_CHECK;
/* Adds f->values to the sums of a BF_FOLD_NUMERIC. */
extern BfStatus
bfi_aggregate_fold_numerics(BfAggregate *g, BfiFold *f, int32_t n, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_aggregate_numerics(BfAggregate *g, BfiFold *f, uint32_t first, int32_t n,
									   BfLane *out, BfError *err) BF_MUST_CHECK;
/*
 * Adds a batch to a variance or covariance accumulator, before the batch is counted. If f->values
 * are results of other groups, `states` has those groups. For rows it is NULL.
 */
extern BfStatus bfi_aggregate_fold_spread(BfAggregate *g, BfiFold *f, const BfStates *states,
										  int32_t n, BfError *err) BF_MUST_CHECK;
/*
 * Updates the accumulators that keep each group's best value (BF_FOLD_PICK) from the selected
 * `rows`, whose groups are g->ids.
 */
extern BfStatus
bfi_aggregate_pick(BfAggregate *g, const uint64_t *rows, int32_t n, BfError *err) BF_MUST_CHECK;
/*
 * Returns a vector with the best values (BF_FOLD_PICK) of n groups from `first` on. Overwrites
 * f->rows.
 */
extern BfLane bfi_aggregate_picked(BfiFold *f, uint32_t first, int32_t n);

#endif
