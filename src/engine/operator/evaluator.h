/*
 * engine/operator/evaluator.h: computes a condition and results for the rows of chunks.
 *
 * A program computes what it can. The host computes the doubtful rows (engine/compute/expr.h), one
 * by one and in their order, so a rare value costs only its own row. If a row's value is an error,
 * the rows before it still come out, and a LIMIT that they satisfy never sees the error.
 */
#ifndef BF_ENGINE_OPERATOR_EVALUATOR_H
#define BF_ENGINE_OPERATOR_EVALUATOR_H

#include "engine/compute/expr.h"
#include "engine/pipeline/operator.h"

typedef struct BfFallback
{
	/* Runs on the owner's thread. Sets the results only if the row passes. Their bytes have to stay
	 * until the next call. */
	BfStatus (*row)(struct BfFallback *f, const BfLane *inputs, int32_t row, bool *passes,
					BfCell *results, BfError *err);
} BfFallback;

/* A condition and results. All pointers are borrowed. The program's inputs are the lanes of the
 * chunks. */
typedef struct BfEvaluation
{
	const BfProgram *program; /* NULL: the host computes all rows */
	bool has_condition;
	int32_t condition;
	const int32_t *results;
	BfShape shape; /* of the results */
	BfFallback *fallback;
} BfEvaluation;

typedef struct BfEvaluator BfEvaluator;

/* Each worker needs its own evaluator. */
extern BfStatus bf_evaluator_new(BfArena *a, const BfEvaluation *what, BfCounters *count,
								 BfEvaluator **out, BfError *err) BF_MUST_CHECK;

/* Clears the rows that fail the condition, and makes the lanes of the results. */
extern BfStatus
bf_evaluate(BfEvaluator *v, BfChunk *chunk, BfLane *results, BfError *err) BF_MUST_CHECK;

/* If long results have ended the last chunk early, returns the first of the rows that it has
 * cleared for that reason; else 0. */
extern int32_t bf_evaluator_rest(const BfEvaluator *v);

/* Returns the error of a row that the last chunk has ended at. It must precede each further one. */
extern BfStatus bf_evaluator_check(const BfEvaluator *v, BfError *err) BF_MUST_CHECK;

#endif
