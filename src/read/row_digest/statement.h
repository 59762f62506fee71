/*
 * read/row_digest/statement.h: the digests that one statement collects, and those of concurrent
 * transactions.
 */
#ifndef BF_READ_ROW_DIGEST_STATEMENT_H
#define BF_READ_ROW_DIGEST_STATEMENT_H

#include "base/map.h"
#include "read/row_digest/record.h"

/* Records the digest of a row that a change has deleted or updated. The map is empty at first, and
 * serves only these notes. */
extern BfStatus bf_digests_note(BfMap *notes, int64_t change_id, const BfDigestedRow *row,
								BfError *err) BF_MUST_CHECK;
/* Returns the digests recorded for a change, sorted in place and with each row once. A row is
 * recorded twice if a subtransaction that changed it was rolled back. */
extern BfDigestedRows bf_digests_noted(const BfMap *notes, int64_t change_id);

/*
 * Adds to `rivals` the digests of the rows that a concurrent transaction has changed. The digests
 * must live as long as the map.
 */
extern BfStatus
bf_digest_concurrent_add(BfMap *rivals, const BfDigestRecord *r, BfError *err) BF_MUST_CHECK;
/* Sets *out if a concurrent transaction has changed one of the record's rows in another file. Files
 * that one snapshot has added exist side by side, so their rows are different ones. */
extern BfStatus bf_digest_concurrent_overlap(const BfMap *rivals, const BfDigestRecord *own,
											 bool *out, BfError *err) BF_MUST_CHECK;

#endif
