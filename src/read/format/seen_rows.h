/*
 * read/format/seen_rows.h: the numbers of rows and the row groups that files were seen to have, for
 * later estimates.
 *
 * A file that was written anew is another one. A map that has grown too large starts again.
 */
#ifndef BF_READ_FORMAT_SEEN_ROWS_H
#define BF_READ_FORMAT_SEEN_ROWS_H

#include "base/map.h"
#include "io/identity.h"
#include "read/format/format.h"

extern BfStatus
bf_seen_rows_put(BfMap *seen, const BfFileKey *key, int64_t rows, BfError *err) BF_MUST_CHECK;
/* Returns false, and leaves *rows alone, if the file is not known. */
extern bool bf_seen_rows_get(const BfMap *seen, const BfFileKey *key, int64_t *rows);

extern BfStatus bf_seen_row_groups_add(BfMap *tables, int64_t table, const BfOpenFile *file,
									   BfError *err) BF_MUST_CHECK;
/* How many rows have to be decoded for one, about. */
extern double bf_seen_unit_rows(const BfMap *tables, int64_t table);
/* Were files seen, and did all of them call their bounds exact? */
extern bool bf_seen_exact_bounds(const BfMap *tables, int64_t table);

#endif
