/*
 * read/filter/filled.h: the rows of a reader that have a value, for each of its columns.
 */
#ifndef BF_READ_FILTER_FILLED_H
#define BF_READ_FILTER_FILLED_H

#include "read/filter/rows.h"
#include "read/reader.h"

/* *out gets a set for each column, in `a`. Rows are named by their entries, or else by their
 * positions. A reader that is NULL has no rows. */
extern BfStatus bf_rows_with_values(BfArena *a, BfReader *reader, int32_t n_columns, bool by_entry,
									BfRows **out, BfError *err) BF_MUST_CHECK;

#endif
