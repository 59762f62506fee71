/*
 * exec/compute/aggregate_internal.h: what aggregate.c and aggregate_merge.c share.
 */
#ifndef BF_EXEC_COMPUTE_AGGREGATE_INTERNAL_H
#define BF_EXEC_COMPUTE_AGGREGATE_INTERNAL_H

#include "exec/compute/aggregate.h"
#include "exec/compute/internal.h"

typedef union BfiWord
{
	int64_t i;
	double f;
} BfiWord;

typedef struct BfiFold
{
	BfFoldKind kind;
	bool floats;
	BfBuffer *results;				  /* BfiWord by group; empty for COUNT */
	BfBuffer *wraps;				  /* int64_t by group, of a SUM of INT: times 2^64 */
	BfBuffer *missed;				  /* int64_t by group, as far as any was */
	const BfLane *values;			  /* of the batch; NULL: none */
	uint64_t rows[BF_VALIDITY_WORDS]; /* that it takes of the batch */
} BfiFold;

struct BfAggregate
{
	BfAggregation what;
	BfArena *arena;	   /* owned by the maker's; of groups and buffers */
	BfGroups *groups;  /* NULL: no row has come */
	BfBuffer *counts;  /* int64_t by group */
	BfBuffer *members; /* int64_t by group, after bf_aggregate_roll_up */
	BfiFold *folds;
	BfLaneRoom *rooms;			 /* by key, for groups that are merged; NULL before the first */
	uint32_t ids[BF_BATCH_ROWS]; /* the groups of the batch's rows */
};

#define BFI_COUNTS(buffer) ((int64_t *) (void *) (buffer)->data)
#define BFI_RESULTS(fold) ((BfiWord *) (void *) (fold)->results->data)

extern BfStatus bfi_aggregate_begin(BfAggregate *g, BfError *err) BF_MUST_CHECK;
extern BfStatus
bfi_aggregate_find_groups(BfAggregate *g, const BfLane *const *keys, const uint64_t *rows,
						  int32_t n, BfError *err) BF_MUST_CHECK;
extern void
bfi_aggregate_fold_ints(const BfiFold *f, const int64_t *x, const uint32_t *ids, int32_t n);

#endif
