/*
 * exec/group/prune.h: drops complete groups that HAVING or LIMIT would drop.
 *
 * Whoever gets the remaining groups still tests and sorts them, so any group may be kept.
 */
#ifndef BF_EXEC_GROUP_PRUNE_H
#define BF_EXEC_GROUP_PRUNE_H

#include "exec/compute/expr.h"
#include "exec/group/results.h"

#define BF_PRUNE_KEYS_MAX 4

typedef struct BfSortKey
{
	int32_t expr; /* BYTES count with their first eight, in the order of memcmp */
	bool descending;
	bool nulls_first;
	int32_t slack; /* of the last key: FLOATs that are so few steps apart may have any order */
} BfSortKey;

/* All of it is borrowed. The program has no calls, and its inputs are results of groups. */
typedef struct BfPruning
{
	const BfProgram *program;
	const BfResult *inputs;
	int32_t n_inputs;
	int32_t condition;
	int32_t n_keys;
	BfSortKey keys[BF_PRUNE_KEYS_MAX];
	int32_t limit; /* 0: there is none */
	bool any_ties; /* it is open which of the groups with equal keys are returned */
} BfPruning;

typedef struct BfPruner BfPruner;

/* One for each thread. */
extern BfStatus
bf_pruner_new(BfArena *a, const BfPruning *what, BfPruner **out, BfError *err) BF_MUST_CHECK;
/* Clears rows of the batch. The best groups of earlier batches count too. */
extern BfStatus bf_pruner_narrow(BfPruner *p, BfStates *s, BfError *err) BF_MUST_CHECK;

#endif
