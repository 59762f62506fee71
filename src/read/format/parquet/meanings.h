/*
 * read/format/parquet/meanings.h: the types that Parquet lacks, and that writers name in the
 * footer.
 *
 *   key            names
 *   ARROW:schema   durations with their unit, pandas' periods, Polars' integers of 128 bits
 *   pandas         an evenly spaced index with a name, whose values are not stored
 *
 * An entry that is malformed, or that does not describe the file's columns, is ignored: programs
 * copy these entries into files with other columns and rows.
 *
 * https://github.com/apache/arrow/blob/main/format/Schema.fbs
 * https://pandas.pydata.org/docs/development/developer.html
 */
#ifndef BF_READ_FORMAT_PARQUET_MEANINGS_H
#define BF_READ_FORMAT_PARQUET_MEANINGS_H

#include "parquet/parquet.h"

/* Returns the file's columns with their meanings, and then its index. */
extern BfStatus bf_parquet_describe(BfArena *a, const BfParquetFile *file, const BfSchema **out,
									BfError *err) BF_MUST_CHECK;

#endif
