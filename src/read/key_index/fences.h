/*
 * read/key_index/fences.h: the last keys of some blocks of a run, which end a search early.
 *
 * Each fence is stored as its length in one byte, followed by its bytes. The keys of the run's
 * files are stored beside the fences, each as 8 bytes in little-endian order.
 */
#ifndef BF_READ_KEY_INDEX_FENCES_H
#define BF_READ_KEY_INDEX_FENCES_H

#include "read/key_index/key.h"

#define BF_PK_FENCES_MAX 8192

/*
 * The fence keys (last keys of every `stride`-th block) of a sorted index run that is being
 * written.
 */
typedef struct BfPkFences
{
	BfPkKey *all; /* the fence keys; borrowed: room for BF_PK_FENCES_MAX */
	int32_t n;
	int32_t stride; /* blocks from one fence to the next */
} BfPkFences;

extern BfPkFences bf_pk_fences_begin(BfPkKey *room);
/* Records a block's last key as a fence, once in `stride` blocks. Call it after each block, with
 * the number of blocks so far. When the room is full, every other fence is dropped. */
extern void bf_pk_fences_add_block(BfPkFences *f, int32_t n_blocks, const BfPkKey *last);

/* Serializes n fence keys into `room`, which must be as large as the `fences` array. */
extern BfView bf_pk_fences_write(const BfPkKey *fences, int32_t n, uint8_t *room);
/* Deserializes fence keys. Returns the number of fences before the first damaged one. With `out`
 * NULL, it only counts. */
extern int32_t bf_pk_fences_read(BfView bytes, BfPkKey *out);

/* Serializes the 64-bit identifiers of n data files into `room`, which needs 8 bytes for each. */
extern BfView bf_pk_files_write(const int64_t *files, int32_t n, uint8_t *room);
extern void bf_pk_files_read(const uint8_t *bytes, int32_t n, int64_t *out);

#endif
