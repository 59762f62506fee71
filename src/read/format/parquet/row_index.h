/*
 * read/format/parquet/row_index.h: reads a column that is computed from the positions of rows
 * (BF_MEANS_ROW_INDEX), together with the file's own columns.
 */
#ifndef BF_READ_FORMAT_PARQUET_ROW_INDEX_H
#define BF_READ_FORMAT_PARQUET_ROW_INDEX_H

#include "read/format/format.h"
#include "parquet/parquet.h"

extern bool bf_row_index_is_read(const BfProjection *projection);
/* The filter must not test such a column. The rescan cache is not used. */
extern BfStatus bf_row_index_reader(BfArena *a, BfParquetFile *file, const BfFileRead *read,
									BfReader **out, BfError *err) BF_MUST_CHECK;

#endif
