/*
 * exec/group/results.h: keys and finished aggregates of complete groups, as inputs of a program.
 */
#ifndef BF_EXEC_GROUP_RESULTS_H
#define BF_EXEC_GROUP_RESULTS_H

#include "exec/compute/states.h"

typedef enum BfResultKind
{
	BF_RESULT_KEY,
	BF_RESULT_COUNT, /* of a fold's values */
	BF_RESULT_VALUE, /* a fold's result, or NULL if it has had no value */
	BF_RESULT_TOTAL	 /* a fold's result, whatever it has had */
} BfResultKind;

typedef struct BfResult
{
	BfResultKind kind;
	int32_t number; /* of the key or fold */
	/* Above 0: it becomes a FLOAT and is divided by this, which rounds it. */
	double divisor;
	bool averaged; /* and by the number of the fold's values */
} BfResult;

typedef struct BfResults BfResults;

/* `list` is borrowed. */
extern BfStatus bf_results_new(BfArena *a, const BfResult *list, int32_t n, BfResults **out,
							   BfError *err) BF_MUST_CHECK;
/* The lanes borrow from the states. Returns NULL if a sum needs more than 64 bits. */
extern const BfLane *bf_results_load(BfResults *r, const BfStates *s);

#endif
