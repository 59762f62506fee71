/*
 * read/key_index/block.c: see block.h.
 */
#include "read/key_index/block.h"

#include <string.h>

#define ITEM_BYTES_MAX (2 + BF_PK_BYTES_MAX + 2 * 10)

bool
bf_pk_block_add(BfPkBlock *b, const BfPkItem *item)
{
	const BfPkKey *key = &item->key;
	uint8_t bytes[ITEM_BYTES_MAX];
	uint8_t shared = 0;
	size_t n;

	BF_ASSERT(item->file >= 0 && item->row >= 0);
	BF_ASSERT(b->len == 0 || bf_pk_compare(&b->last, key) <= 0);
	while (b->len > 0 && shared < key->len && shared < b->last.len &&
		   key->bytes[shared] == b->last.bytes[shared])
		shared++;
	bytes[0] = shared;
	bytes[1] = (uint8_t) (key->len - shared);
	memcpy(bytes + 2, key->bytes + shared, bytes[1]);
	n = 2 + (size_t) bytes[1];
	n += bf_put_uvarint(bytes + n, (uint64_t) item->file);
	n += bf_put_uvarint(bytes + n, (uint64_t) item->row);
	if (b->len + n > BF_PK_BLOCK_BYTES)
		return false;
	memcpy(b->bytes + b->len, bytes, n);
	b->len += n;
	b->last = *key;
	return true;
}

/* False: the number is cut or too long. */
static inline bool
read_number(BfCursor *c, uint64_t *out)
{
	*out = 0;
	for (int shift = 0; shift < 63 && c->pos < c->end; shift += 7)
	{
		uint8_t byte = *c->pos++;

		*out |= (uint64_t) (byte & 0x7f) << shift;
		if (byte < 0x80)
			return true;
	}
	return false;
}

BfStatus
bf_pk_block_next(BfCursor *c, BfPkItem *item, BfError *err)
{
	uint64_t file, row;
	uint8_t shared, n;

	BF_DATA(err, bf_cursor_left(c) >= 2, bf_cursor_offset(c), "an index block ends in an item");
	shared = c->pos[0];
	n = c->pos[1];
	BF_DATA(err,
			shared <= item->key.len && shared + n <= BF_PK_BYTES_MAX && n <= bf_cursor_left(c) - 2,
			bf_cursor_offset(c), "a key of an index block has a wrong length");
	for (uint8_t i = 0; i < n; i++)
		item->key.bytes[shared + i] = c->pos[2 + i];
	item->key.len = (uint8_t) (shared + n);
	c->pos += 2 + n;
	BF_DATA(err, read_number(c, &file) && file <= INT32_MAX && read_number(c, &row),
			bf_cursor_offset(c), "a key of an index block has no valid place");
	item->file = (int32_t) file;
	item->row = (int64_t) row;
	return BF_OK;
}

/* Keys are not put together on the way. An item that shares more with its predecessor than that one
 * shares with `key` is below `key` as well. */
BfStatus
bf_pk_block_seek(BfCursor *c, const BfPkKey *key, BfPkItem *item, bool *found, BfError *err)
{
	const uint8_t *p = c->pos;
	size_t matched = 0;

	while (c->end - p >= 2 && p[1] <= c->end - p - 2 && p[0] >= matched)
	{
		size_t shared = p[0], n = p[1], same = 0;

		while (shared == matched && same < n && shared + same < key->len &&
			   p[2 + same] == key->bytes[shared + same])
			same++;
		if (shared == matched &&
			(shared + same == key->len || (same < n && p[2 + same] > key->bytes[shared + same])))
			break;
		matched += same;
		p += 2 + n;
		for (int numbers = 0; numbers < 2 && p < c->end; p++)
			numbers += *p < 0x80;
	}
	c->pos = p;
	*found = p < c->end;
	item->key = *key;
	item->key.len = (uint8_t) matched;
	return *found ? bf_pk_block_next(c, item, err) : BF_OK;
}
