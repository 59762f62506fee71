/*
 * pg/dml/load/files.h: a load's rows as data files, by the table's partitioning, sort order
 * and write properties.
 *
 * Rows of a table with partitions or an order wait in a sort until the last one has come.
 */
#ifndef BIFANG_PG_DML_LOAD_FILES_H
#define BIFANG_PG_DML_LOAD_FILES_H

#include "postgres.h"

#include "iceberg/spec/manifest.h"
#include "pg/table/table.h"
#include "vec/batch.h"

typedef struct BifangLoadFiles BifangLoadFiles;

/* In the current context, as all later calls must be. The table is borrowed. NULL: data files have
 * other columns than the table. */
extern BifangLoadFiles *bifang_load_files_new(const BifangTable *t);
extern void bifang_load_files_put(BifangLoadFiles *f, const BfBatch *batch);
/* After the last row. Returns the files, all durable. */
extern const BfIceNewFile *bifang_load_files_end(BifangLoadFiles *f, int32 *n);
/* Files that are complete go if the current subtransaction aborts. */
extern void bifang_load_files_watch(BifangLoadFiles *f);
/* Must be called before the context goes. Raises nothing. */
extern void bifang_load_files_stop(BifangLoadFiles *f);

#endif
