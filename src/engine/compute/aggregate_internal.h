/*
 * engine/compute/aggregate_internal.h: what the files of aggregate.h share.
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

typedef struct BfiFold
{
	BfFoldKind kind;
	bool floats;
	bool texts;
	BfBuffer *results; /* BfiWord by group, or BfView; empty for COUNT */
	BfBuffer *extras;  /* BF_STATE_EXTRA by group; empty for folds that have none */
	/* int64_t by group: the rows without a value. It ends at the last group that has one. */
	BfBuffer *missed;
	const BfLane *values;			  /* of the batch; NULL: none */
	uint64_t rows[BF_VALIDITY_WORDS]; /* the batch's rows that the accumulator takes */
	int64_t *missed_rows;			  /* for states of rows; NULL before the first */
	BfBuffer *seen;					  /* see aggregate_pick.c */
	uint64_t seen_epoch;
	BfArena *shown; /* of the last states of numerics; NULL before the first */
} BfiFold;

/* An accumulator that keeps NULLs does not count its values. Its result is NULL if it has had
 * none. */
static inline bool
bfi_fold_keeps_nulls(const BfiFold *f)
{
	return f->kind == BF_FOLD_PICK || f->kind == BF_FOLD_NUMERIC;
}

static inline bool
bfi_fold_spreads(const BfiFold *f)
{
	return f->kind == BF_FOLD_SPREAD || f->kind == BF_FOLD_PAIRED;
}

struct BfAggregate
{
	BfAggregation what;
	BfArena *home;	   /* borrowed: the maker's */
	BfArena *arena;	   /* owned by the maker's; of groups and buffers */
	BfGroups *groups;  /* NULL: no row has come */
	BfBuffer *counts;  /* int64_t by group */
	BfArena *texts;	   /* owned by `arena`; of picks */
	BfBuffer *leaders; /* see aggregate_pick.c */
	BfiFold *folds;
	BfLane *lanes;				 /* of states */
	BfLaneRoom *rooms;			 /* by key, likewise; without data until they are needed */
	uint32_t ids[BF_BATCH_ROWS]; /* the groups of the batch's rows */
};

#define BFI_COUNTS(buffer) ((int64_t *) (void *) (buffer)->data)
#define BFI_RESULTS(fold) ((BfiWord *) (void *) (fold)->results->data)

extern BfStatus bfi_aggregate_begin(BfAggregate *g, BfError *err) BF_MUST_CHECK;
extern BfStatus
bfi_aggregate_find_groups(BfAggregate *g, const BfLane *const *keys, const uint64_t *rows,
						  int32_t n, BfError *err) BF_MUST_CHECK;
/* Computes the keys, and the values and rows of the folds. */
extern BfStatus bfi_aggregate_compute(BfAggregate *g, const uint64_t *rows, int32_t n,
									  const BfLane **keys, BfError *err) BF_MUST_CHECK;
/* Folds f->values, of f->rows, into the groups `ids`. Not for a count or a spread. */
extern BfStatus
bfi_aggregate_fold(const BfiFold *f, const uint32_t *ids, int32_t n, BfError *err) BF_MUST_CHECK;
/* Adds f->values to the sums of a BF_FOLD_NUMERIC. */
extern BfStatus
bfi_aggregate_fold_numerics(BfAggregate *g, BfiFold *f, int32_t n, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_aggregate_numerics(BfAggregate *g, BfiFold *f, uint32_t first, int32_t n,
									   BfLane *out, BfError *err) BF_MUST_CHECK;
/* Adds a batch to a BF_FOLD_SPREAD, before the batch is counted. If f->values are results of other
 * groups, `states` has those groups. For rows it is NULL. */
extern BfStatus bfi_aggregate_fold_spread(BfAggregate *g, BfiFold *f, const BfStates *states,
										  int32_t n, BfError *err) BF_MUST_CHECK;
/* Folds f->values of all picks, of these rows, into the groups g->ids. */
extern BfStatus
bfi_aggregate_pick(BfAggregate *g, const uint64_t *rows, int32_t n, BfError *err) BF_MUST_CHECK;
/* The results of n groups. It uses f->rows. */
extern BfLane bfi_aggregate_picked(BfiFold *f, uint32_t first, int32_t n);

#endif
