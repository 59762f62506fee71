/*
 * vec/column_block.h: the values of one column in a block of rows, as bytes that become vectors at
 * about the speed of a copy.
 *
 *   OFFSET  SIZE         DESCRIPTION
 *   0       32           BfPackedHeader
 *   32      rows / 8     a bit for each row that is not NULL, in words; only if a row is NULL
 *   ...     rows * width integers: their distance from `low`, or with their full width themselves
 *                        texts with a dictionary: their codes
 *                        other values of a fixed size: themselves
 *   ...     4 * entries  texts: the end of each entry; without a dictionary, each row is one
 *   ...     the rest     texts: the bytes of the entries
 *
 * The bytes are for this build on this machine. They are not validated, so whoever stores them
 * must verify a checksum. Nested values cannot be packed.
 */
#ifndef BF_VEC_COLUMN_BLOCK_H
#define BF_VEC_COLUMN_BLOCK_H

#include "vec/pred.h"

#define BF_PACKED_ROWS_MAX 65536
/* Loops over a vector or over bits take whole words of rows, also behind the last row. */
#define BF_PACKED_SLACK (64 * sizeof(bf_i128))

typedef struct BfPackedHeader
{
	int32_t n_rows; /* a multiple of 64 */
	int32_t n_nulls;
	int32_t width;	   /* in bytes; 0: all integers are equal, or texts have no dictionary */
	int32_t n_entries; /* of texts */
	int64_t low;	   /* the least integer */
	int64_t high;
} BfPackedHeader;

/* Collects the flat vectors of a block. */
typedef struct BfPacker
{
	BfStorage storage;
	int32_t n_rows;
	int32_t n_nulls;
	BfBuffer *validity;
	BfBuffer *values; /* of texts: their ends */
	BfBuffer *texts;
} BfPacker;

/* Makes vectors of a packed column. */
typedef struct BfUnpacker
{
	const uint8_t *bytes; /* borrowed: the packed column */
	BfBuffer *entries;	  /* BfView: the dictionary */
	BfVector dict;
	uint32_t *codes;
} BfUnpacker;

extern bool bf_can_pack(BfStorage storage);
extern BfStatus
bf_packer_init(BfArena *a, BfPacker *p, BfStorage storage, BfError *err) BF_MUST_CHECK;
extern void bf_packer_reset(BfPacker *p);
/* Copies the first n values of a flat vector. */
extern BfStatus
bf_packer_add(BfPacker *p, const BfVector *v, int32_t n, BfError *err) BF_MUST_CHECK;
extern size_t bf_packer_bytes(const BfPacker *p);
/* Replaces the content of `out` with the packed column. `seed` is for hashing texts. */
extern BfStatus
bf_packer_finish(BfPacker *p, uint64_t seed, BfBuffer *out, BfError *err) BF_MUST_CHECK;

extern BfStatus bf_unpacker_init(BfArena *a, BfUnpacker *u, BfError *err) BF_MUST_CHECK;
/* Begins with a column whose vectors will have this type. It is read in place, and so are
 * BF_PACKED_SLACK bytes behind it. */
extern BfStatus
bf_unpacker_begin(BfUnpacker *u, const uint8_t *bytes, BfType type, BfError *err) BF_MUST_CHECK;
/* Tells the number of NULLs, and the bounds of integers. */
extern void bf_packed_stats(const BfPackedHeader *h, BfType type, BfColumnStats *out);
/* Makes `v`, which has its own buffers, the n rows from `first` on. It is valid as long as `bytes`.
 */
extern void bf_unpack(BfUnpacker *u, int32_t first, int32_t n, BfVector *v);

#endif
