/*
 * engine/pipeline/runtime_filter.c: see runtime_filter.h.
 */
#include "engine/pipeline/runtime_filter.h"

#include "kernels/kernels.h"

#include "base/map.h"

/* A filter that lets more than so many of 1024 rows pass costs more than it saves. */
#define PASSED_MAX 768
#define REST_CHUNKS 15

static void
narrow_to_range(const BfRuntimeFilter *f, const BfLane *lane, BfChunk *chunk)
{
	const int64_t low = f->low;
	const int64_t high = f->high;
	const uint64_t nulls = f->nulls_pass ? UINT64_MAX : 0;
	const bool all = lane->low >= low && lane->high <= high;
	uint64_t inside[BF_VALIDITY_WORDS] = {0};

	if (!all && low <= high)
		bf_kernels()->between64(lane->data.ints, chunk->n, low, high, inside);
	for (int32_t w = 0; w < bf_lane_words(chunk->n); w++)
		chunk->rows[w] &= (bf_lane_valid(lane, w) & (all ? UINT64_MAX : inside[w])) |
						  (~bf_lane_valid(lane, w) & nulls);
}

/* The range has dropped the NULLs. */
static void
drop_gaps(const BfRuntimeFilter *f, const BfLane *lane, BfChunk *chunk)
{
	uint64_t inside[BF_VALIDITY_WORDS];
	int64_t low;
	int64_t high;

	bf_kernels()->bounds(lane->data.ints, chunk->n, &low, &high);
	for (const BfFilterGap *gap = f->gaps; gap < f->gaps + f->n_gaps; gap++)
	{
		if (gap->before <= low || gap->after >= high)
			continue;
		bf_kernels()->between64(lane->data.ints, chunk->n, gap->after + 1, gap->before - 1, inside);
		for (int32_t w = 0; w < bf_lane_words(chunk->n); w++)
			chunk->rows[w] &= ~inside[w];
	}
}

void
bf_runtime_filter_narrow(const BfRuntimeFilter *f, const BfLane *lane, BfFilterSelectivity *trial,
						 BfChunk *chunk)
{
	const int32_t before = chunk->n_selected;

	if (before == 0)
		return;
	if (f->set.bits != NULL)
		bf_key_set_narrow(&f->set, lane, chunk->n, chunk->rows);
	else if (lane->kind == BF_LANE_INT)
		narrow_to_range(f, lane, chunk);
	if (f->n_gaps > 0)
		drop_gaps(f, lane, chunk);
	if (f->hashes.words != NULL)
	{
		int64_t hashes[BF_BATCH_ROWS];

		for (int32_t w = 0; w < bf_lane_words(chunk->n); w++)
			chunk->rows[w] &= bf_lane_valid(lane, w);
		bf_hash_rows(&lane, 1, BF_HASH_SEED, chunk->rows, chunk->n, hashes);
		bf_hash_filter_narrow(&f->hashes, hashes, chunk->rows, chunk->n);
	}
	bf_chunk_recount(chunk);
	trial->passed = chunk->n_selected * 1024 / before;
	trial->rest = trial->passed > PASSED_MAX && !f->narrows ? REST_CHUNKS : 0;
}

uint64_t
bf_runtime_filter_digest(const BfRuntimeFilter *f, uint64_t seed)
{
	const uint64_t numbers[] = {(uint64_t) f->low,	   (uint64_t) f->high, f->nulls_pass,
								(uint64_t) f->set.low, f->set.span,		   f->set.factor};
	uint64_t hash = bf_hash(seed, numbers, sizeof numbers);

	if (f->values != NULL)
		hash = bf_hash(hash, f->values, (size_t) f->n_values * sizeof *f->values);
	if (f->n_gaps > 0)
		hash = bf_hash(hash, f->gaps, (size_t) f->n_gaps * sizeof *f->gaps);
	if (f->set.bits != NULL)
		hash = bf_hash(hash, f->set.bits, bf_key_set_words(&f->set) * sizeof *f->set.bits);
	if (f->hashes.words != NULL)
		hash = bf_hash(hash, f->hashes.words, (f->hashes.mask + 1) * sizeof *f->hashes.words);
	return hash;
}
