/*
 * pg/scan/source/copy.h: the Parquet files of a COPY FROM, as a node of a plan.
 *
 * The node gives rows to the executor, or vectors to the engine. Both have the types and the type
 * modifiers of the table's columns, as in a foreign table with the session's time zone.
 */
#ifndef BIFANG_PG_SCAN_SOURCE_COPY_H
#define BIFANG_PG_SCAN_SOURCE_COPY_H

#include "pg/catalog/option/formats.h"
#include "pg/scan/read/vectors.h"

typedef struct BifangCopyFiles BifangCopyFiles;

/* Checks the user's role, and lists the files. `columns` has no domains. The result is in the
 * current context. */
extern BifangCopyFiles *
bifang_copy_files(const BifangFormat *format, const char *path, TupleDesc columns);

/* Estimates the rows of all files from the first one. */
extern double bifang_copy_estimate(BifangCopyFiles *c);

/* An error context callback that names the file, and if they are known the row and the column. */
extern void bifang_copy_context(void *files);

/* Returns a node that reads the files in place of a scan of these columns. It can run once. */
extern Plan *bifang_copy_plan(BifangCopyFiles *c, const Scan *scan);

/* Returns NULL for any other node. */
extern BifangCopyFiles *bifang_copy_files_of(const Plan *plan);

/* Returns the callbacks through which the engine reads a field for each column, in consecutive
 * lanes. */
extern BfScanSupply *bifang_copy_supply(BifangCopyFiles *c, const List *fields, int32 n_lanes);

#endif
