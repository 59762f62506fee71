/*
 * pg/scan/follow/row_digests.h: the digests that identify the rows of a data file.
 */
#ifndef BIFANG_PG_SCAN_FOLLOW_ROW_DIGESTS_H
#define BIFANG_PG_SCAN_FOLLOW_ROW_DIGESTS_H

#include "postgres.h"

#include "utils/snapshot.h"

#include "pg/catalog/cache.h"
#include "read/row_digest/record.h"

/*
 * Returns how the table's row digests are computed. Rows are identified by the primary key if the
 * table has one, and else by values.
 */
extern BfDigestScheme bifang_digest_scheme(int64 table_id, const BfSchema *schema, Snapshot snap);
/*
 * Returns a digest record for a data file, still without digests, in the current memory context.
 * See bf_file_digest_record (lake/moved_rows/file_digests.h).
 */
extern BfDigestRecord bifang_digest_record(const BifangLake *lake, const BfDigestScheme *scheme,
										   const BfIceDataFile *f, int64 seen);

#endif
