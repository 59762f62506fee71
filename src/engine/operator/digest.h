/*
 * engine/operator/digest.h: passes rows on, and sums up their hashes.
 *
 * Two runs with the same rows, in any order, have the same digest.
 */
#ifndef BF_ENGINE_OPERATOR_DIGEST_H
#define BF_ENGINE_OPERATOR_DIGEST_H

#include "engine/pipeline/operator.h"

/* Most rows that are hashed. With more rows, the digest's sums are meaningless. */
#define BF_DIGEST_ROWS_MAX 200000

typedef struct BfDigest
{
	_Atomic int64_t rows;
	_Atomic uint64_t sums[2];
} BfDigest;

/*
 * Creates an operator that passes its rows on and hashes them into `digest`. `digest` is borrowed,
 * and is reset each time the operator starts.
 */
extern BfStatus
bf_digest_new(BfOperator *input, BfDigest *digest, BfOperator **out, BfError *err) BF_MUST_CHECK;

#endif
