/*
 * engine/build/member_pred.h: turns a condition on a converted JSON member, such as
 * (doc->>'n')::int < 5, into a pushdown predicate on the member's typed parts (json/pred.h).
 */
#ifndef BF_ENGINE_BUILD_MEMBER_PRED_H
#define BF_ENGINE_BUILD_MEMBER_PRED_H

#include "engine/compute/json.h"
#include "json/pred.h"

/* The constant that a JSON member is compared with, as a float and as scaled integers. */
typedef struct BfMemberNumber
{
	double as_float;
	BfFloor floors[2]; /* the value times 1 and times 10^7, rounded down */
	int64_t most;	   /* greatest value of the call's integer type; 0 for 64 bits */
} BfMemberNumber;

/* These return a predicate for the rows in which `call op value` may be true or fail. */
extern BfPred *bf_member_pred_number(BfPathPlace at, const BfJsonCall *call, BfPredKind op,
									 const BfMemberNumber *n);
extern BfPred *
bf_member_pred_boolean(BfPathPlace at, const BfJsonCall *call, BfPredKind op, bool value);
/*
 * Returns a predicate for the rows in which the JSON call's result may be NULL, or without
 * `is_null` may be non-NULL.
 */
extern BfPred *bf_member_pred_null(BfPathPlace at, const BfJsonCall *call, bool is_null);

#endif
