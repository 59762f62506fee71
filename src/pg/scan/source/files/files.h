/*
 * pg/scan/source/files/files.h: plain Parquet, CSV and JSON files: a path, a directory tree or a
 * glob.
 *
 * Nothing says what columns they have but the files themselves, one by one; of the number of rows
 * there is what this backend saw when it read a file, else what ANALYZE found, else a guess from
 * its size. Where they are a few, planning reads the footers of Parquet, which the scan would do
 * anyway.
 */
#ifndef BIFANG_PG_SCAN_FILES_FILES_H
#define BIFANG_PG_SCAN_FILES_FILES_H

#include "pg/scan/read/kind.h"

/* One for each file format. The last has no name. */
extern const BifangKind bifang_file_kinds[];

#endif
