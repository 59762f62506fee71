/*
 * read/row_digest/record.h: the digests of one change's rows, as they are stored.
 *
 *     version = 1, kind, has_values, last_id, n_key, key_ids, seen, file_sequence   zigzag varints
 *     shape                                                                         uint64 LE
 *     length of the coverage, the coverage, number of digests
 *     for each row: the distance from the row before, the identity, perhaps the values
 *
 * A digest takes 16 little-endian bytes. Where the identity is made of the values, it stands alone.
 */
#ifndef BF_READ_ROW_DIGEST_RECORD_H
#define BF_READ_ROW_DIGEST_RECORD_H

#include "read/row_digest/row_digest.h"

/*
 * The digests (hashes) of the rows that one change deletes or updates, with the table's state when
 * they were computed.
 */
typedef struct BfDigestRecord
{
	BfDigestScheme scheme;
	bool has_values;
	uint64_t shape;		   /* bf_digest_shape() of the schema, up to the scheme's last_id */
	int64_t seen;		   /* the catalog's last sequence number */
	int64_t file_sequence; /* sequence number of the snapshot that added the data file */
	/* The log entries that main had as Parquet, in the text form of log/rangeset.h. */
	const char *covered;
	BfDigestedRows digests; /* the digests, sorted by row */
} BfDigestRecord;

extern BfStatus
bf_digest_record_write(const BfDigestRecord *r, BfBuffer *out, BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_digest_record_read(BfArena *a, BfView bytes, BfDigestRecord *out, BfError *err) BF_MUST_CHECK;
/* Returns the digests of a row, or NULL if it has none. */
extern const BfDigestedRow *bf_digests_find(BfDigestedRows digests, int64_t row);
/* Removes the digests of the given rows from the list. */
extern void bf_digests_remove(BfDigestedRows *digests, const BfRows *rows);
/* Appends the digests of these rows to *out, which has room for all of the rows. */
extern BfStatus bf_digests_pick(BfDigestedRows digests, const BfRows *rows, BfDigestedRows *out,
								BfError *err) BF_MUST_CHECK;
/*
 * Sets the record's digests to those computed for another file. Unless the scheme has a primary
 * key, rows are then identified by their value digests. Returns false if those are needed but
 * missing.
 */
extern bool bf_digest_record_adopt(BfDigestRecord *r, BfDigestedRows digests, bool has_values);

#endif
