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
 * Keys 82 01 2c and 82 01 2d at positions 5 and 300 of file 0:
 *
 *     00 03 82 01 2c 00 05    02 01 2d 00 ac 02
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

/* An index block that is being filled. A zeroed struct is empty. */
typedef struct BfPkBlock
{
	size_t len;
	BfPkKey last;
	uint8_t bytes[BF_PK_BLOCK_BYTES];
} BfPkBlock;

/* Appends an item, whose key must not be below the last key. Returns false, and changes nothing, if
 * the block is full. */
extern bool bf_pk_block_add(BfPkBlock *b, const BfPkItem *item);

/*
 * Reads the index item at the cursor into *item. On entry *item must be the previous item, or
 * zeroed at the start of a block.
 */
extern BfStatus bf_pk_block_next(BfCursor *c, BfPkItem *item, BfError *err) BF_MUST_CHECK;
/* From the start of a block, reads up to the first item whose key is not below `key`. If there is
 * none, *found is false and the cursor is at the end. */
extern BfStatus bf_pk_block_seek(BfCursor *c, const BfPkKey *key, BfPkItem *item, bool *found,
								 BfError *err) BF_MUST_CHECK;

#endif
