/*
 * engine/operator/limit.h: the operator for OFFSET and LIMIT.
 */
#ifndef BF_ENGINE_OPERATOR_LIMIT_H
#define BF_ENGINE_OPERATOR_LIMIT_H

#include "engine/pipeline/operator.h"

/* The range of the wanted rows. The host reads it when an operator starts, since parameters may
 * decide. */
typedef struct BfRowRange
{
	/* *count = INT64_MAX: all that follow. */
	BfStatus (*read)(struct BfRowRange *r, int64_t *offset, int64_t *count, BfError *err);
	bool with_ties; /* for a sort: a limit above takes the peers of its last row too */
} BfRowRange;

/* The range is borrowed. */
extern BfStatus
bf_limit_new(BfOperator *input, BfRowRange *range, BfOperator **out, BfError *err) BF_MUST_CHECK;

#endif
