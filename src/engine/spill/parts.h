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
	BfSpool *spool;			  /* borrowed */
	_Atomic int64_t *spilled; /* counts the bytes that go to its file */
	const BfLaneKind *kinds;  /* borrowed; by lane, none of them TRUTH */
	int32_t n_lanes;
	int32_t n_keys;
	int32_t n_parts;
	uint64_t seed;
} BfPartsShape;

typedef struct BfParts BfParts;
typedef struct BfPartsReader BfPartsReader;

extern BfStatus
bf_parts_new(BfArena *a, const BfPartsShape *shape, BfParts **out, BfError *err) BF_MUST_CHECK;
/* Adds those of n rows whose bits are set. */
extern BfStatus bf_parts_write(BfParts *p, const BfLane *lanes, const uint64_t *rows, int32_t n,
							   BfError *err) BF_MUST_CHECK;
/* Adds rows like bf_parts_write, but the partitions are ranges of these hashes
 * (engine/compute/hash.h). */
extern BfStatus bf_parts_write_hashed(BfParts *p, const BfLane *lanes, const int64_t *hashes,
									  const uint64_t *rows, int32_t n, BfError *err) BF_MUST_CHECK;
/* Empties and frees the writer's buffers. More rows may follow. */
extern BfStatus bf_parts_flush(BfParts *p, BfError *err) BF_MUST_CHECK;
extern int64_t bf_parts_rows(const BfParts *p);

typedef struct BfPartSize
{
	int64_t rows;
	size_t bytes;
} BfPartSize;

/* The size of one partition in all BfParts of the list, which are flushed. */
extern BfPartSize bf_parts_size(BfParts *const *list, int32_t n, int32_t part);
/* The number of partitions for so many bytes, if a writer's buffers may take `buffer_bytes`. */
extern int32_t bf_parts_count_for(double bytes, size_t buffer_bytes);

extern BfStatus bf_parts_reader_new(BfArena *a, const BfPartsShape *shape, BfPartsReader **out,
									BfError *err) BF_MUST_CHECK;
/* Makes the reader read one partition of each BfParts of the list in turn. The list is borrowed. */
extern void bf_parts_seek(BfPartsReader *r, BfParts *const *list, int32_t n, int32_t part);
/* Makes the reader start its partition again. */
extern void bf_parts_rewind(BfPartsReader *r);
/* The partition's next rows, which stay until the next call. *n = 0: there are no more. */
extern BfStatus
bf_parts_read(BfPartsReader *r, const BfLane **lanes, int32_t *n, BfError *err) BF_MUST_CHECK;

#endif
