/*
 * pg/dml/load/scan_batches.h: a load takes batches from the scan that its INSERT reads, as they
 * are.
 *
 * That needs a statement in which nothing looks at single rows: no trigger, RETURNING, CHECK,
 * policy or expression. Each value must also come back unchanged from its Datum. A batch for which
 * that is not plain to see goes to the executor, which converts it or raises the error.
 */
#ifndef BIFANG_PG_DML_LOAD_SCAN_BATCHES_H
#define BIFANG_PG_DML_LOAD_SCAN_BATCHES_H

#include "postgres.h"

#include "pg/table/write/modify.h"

typedef struct BifangScanBatches BifangScanBatches;

/* The result lives in the current context. Returns NULL if the statement needs single rows. */
extern BifangScanBatches *bifang_scan_batches_new(const BifangLoadSpec *spec);
/* Has the executor had all rows of the scan's batch? */
extern bool bifang_scan_batches_is_ready(const BifangScanBatches *p);
/* The load takes no more rows. The scan itself can cause that, if it reads the load's table. */
extern void bifang_scan_batches_stop(BifangScanBatches *p);
/* The next batch, with the lake table's columns. NULL: the rest is the executor's. */
extern const BfBatch *bifang_scan_batches_next(BifangScanBatches *p);

#endif
