/*
 * read/format/parquet/parquet.h: Parquet files.
 *
 * A table's columns are found in a plain file by name: exactly, else regardless of case if only one
 * matches. They come in the file's own types, which may differ from file to file.
 */
#ifndef BF_READ_FORMAT_PARQUET_PARQUET_H
#define BF_READ_FORMAT_PARQUET_PARQUET_H

#include "read/format/format.h"

extern const BfFileFormat bf_format_parquet;

#endif
