/*
 * engine/group/internal.h: what the files of group.h share.
 *
 *   group.c (the stages) --> stage.c (one sink) --> collector.c, merger.c --> percentile.c
 *           --> calls.c (calls as folds)        --> results.c, sets.c
 */
#ifndef BF_ENGINE_GROUP_INTERNAL_H
#define BF_ENGINE_GROUP_INTERNAL_H

#include "engine/group/collector.h"
#include "engine/group/group.h"
#include "engine/group/sets.h"
#include "engine/pipeline/driver.h"

/* calls.c ------------------------------------------------------------------------------------- */

#define BFI_CALL_FOLDS_MAX 3

/* The calls as folds of a program, whose inputs are the lanes of the rows. */
typedef struct BfiAccumulators
{
	BfAggregation what;
	int32_t n_sets;
	BfValueSet *sets;
	int32_t n_calls;
	const BfCall *calls;
	int32_t (*folds)[BFI_CALL_FOLDS_MAX]; /* by call; -1: none */
	bool has_percentiles;
	bool needs_owner; /* for a collation */
} BfiAccumulators;

/* The calls' lanes stand `shift` lanes later in the input. */
extern BfStatus
bfi_accumulators_init(BfArena *a, const BfGrouping *how, BfShape input, int32_t shift,
					  BfiAccumulators *out, BfError *err) BF_MUST_CHECK;

/* results.c ----------------------------------------------------------------------------------- */

typedef struct BfiResults BfiResults;

extern BfStatus bfi_results_new(BfArena *a, const BfiAccumulators *accumulators, int32_t n_lanes,
								BfiResults **out, BfError *err) BF_MUST_CHECK;
/* Makes the operator's lanes, which borrow from the states. */
extern BfStatus
bfi_results_make(BfiResults *r, const BfStates *s, const BfLane **out, BfError *err) BF_MUST_CHECK;

/* merger.c: aggregates one partition after another. ------------------------------------------- */

typedef struct BfiMerger BfiMerger;

/* The inputs were written in this way. All is borrowed. */
extern BfStatus bfi_merger_new(BfArena *a, const BfCollecting *how, BfParts *const *inputs,
							   int32_t n_inputs, BfiMerger **out, BfError *err) BF_MUST_CHECK;
extern void bfi_merger_begin(BfiMerger *m, int32_t part);
/* out->n = 0 at the partition's end. */
extern BfStatus bfi_merger_next(BfiMerger *m, BfStates *out, BfError *err) BF_MUST_CHECK;

/* aggregate_cache.c
 * -------------------------------------------------------------------------------------- */

typedef struct BfiRecalling
{
	BfGroupCache *cache;
	bool in_order;
	BfOperator *of_file; /* gives the states of the input's rows */
	BfOperator *whole;
	BfConsume add;					   /* hands states to that */
	BfConsume take;					   /* likewise rows of the input */
	void (*rewind)(BfOperator *whole); /* its input will start anew, with the same filters */
} BfiRecalling;

/* Adds the groups of the files that it takes by themselves, and in order also the rows between
 * them. The input is running at the call, and has the remaining rows afterwards. */
extern BfStatus bfi_recall(BfArena *a, const BfiRecalling *how, BfError *err) BF_MUST_CHECK;

/* stage.c ------------------------------------------------------------------------------------- */

typedef struct BfiStaging
{
	BfiAccumulators accumulators;
	bool takes_states; /* in place of rows */
	bool gives_states; /* in place of results */
	bool in_order;
	BfUnseen *unseen;
	BfGroupCache *cache;
	/* The grouping sets without keys get a group. Their number is the last key. */
	int32_t n_sets;
	const uint32_t *sets;
} BfiStaging;

/* `shape`: of its chunks. It is borrowed. */
extern BfStatus bfi_stage_new(BfOperator *input, const BfiStaging *how, BfShape shape,
							  BfOperator **out, BfError *err) BF_MUST_CHECK;

#endif
