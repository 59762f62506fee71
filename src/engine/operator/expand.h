/*
 * engine/operator/expand.h: gives each row once for each grouping set.
 */
#ifndef BF_ENGINE_OPERATOR_EXPAND_H
#define BF_ENGINE_OPERATOR_EXPAND_H

#include "engine/pipeline/operator.h"

/* The grouping sets and their keys. All arrays are borrowed. */
typedef struct BfExpanding
{
	const int32_t *keys; /* the input column of each grouping key */
	int32_t n_keys;
	const uint32_t *sets; /* for each grouping set, a bitmask of its keys */
	int32_t n_sets;
	int32_t first_kept; /* the input's columns from this number on are passed through */
} BfExpanding;

/*
 * Creates an operator that repeats each row for each grouping set. Its output columns are the keys,
 * which are NULL outside the set, the set's number, and the kept columns.
 */
extern BfStatus
bf_expand_new(BfOperator *input, BfExpanding how, BfOperator **out, BfError *err) BF_MUST_CHECK;

#endif
