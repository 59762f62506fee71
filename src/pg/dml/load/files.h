/*
 * pg/dml/load/files.h: a load's rows as data files, by the table's partitioning, sort order
 * and write properties.
 *
 * Partitions that come one after the other are written as they come. Once they are mixed, the rows
 * wait in a sort until the last one has come. If the table has a sort order, each partition's rows
 * are sorted too.
 */
#ifndef BIFANG_PG_DML_LOAD_FILES_H
#define BIFANG_PG_DML_LOAD_FILES_H

#include "postgres.h"

#include "iceberg/spec/manifest.h"
#include "pg/table/table.h"
#include "vec/batch.h"

typedef struct BifangLoadFiles BifangLoadFiles;

/*
 * Creates the writer of a direct load's data files. All calls must be made in one memory context.
 * The table is borrowed. Returns NULL if the table has a field of BF_KIND_NULL, or no default
 * partition spec.
 */
extern BifangLoadFiles *bifang_load_files_new(const BifangTable *t, bool wants_order);
extern void bifang_load_files_put(BifangLoadFiles *f, const BfBatch *batch);
/*
 * Completes the files after the last row, and returns them, all durable. *order maps each entry to
 * its input row, as BifangLoad.order does.
 */
extern const BfIceNewFile *bifang_load_files_end(BifangLoadFiles *f, int32 *n, const int32 **order);
/* Registers the completed files for removal if the current subtransaction aborts. */
extern void bifang_load_files_watch(BifangLoadFiles *f);

#endif
