/*
 * engine/pipeline/sums.h: the counts of several operators together, for EXPLAIN.
 */
#ifndef BF_ENGINE_PIPELINE_SUMS_H
#define BF_ENGINE_PIPELINE_SUMS_H

#include "engine/pipeline/operator.h"

typedef struct BfOperatorSums
{
	int64_t spilled;
	int64_t partitioned;
	int64_t rejected;
	int64_t one_by_one;
	int64_t reversals;
} BfOperatorSums;

/* Adds up `op` and the operators below it, down to but without the `n_inputs` given ones. */
extern void bf_operator_add_up(const BfOperator *op, const BfOperator *const *inputs,
							   int32_t n_inputs, BfOperatorSums *sums);

#endif
