/*
 * engine/spill/parts.h: rows of lanes, divided into partitions by the hash of their keys.
 *
 * One thread writes a BfParts. Once it is flushed, any number of readers may read it. A partition
 * gives its rows in the order in which they were written. Keys are the first lanes, and under one
 * seed equal keys go to the same partition of every BfParts.
 */
#ifndef BF_ENGINE_SPILL_PARTS_H
#define BF_ENGINE_SPILL_PARTS_H

#include "engine/compute/lane.h"
#include "engine/spill/spool.h"

#define BF_PARTS_MAX 256
#define BF_PARTS_KEYS_MAX 32
/* A writer has a buffer of this size for each partition. */
#define BF_PARTS_CHUNK_BYTES 8192

typedef struct BfPartsShape
{
	BfSpool *spool;			  /* the query's memory budget and temporary file; borrowed */
	_Atomic int64_t *spilled; /* counter of the bytes written to the temporary file */
	const BfLaneKind *kinds;  /* the kind of each column, never TRUTH; borrowed */
	int32_t n_lanes;
	int32_t n_keys;
	int32_t n_parts;
	uint64_t seed;
} BfPartsShape;

typedef struct BfParts BfParts;
typedef struct BfPartsReader BfPartsReader;

extern BfStatus
bf_parts_new(BfArena *a, const BfPartsShape *shape, BfParts **out, BfError *err) BF_MUST_CHECK;
/* Appends each selected row to the partition that the hash of its keys chooses. */
extern BfStatus bf_parts_write(BfParts *p, const BfLane *lanes, const uint64_t *rows, int32_t n,
							   BfError *err) BF_MUST_CHECK;
/*
 * Appends each selected row to the partition that its precomputed hash chooses
 * (engine/compute/hash.h).
 */
extern BfStatus bf_parts_write_hashed(BfParts *p, const BfLane *lanes, const int64_t *hashes,
									  const uint64_t *rows, int32_t n, BfError *err) BF_MUST_CHECK;
/* Makes all written rows readable, and frees the writer's buffers. More rows may follow. */
extern BfStatus bf_parts_flush(BfParts *p, BfError *err) BF_MUST_CHECK;
extern int64_t bf_parts_rows(const BfParts *p);

typedef struct BfPartSize
{
	int64_t rows;
	size_t bytes;
} BfPartSize;

/* Returns the total size of one partition over all BfParts of the list, which must be flushed. */
extern BfPartSize bf_parts_size(BfParts *const *list, int32_t n, int32_t part);
/*
 * Chooses the number of partitions for `bytes` of rows, if a writer's buffers may take
 * `buffer_bytes`.
 */
extern int32_t bf_parts_count_for(double bytes, size_t buffer_bytes);

extern BfStatus bf_parts_reader_new(BfArena *a, const BfPartsShape *shape, BfPartsReader **out,
									BfError *err) BF_MUST_CHECK;
/* Makes the reader read one partition of each BfParts of the list in turn. The list is borrowed. */
extern void bf_parts_seek(BfPartsReader *r, BfParts *const *list, int32_t n, int32_t part);
/* Makes the reader start its partition again. */
extern void bf_parts_rewind(BfPartsReader *r);
/* Returns the partition's next rows, which are valid until the next call. *n is 0 at the end. */
extern BfStatus
bf_parts_read(BfPartsReader *r, const BfLane **lanes, int32_t *n, BfError *err) BF_MUST_CHECK;

#endif
