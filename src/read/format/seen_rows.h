/*
 * read/format/seen_rows.h: the numbers of rows that files were seen to have, for later estimates.
 *
 * A file that was written anew is another one. A map that has grown too large starts again.
 */
#ifndef BF_READ_FORMAT_SEEN_ROWS_H
#define BF_READ_FORMAT_SEEN_ROWS_H

#include "base/map.h"
#include "io/identity.h"

extern BfStatus
bf_seen_rows_put(BfMap *seen, const BfFileKey *key, int64_t rows, BfError *err) BF_MUST_CHECK;
/* Returns false, and leaves *rows alone, if the file is not known. */
extern bool bf_seen_rows_get(const BfMap *seen, const BfFileKey *key, int64_t *rows);

#endif
