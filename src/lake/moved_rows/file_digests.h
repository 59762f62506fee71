/*
 * lake/moved_rows/file_digests.h: the row digests of a data file.
 */
#ifndef BF_LAKE_MOVED_ROWS_FILE_DIGESTS_H
#define BF_LAKE_MOVED_ROWS_FILE_DIGESTS_H

#include "base/stash.h"
#include "read/row_digest/record.h"
#include "iceberg/table/table.h"

/* Initializes an empty digest record for a file of the plan, with has_values set. Row ids replace
 * values as the identity if the file's ids are final. */
extern BfStatus
bf_file_digest_record(BfArena *a, const BfIceTable *t, const BfIcePlan *plan,
					  const BfDigestScheme *scheme, const BfIceDataFile *f, int64_t seen,
					  BfDigestRecord *out, BfError *err) BF_MUST_CHECK;
/* Computes the requested digests of a data file's rows. Applies no deletes. `shared` caches the
 * result, and may be NULL. */
extern BfStatus
bf_file_digests(BfArena *a, const BfIceTable *t, const BfIceDataFile *f, BfDigestRequest what,
				BfStash *shared, BfDigestedRows *out, BfError *err) BF_MUST_CHECK;

#endif
