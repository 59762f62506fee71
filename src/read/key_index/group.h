/*
 * read/key_index/group.h: keys that differ only in the lowest six bits of their last byte.
 *
 * Such keys are neighbours in the index, as 64 consecutive integers are. A set of them is one
 * number, with a bit for each key. The keys 82 01 41, 82 01 42 and 82 01 44 are the set 0x16 of the
 * group that ends with 82 01 7f.
 */
#ifndef BF_READ_KEY_INDEX_GROUP_H
#define BF_READ_KEY_INDEX_GROUP_H

#include <string.h>

#include "read/key_index/key.h"

#define BF_PK_GROUP_KEYS 64

/* Returns the key's number in its group. */
static inline int
bf_pk_group_number(const BfPkKey *key)
{
	return key->bytes[key->len - 1] % BF_PK_GROUP_KEYS;
}

/* Returns the set that has only this key. */
static inline uint64_t
bf_pk_group_bit(const BfPkKey *key)
{
	return UINT64_C(1) << bf_pk_group_number(key);
}

/* Returns the key with that number in the group of `key`. */
static inline BfPkKey
bf_pk_group_key(const BfPkKey *key, int number)
{
	BfPkKey other = *key;

	other.bytes[key->len - 1] =
		(uint8_t) (key->bytes[key->len - 1] - bf_pk_group_number(key) + number);
	return other;
}

static inline BfPkKey
bf_pk_group_end(const BfPkKey *key)
{
	return bf_pk_group_key(key, BF_PK_GROUP_KEYS - 1);
}

/* True if both keys are in one group. Only `a` may be empty. */
static inline bool
bf_pk_share_group(const BfPkKey *a, const BfPkKey *b)
{
	return a->len == b->len && (a->bytes[a->len - 1] ^ b->bytes[a->len - 1]) < BF_PK_GROUP_KEYS &&
		   memcmp(a->bytes, b->bytes, a->len - 1U) == 0;
}

#endif
