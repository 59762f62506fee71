/*
 * read/format/seen_rows.h: remembers the sizes of opened files and row groups, for later estimates.
 *
 * One map has the row count of each file. A rewritten file counts as a new file, and the map is
 * cleared when it grows too large. A second map summarizes each table's row groups: their size,
 * their page indexes, and whether their bounds are exact.
 */
#ifndef BF_READ_FORMAT_SEEN_ROWS_H
#define BF_READ_FORMAT_SEEN_ROWS_H

#include "base/map.h"
#include "io/identity.h"
#include "read/format/format.h"

/* Remembers a file's row count. */
extern BfStatus
bf_seen_rows_put(BfMap *seen, const BfFileKey *key, int64_t rows, BfError *err) BF_MUST_CHECK;
/* Looks up a file's remembered row count. Returns false, and leaves *rows alone, if the file is not
 * known. */
extern bool bf_seen_rows_get(const BfMap *seen, const BfFileKey *key, int64_t *rows);

/* Adds an open file's row groups to its table's summary, until the sample is large enough. */
extern BfStatus bf_seen_row_groups_add(BfMap *tables, int64_t table, const BfOpenFile *file,
									   BfError *err) BF_MUST_CHECK;
/*
 * Estimates how many rows of the table must be decoded to fetch a single row: a page with a page
 * index, and otherwise a row group.
 */
extern double bf_seen_unit_rows(const BfMap *tables, int64_t table);
/*
 * True if files of the table were sampled, and all of them declare exact bounds. Each file is
 * judged by the first integer-like column with bounds in its first row group.
 */
extern bool bf_seen_exact_bounds(const BfMap *tables, int64_t table);

#endif
