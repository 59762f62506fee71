/*
 * read/row_digest/row_digest.h: digests by which a row is found again after another engine has
 * rewritten its file.
 *
 * A row's identity is a digest of its primary key, its row id in format version 3, or
 * else a digest of all its values. Beside a key or row id, the digest of the values tells whether
 * the row is still the same.
 *
 * Digests are stored, so they never change. A value's digest is XXH3's 128 bits, with its field id
 * as the seed, of: an integer as 16 little-endian bytes, a float as a double, or the bytes. NULL is
 * 0. Digests of columns, members and pairs are added up. So a digest outlasts the promotion of a
 * type, another order of the columns, and new columns without values.
 */
#ifndef BF_READ_ROW_DIGEST_ROW_DIGEST_H
#define BF_READ_ROW_DIGEST_ROW_DIGEST_H

#include "read/filter/rows.h"
#include "read/reader.h"

#define BF_DIGEST_KEY_MAX 32

typedef bf_u128 BfRowDigest;

typedef enum BfDigestKind
{
	BF_DIGEST_KEY,
	BF_DIGEST_ROW_ID,
	BF_DIGEST_VALUES
} BfDigestKind;

/*
 * Says how rows are identified: by primary key, row id or all values. It has no padding, and unused
 * members are 0, so memcmp compares two.
 */
typedef struct BfDigestScheme
{
	int32_t kind; /* the kind of row identity, a BfDigestKind */
	/* Highest field id when the scheme was made; initial defaults of later fields are not
	 * digested. */
	int32_t last_id;
	int32_t n_key;
	int32_t key_ids[BF_DIGEST_KEY_MAX];
} BfDigestScheme;

typedef struct BfDigestedRow
{
	int64_t row; /* position in a data file, or entry in a ledger */
	BfRowDigest identity;
	BfRowDigest values; /* digest of all values; set only if requested */
} BfDigestedRow;

typedef struct BfDigestedRows
{
	BfDigestedRow *all;
	int64_t n;
} BfDigestedRows;

/* Returns the greatest field id at any depth. */
extern int32_t bf_digest_last_id(const BfSchema *schema);
/* Returns a hash of the schema that changes when a field up to `last_id` is dropped, or its digests
 * change. */
extern uint64_t bf_digest_shape(const BfSchema *schema, int32_t last_id);
/*
 * Adapts a digest scheme to a later schema, so that schemes with the same results become equal.
 * Returns false if a key column was dropped.
 */
extern bool bf_digest_scheme_fit(BfDigestScheme *scheme, const BfSchema *schema);
/* Returns the digest of a row's primary key. `cols` has the vectors of the key's columns. */
extern BfRowDigest
bf_digest_of_key(const BfDigestScheme *scheme, const BfVector *cols, int32_t row);

/* Selects the rows of a reader to hash, and the digests to compute. */
typedef struct BfDigestRequest
{
	const BfDigestScheme *scheme;
	bool values;
	const BfRows *rows; /* the rows to digest; NULL = all */
	/* Sorted identities to which the result is restricted; NULL = any. */
	const BfRowDigest *identities;
	int64_t n_identities;
	int64_t first_row_id; /* first row id of the file; -1 = its rows have none */
} BfDigestRequest;

/* Builds the projection that a reader needs for the requested digests. */
extern BfStatus bf_digest_columns(BfArena *a, const BfDigestRequest *m, const BfSchema *schema,
								  BfProjection *out, BfError *err) BF_MUST_CHECK;
/* Computes the requested digests of a reader's rows. The digests come in the reader's order, and
 * live in `a`. */
extern BfStatus bf_digests_read(BfArena *a, const BfDigestRequest *m, const BfProjection *columns,
								BfReader *reader, BfDigestedRows *out, BfError *err) BF_MUST_CHECK;

#endif
