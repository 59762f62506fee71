/*
 * read/key_index/block.h: sorted keys with the places of their rows, packed into a block.
 *
 * A block is a sequence of items in the order of their keys. Numbers are unsigned LEB128.
 *
 *     SIZE  DESCRIPTION
 *     1     how many bytes the key shares with the one before it; 0 in the first item
 *     1     n, the number of its other bytes
 *     n     those bytes
 *     1-5   the number of the data file, in a list that is kept elsewhere
 *     1-9   the row's position in that file
 *
 * *Steps* stand for items that follow the one before them evenly, in the same file. Each adds the
 * same number to the key's last eight bytes, which are big-endian, and another to the position.
 *
 *     1     0x80, plus 0x40 if the position rises by 1, plus the number of items if it is below 64
 *     0-9   else that number
 *     1-3   what the key rises by
 *     0-3   what the position rises by, unless that is 1
 *
 * Keys 82 01 2c and 82 01 2d at positions 5 and 3 of file 0, then 82 01 2f and 82 01 31 at 4 and 5:
 *
 *     00 03 82 01 2c 00 05    02 01 2d 00 03    c2 02
 *
 * Releases before 0.6 wrote no steps.
 */
#ifndef BF_READ_KEY_INDEX_BLOCK_H
#define BF_READ_KEY_INDEX_BLOCK_H

#include "read/key_index/key.h"

/* Size of an index block. A block is searched from its start. Eight of this size fill a page of
 * PostgreSQL. */
#define BF_PK_BLOCK_BYTES 936

typedef struct BfPkItem
{
	BfPkKey key;
	int32_t file;
	int64_t row;
} BfPkItem;

/* Items that follow another evenly. */
typedef struct BfPkSteps
{
	int64_t n;
	uint64_t key;
	uint64_t row;
} BfPkSteps;

/* An index block that is being filled. A zeroed struct is empty. */
typedef struct BfPkBlock
{
	size_t len;
	BfPkItem last;
	BfPkSteps open; /* that end with `last`, and are not in `bytes` yet */
	uint8_t bytes[BF_PK_BLOCK_BYTES];
} BfPkBlock;

/* Appends an item, whose key must not be below the last key. Returns false, and changes nothing, if
 * the block is full. */
extern bool bf_pk_block_add(BfPkBlock *b, const BfPkItem *item);

/* Appends steps behind the last item, as bf_pk_block_skip has returned them. Returns false
 * likewise. */
extern bool bf_pk_block_add_steps(BfPkBlock *b, BfPkSteps steps);

/* Returns the block's bytes, and makes it empty. They stay until the next item is added. */
extern BfView bf_pk_block_finish(BfPkBlock *b);

/* A reader of a block. To begin, set `bytes` and zero the rest. */
typedef struct BfPkCursor
{
	BfCursor bytes;
	BfPkItem item; /* that was read last */
	BfPkSteps left;
} BfPkCursor;

static inline bool
bf_pk_block_has_more(const BfPkCursor *c)
{
	return c->left.n > 0 || c->bytes.pos < c->bytes.end;
}

extern BfStatus bf_pk_block_next(BfPkCursor *c, BfError *err) BF_MUST_CHECK;

/*
 * Passes the rest of the current steps, as far as their keys are below `key`, and returns them.
 * With NULL it passes all.
 */
extern BfPkSteps bf_pk_block_skip(BfPkCursor *c, const BfPkKey *key);

/* Reads on to the first item whose key is not below `key`. If there is none, *found is false. */
extern BfStatus
bf_pk_block_seek(BfPkCursor *c, const BfPkKey *key, bool *found, BfError *err) BF_MUST_CHECK;

#endif
