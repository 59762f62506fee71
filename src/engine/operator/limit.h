/*
 * engine/operator/limit.h: the operator for OFFSET and LIMIT.
 */
#ifndef BF_ENGINE_OPERATOR_LIMIT_H
#define BF_ENGINE_OPERATOR_LIMIT_H

#include "engine/pipeline/operator.h"

/*
 * A query's OFFSET and LIMIT. They are evaluated each time an operator starts, since they may
 * depend on parameters.
 */
typedef struct BfRowRange
{
	/* Evaluates OFFSET and LIMIT. *count is INT64_MAX if there is no limit. */
	BfStatus (*read)(struct BfRowRange *r, int64_t *offset, int64_t *count, BfError *err);
	bool with_ties; /* true for WITH TIES: a sort below the limit must keep the last row's peers */
} BfRowRange;

/* Creates the OFFSET and LIMIT operator. The range is borrowed. */
extern BfStatus
bf_limit_new(BfOperator *input, BfRowRange *range, BfOperator **out, BfError *err) BF_MUST_CHECK;

#endif
