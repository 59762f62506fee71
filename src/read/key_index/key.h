/*
 * read/key_index/key.h: the values of a primary key as bytes that are stored in its index.
 *
 * Two keys have the same bytes exactly if their values are equal. The columns follow each other:
 *
 *     integer >= 0    0x80 + n, then its n significant bytes, big-endian
 *     integer < 0     0x7f - n, then its n significant bytes in two's complement
 *     text, bytes     the length as an unsigned LEB128, then the bytes
 *
 *     0    80         300    82 01 2c         -2    7e fe         'ab'    02 61 62
 *
 * Booleans, dates, times and unscaled decimals are integers, so widening a column changes no key.
 * No key is a prefix of another, and integers sort as their bytes do. The index replaces a key of
 * more than BF_PK_BYTES_MAX bytes by BF_PK_DIGEST and the first 20 bytes of its SHA-256.
 */
#ifndef BF_READ_KEY_INDEX_KEY_H
#define BF_READ_KEY_INDEX_KEY_H

#include "base/bytes.h"
#include "vec/batch.h"

#define BF_PK_VERSION 1
#define BF_PK_BYTES_MAX 32
#define BF_PK_DIGEST 0xff
#define BF_PK_DIGEST_BYTES 20

typedef struct BfPkKey
{
	uint8_t len;
	uint8_t bytes[BF_PK_BYTES_MAX];
} BfPkKey;

/* True if a column of this type can be part of an indexed key. */
extern bool bf_pk_supports_type(BfType type);
/* Returns a number for the type's key encoding. Types with the same number give a value the same
 * bytes. */
extern int32_t bf_pk_class(BfType type);
/*
 * Finds the n fields of a key in the schema. *format gets a hash that identifies the key's
 * encoding. Returns false if a field is missing, or has a type that cannot be indexed.
 */
extern bool bf_pk_resolve(const BfSchema *schema, const int32_t *ids, int32_t n, int32_t *fields,
						  int64_t *format);
/* Appends one column's encoded value to a key. The value must be non-NULL, and of a type that
 * bf_pk_supports_type() accepts. */
extern BfStatus bf_pk_append(BfBuffer *key, const BfValue *v, BfError *err) BF_MUST_CHECK;
/* Encodes n column values as a key, replacing the content of `key`. *is_whole is false if a value
 * is NULL. */
extern BfStatus bf_pk_encode(BfBuffer *key, const BfValue *values, int32_t n, bool *is_whole,
							 BfError *err) BF_MUST_CHECK;
/* Compares two keys like memcmp. A prefix sorts first. */
extern int bf_pk_compare(const BfPkKey *a, const BfPkKey *b);

#endif
