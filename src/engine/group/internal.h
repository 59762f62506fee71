/*
 * engine/group/internal.h: private declarations of the grouping operator (group.h).
 *
 *   group.c (the stages) --> stage.c (one sink) --> collector.c, merger.c --> percentile.c,
 * cutoff.c
 *           --> calls.c (calls as folds)        --> results.c, sets.c
 */
#ifndef BF_ENGINE_GROUP_INTERNAL_H
#define BF_ENGINE_GROUP_INTERNAL_H

#include "engine/group/collector.h"
#include "engine/group/group.h"
#include "engine/group/sets.h"
#include "engine/pipeline/driver.h"

/* ---- translating aggregate calls to accumulators (calls.c) ---- */

#define BFI_CALL_FOLDS_MAX 3

/*
 * A grouping's aggregate calls, translated to accumulators over a program that reads the input's
 * columns.
 */
typedef struct BfiAccumulators
{
	BfAggregation what;
	int32_t n_sets;
	BfValueSet *sets;
	int32_t n_calls;
	const BfCall *calls;
	int32_t (*folds)[BFI_CALL_FOLDS_MAX]; /* each call's accumulator numbers; -1 if unused */
	bool has_percentiles;
	bool needs_owner; /* true if a collation can only be called on the main thread */
} BfiAccumulators;

/*
 * Translates the grouping's calls to accumulators. `shift` is added to the calls' column numbers.
 */
extern BfStatus
bfi_accumulators_init(BfArena *a, const BfGrouping *how, BfShape input, int32_t shift,
					  BfiAccumulators *out, BfError *err) BF_MUST_CHECK;

/* ---- final results of complete groups (results.c) ---- */

typedef struct BfiResults BfiResults;

extern BfStatus bfi_results_new(BfArena *a, const BfiAccumulators *accumulators, int32_t n_lanes,
								BfiResults **out, BfError *err) BF_MUST_CHECK;
/* Finalizes partial states into the operator's output columns, which borrow from the states. */
extern BfStatus
bfi_results_make(BfiResults *r, const BfStates *s, const BfLane **out, BfError *err) BF_MUST_CHECK;

/* ---- aggregates one partition after another (merger.c) ---- */

typedef struct BfiMerger BfiMerger;

/*
 * Creates a merger of the partitions that per-thread aggregations with the settings `how` have
 * written. All arguments are borrowed.
 */
extern BfStatus bfi_merger_new(BfArena *a, const BfCollecting *how, BfParts *const *inputs,
							   int32_t n_inputs, BfiMerger **out, BfError *err) BF_MUST_CHECK;
extern void bfi_merger_begin(BfiMerger *m, int32_t part);
/* Returns the partition's next batch of merged groups. out->n is 0 at the end. */
extern BfStatus bfi_merger_next(BfiMerger *m, BfStates *out, BfError *err) BF_MUST_CHECK;

/* ---- grouping with the aggregate cache (aggregate_cache.c) ---- */

/* The grouping's operators and callbacks that the aggregate cache works with. */
typedef struct BfiGroupCacheRun
{
	BfGroupCache *cache;
	bool in_order;
	BfOperator *of_file; /* the operator that aggregates one file's rows into partial states */
	BfOperator *whole;
	BfConsume add;	/* adds partial states to the main grouping, `whole` */
	BfConsume take; /* adds input rows to the main grouping, `whole` */
	/* Prepares a restart of the input, with the same runtime filters. */
	void (*rewind)(BfOperator *whole);
} BfiGroupCacheRun;

/*
 * Adds the groups of the files that are cached or aggregated separately to the main grouping, and
 * with `in_order` also the rows between those files. The input is running at the call, and has the
 * remaining rows afterwards.
 */
extern BfStatus
bfi_group_cache_run(BfArena *a, const BfiGroupCacheRun *how, BfError *err) BF_MUST_CHECK;

/* ---- stages of hash aggregation (stage.c) ---- */

/* The settings of one stage of hash aggregation. */
typedef struct BfiStaging
{
	BfiAccumulators accumulators;
	bool takes_states; /* true if the input has partial states instead of rows */
	bool gives_states; /* true if the output has partial states instead of final results */
	bool in_order;
	BfCountedRows *unseen;
	BfGroupCache *cache;
	BfGroupLimit limit;
	/*
	 * The grouping sets; a set without keys gets a group even without rows. The last key is the
	 * set's number.
	 */
	int32_t n_sets;
	const uint32_t *sets;
} BfiStaging;

/*
 * Creates one stage of hash aggregation. `shape` describes its output, unless that has partial
 * states, and is borrowed.
 */
extern BfStatus bfi_stage_new(BfOperator *input, const BfiStaging *how, BfShape shape,
							  BfOperator **out, BfError *err) BF_MUST_CHECK;

#endif
