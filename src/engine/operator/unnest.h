/*
 * engine/operator/unnest.h: gives each row once for each element of an array, or as often as a lane
 * says.
 */
#ifndef BF_ENGINE_OPERATOR_UNNEST_H
#define BF_ENGINE_OPERATOR_UNNEST_H

#include "engine/compute/array.h"
#include "engine/compute/expr.h"
#include "engine/pipeline/operator.h"

typedef struct BfUnnesting
{
	int32_t n_kept; /* number of leading input columns that are passed through */
	/* Input column with the arrays, or with INT repeat counts; NULL means no element. */
	int32_t lane;
	BfArrayLayout layout; /* element type and storage of the arrays */
	/*
	 * Callback that returns the error for a JSON value that is not an array. If it is set, the
	 * arrays and their elements are JSON texts as in json/walk.h.
	 */
	BfFunction *refuse_json;
	bool
		of_keys; /* with refuse_json: the values must be objects, and their keys are the elements */
	bool keeps_empty; /* true to output a row without elements once, with NULLs */
} BfUnnesting;

/*
 * Creates the unnest operator. Its output columns are the first `n_kept` of the input, the
 * element's number from 1, and for arrays the element.
 */
extern BfStatus
bf_unnest_new(BfOperator *input, BfUnnesting how, BfOperator **out, BfError *err) BF_MUST_CHECK;

#endif
