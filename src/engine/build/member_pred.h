/*
 * engine/build/member_pred.h: which parts of a member (json/pred.h) may pass a condition on a call
 * that converts it.
 */
#ifndef BF_ENGINE_BUILD_MEMBER_PRED_H
#define BF_ENGINE_BUILD_MEMBER_PRED_H

#include "engine/compute/json.h"
#include "json/pred.h"

/* The value that a member is compared with, in the forms that the call's function needs. */
typedef struct BfMemberNumber
{
	double as_float;
	BfFloor floors[2]; /* for the parts INTEGER and DECIMAL */
	int64_t most;	   /* of the call's integer type; 0: it has 64 bits */
} BfMemberNumber;

extern BfPred *bf_member_pred_number(BfPathPlace at, const BfJsonCall *call, BfPredKind op,
									 const BfMemberNumber *n);
extern BfPred *
bf_member_pred_boolean(BfPathPlace at, const BfJsonCall *call, BfPredKind op, bool value);
/* IS NULL, or else IS NOT NULL. */
extern BfPred *bf_member_pred_null(BfPathPlace at, const BfJsonCall *call, bool is_null);

#endif
