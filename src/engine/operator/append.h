/*
 * engine/operator/append.h: the rows of several inputs, one input after another.
 *
 * The tasks of different inputs can run at once, so many small partitions use threads as one table
 * does.
 */
#ifndef BF_ENGINE_OPERATOR_APPEND_H
#define BF_ENGINE_OPERATOR_APPEND_H

#include "engine/pipeline/operator.h"

/* Callback for run-time partition pruning. */
typedef struct BfInputChoice
{
	/* Sets pruned[i] for each input that can have no row. Called each time the Append starts. */
	BfStatus (*prune)(struct BfInputChoice *c, bool *pruned, BfError *err);
} BfInputChoice;

/*
 * Creates an Append of n inputs, which all have the borrowed `shape`. `choice` is borrowed too, and
 * may be NULL.
 */
extern BfStatus bf_append_new(BfEngine *e, BfOperator *const *inputs, int32_t n, BfShape shape,
							  BfInputChoice *choice, BfOperator **out, BfError *err) BF_MUST_CHECK;

#endif
