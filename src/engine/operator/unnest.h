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
	int32_t n_kept;		  /* the first lanes of the input */
	int32_t lane;		  /* of arrays, or an INT of counts; NULL counts as none */
	BfArrayLayout layout; /* of arrays */
	/* If this is set, the arrays and their elements are JSON texts as in json/walk.h. The
	 * function gets a value that is no array, and returns the error. */
	BfFunction *refuse_json;
	bool keeps_empty; /* a row without elements comes once, with NULLs */
} BfUnnesting;

/* The operator's lanes are the kept ones, the element's number from 1, and for arrays the
 * element. */
extern BfStatus
bf_unnest_new(BfOperator *input, BfUnnesting how, BfOperator **out, BfError *err) BF_MUST_CHECK;

#endif
