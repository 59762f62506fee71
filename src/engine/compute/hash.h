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
	uint64_t *words; /* the filter's bits; NULL lets all rows pass */
	uint64_t mask;
} BfHashFilter;

/*
 * Makes a word of the text in each selected row, which must not be NULL. The words must be mixed
 * again before their bits are used. An empty text, and each other of the n rows, gets 0. Lists the
 * rows whose texts are not empty, and returns their number.
 */
extern int32_t bf_hash_texts(const BfLane *l, uint64_t seed, const uint64_t *rows, int32_t n,
							 uint16_t *list, int64_t *words);
/* Hashes the keys of each selected row i into hashes[i]. The rest of the n hashes are undefined. */
extern void bf_hash_rows(const BfLane *const *keys, int32_t n_keys, uint64_t seed,
						 const uint64_t *rows, int32_t n, int64_t *hashes);

/* Maps a hash to one of n equal ranges, and returns the range's number. */
static inline uint32_t
bf_hash_range(int64_t hash, uint32_t n)
{
	return (uint32_t) (((uint64_t) hash >> 32) * n >> 32);
}

/* Initializes an empty Bloom filter, sized for about n hashes. */
extern BfStatus bf_hash_filter_init(BfArena *a, int64_t n, size_t bytes_max, BfHashFilter *out,
									BfError *err) BF_MUST_CHECK;
extern void
bf_hash_filter_add(BfHashFilter *f, const int64_t *hashes, const uint64_t *rows, int32_t n);
/* Deselects the rows whose hashes are not in the Bloom filter. False positives stay selected. */
extern void
bf_hash_filter_narrow(const BfHashFilter *f, const int64_t *hashes, uint64_t *rows, int32_t n);

#endif
