/*
 * engine/compute/hash.h: hashes that divide rows into partitions and passes, and a filter of them.
 *
 * Hash tables have their own, secret seeds. These have fixed ones, so that rows come in the same
 * order in each run of a query.
 */
#ifndef BF_ENGINE_COMPUTE_HASH_H
#define BF_ENGINE_COMPUTE_HASH_H

#include "engine/compute/lane.h"

#define BF_HASH_SEED UINT64_C(0x9e3779b97f4a7c15)

/* A Bloom filter. */
typedef struct BfHashFilter
{
	uint64_t *words; /* NULL: it lets all rows pass */
	uint64_t mask;
} BfHashFilter;

/* Sets hashes[i] for the rows whose bits are set, and may change those of the other n rows. */
extern void bf_hash_rows(const BfLane *const *keys, int32_t n_keys, uint64_t seed,
						 const uint64_t *rows, int32_t n, int64_t *hashes);

/* Which of n equal ranges of hashes has this one? */
static inline uint32_t
bf_hash_range(int64_t hash, uint32_t n)
{
	return (uint32_t) (((uint64_t) hash >> 32) * n >> 32);
}

/* An empty filter for about so many hashes. */
extern BfStatus bf_hash_filter_init(BfArena *a, int64_t n, size_t bytes_max, BfHashFilter *out,
									BfError *err) BF_MUST_CHECK;
extern void
bf_hash_filter_add(BfHashFilter *f, const int64_t *hashes, const uint64_t *rows, int32_t n);
/* Clears most of the rows whose hashes have not been added. */
extern void
bf_hash_filter_narrow(const BfHashFilter *f, const int64_t *hashes, uint64_t *rows, int32_t n);

#endif
