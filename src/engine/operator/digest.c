/*
 * engine/operator/digest.c: see digest.h.
 */
#include "engine/operator/digest.h"

#include "base/map.h"

typedef struct Digesting
{
	BfOperator op;
	BfDigest *digest;
} Digesting;

static BfStatus
start(BfOperator *op, BfError *err)
{
	BfDigest *d = ((Digesting *) op)->digest;

	d->rows = 0;
	d->sums[0] = d->sums[1] = 0;
	return bf_operator_start(op->inputs[0], err);
}

static uint64_t
hash_of(const BfLane *lane, int32_t row, uint64_t seed)
{
	const bool truth =
		lane->kind == BF_LANE_TRUTH && (lane->data.truth[row / 64] >> row % 64 & 1) != 0;

	if ((bf_lane_valid(lane, row / 64) >> row % 64 & 1) == 0)
		return bf_hash(~seed, "", 0);
	if (lane->kind == BF_LANE_TRUTH)
		return bf_hash(seed, &truth, sizeof truth);
	if (lane->kind != BF_LANE_BYTES)
		return bf_hash(seed, lane->data.ints + row, sizeof(int64_t));
	return bf_lane_view(lane, row).len == 0
			   ? bf_hash(seed, "", 0)
			   : bf_hash(seed, bf_lane_view(lane, row).ptr, bf_lane_view(lane, row).len);
}

static uint64_t
sum_of(const BfChunk *chunk, int32_t n_lanes, uint64_t seed)
{
	uint64_t sum = 0;

	for (int32_t row = -1; (row = bf_bits_next(chunk->rows, chunk->n, row + 1)) >= 0;)
	{
		uint64_t hash = seed;

		for (int32_t i = 0; i < n_lanes; i++)
			hash = hash_of(&chunk->lanes[i], row, hash);
		sum += hash;
	}
	return sum;
}

static BfStatus
next(BfOperator *op, BfState *state, BfTask *task, const BfChunk **out, BfError *err)
{
	BfDigest *d = ((Digesting *) op)->digest;

	BF_TRY(bf_operator_next(op->inputs[0], state->slot, task, out, err));
	if (*out == NULL || (*out)->n_selected == 0)
		return BF_OK;
	d->rows += (*out)->n_selected;
	if (d->rows > BF_DIGEST_ROWS_MAX)
		return BF_OK;
	d->sums[0] += sum_of(*out, op->shape.n_lanes, UINT64_C(0x9e3779b97f4a7c15));
	d->sums[1] += sum_of(*out, op->shape.n_lanes, UINT64_C(0xc2b2ae3d27d4eb4f));
	return BF_OK;
}

BfStatus
bf_digest_new(BfOperator *input, BfDigest *digest, BfOperator **out, BfError *err)
{
	static const BfMethods methods = {sizeof(BfState), start, .next = next};
	Digesting *d;

	BF_TRY(bf_operator_new(input->engine, &methods, sizeof *d, &input, 1, &d, err));
	d->digest = digest;
	*out = &d->op;
	return BF_OK;
}
