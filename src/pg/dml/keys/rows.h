/*
 * pg/dml/keys/rows.h: reads the key of every stored row, deleted or not.
 */
#ifndef BIFANG_PG_DML_KEYS_ROWS_H
#define BIFANG_PG_DML_KEYS_ROWS_H

#include "postgres.h"

#include "pg/catalog/log/ledgers.h"
#include "pg/scan/source/key_index.h"

/* `ledger_id` is 0 for a row of a data file. Rows with a NULL in their key are left out. */
typedef void (*BifangKeyVisit)(void *arg, const BfPkKey *key, int64 ledger_id, int64 row);

/* Visits the rows of a data file. `file` is an index into the plan. */
extern void
bifang_keys_visit_file(const BifangKeyIndex *x, int32 file, BifangKeyVisit visit, void *arg);
/* Visits the entries of all ledgers that are neither in Parquet, nor lost, nor truncated. */
extern void bifang_keys_visit_log(const BifangKeyIndex *x, BifangKeyVisit visit, void *arg);
/* Visits all rows of a new load. */
extern void bifang_keys_visit_load(const BifangKeyIndex *x, const BifangLedger *l,
								   BifangKeyVisit visit, void *arg);

#endif
