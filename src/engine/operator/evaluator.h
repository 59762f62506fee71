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
	/*
	 * Evaluates the condition and the results for one row in PostgreSQL, on the main thread. Sets
	 * the results only if the row passes. Their bytes have to stay until the next call.
	 */
	BfStatus (*row)(struct BfFallback *f, const BfLane *inputs, int32_t row, bool *passes,
					BfCell *results, BfError *err);
} BfFallback;

/*
 * A filter condition and the result expressions to evaluate for each row. All pointers are
 * borrowed. The program's inputs are the columns of the chunks.
 */
typedef struct BfEvaluation
{
	const BfProgram *program; /* the compiled expressions; NULL if PostgreSQL computes all rows */
	bool has_condition;
	int32_t condition;
	const int32_t *results;
	BfShape shape; /* number and kinds of the result columns */
	BfFallback *fallback;
} BfEvaluation;

typedef struct BfEvaluator BfEvaluator;

/* Creates an evaluator. Each worker needs its own. */
extern BfStatus bf_evaluator_new(BfArena *a, const BfEvaluation *what, BfCounters *count,
								 BfEvaluator **out, BfError *err) BF_MUST_CHECK;

/* Deselects the chunk's rows that fail the condition, and computes the result columns. */
extern BfStatus
bf_evaluate(BfEvaluator *v, BfChunk *chunk, BfLane *results, BfError *err) BF_MUST_CHECK;

/* Returns the row at which to resume if large results cut the last chunk short, and else 0. */
extern int32_t bf_evaluator_resume_row(const BfEvaluator *v);

/*
 * Returns the deferred error if a failing row cut the last chunk short. Call it before each further
 * chunk.
 */
extern BfStatus bf_evaluator_check(const BfEvaluator *v, BfError *err) BF_MUST_CHECK;
/* For a caller that raises the deferred error itself: moves it to *err, if there is one. */
extern bool bf_evaluator_take_error(BfEvaluator *v, BfError *err);

#endif
