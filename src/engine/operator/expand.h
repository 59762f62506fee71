/*
 * engine/operator/expand.h: gives each row once for each grouping set.
 */
#ifndef BF_ENGINE_OPERATOR_EXPAND_H
#define BF_ENGINE_OPERATOR_EXPAND_H

#include "engine/pipeline/operator.h"

/* The grouping sets and their keys. All arrays are borrowed. */
typedef struct BfExpanding
{
	const int32_t *keys; /* lanes */
	int32_t n_keys;
	const uint32_t *sets; /* a bit for each key that the set has */
	int32_t n_sets;
	int32_t first_kept; /* lane */
} BfExpanding;

/* The operator's lanes are the keys, which are NULL outside the set, the set's number, and the kept
 * lanes. */
extern BfStatus
bf_expand_new(BfOperator *input, BfExpanding how, BfOperator **out, BfError *err) BF_MUST_CHECK;

#endif
