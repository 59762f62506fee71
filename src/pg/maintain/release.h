/*
 * pg/maintain/release.h: ledgers go once every snapshot of their table has their rows as Parquet.
 *
 * They go in the order of their ids, so that one number in the table's metadata says which
 * (iceberg/table/table.h), whatever is still lying about of them. The last one keeps its row: by it
 * metadata from before is known for what it is.
 */
#ifndef BIFANG_PG_LAKE_RELEASE_H
#define BIFANG_PG_LAKE_RELEASE_H

#include "postgres.h"

#include "pg/table/table.h"

/* The table's first ledgers that are closed, with their entries, as bf_coverage_cut wants them. */
extern BfCoverage bifang_ledgers_ended(BfArena *a, int64 table_id, const BfIceTable *t);
/* Those that could go now, open ones too; BifangLedger *. */
extern List *bifang_ledgers_releasable(BfArena *a, int64 table_id, const BfIceTable *t);
/* Of these the first that can't get another row; open ones are locked for that. */
extern List *bifang_ledgers_hold(List *releasable);
/* Once the pointer has moved: rows go, directories are queued. Offload files are found by who
 * removes garbage. */
extern void bifang_ledgers_release(const List *held);

/* Of those that can be released, the first; NULL if there is none. It costs little, and may err. */
extern const BifangLedger *
bifang_ledgers_first_releasable(BfArena *a, int64 table_id, const BfIceTable *t);
/* The table's ledgers, without the offloaded ones of which main has every row. */
extern List *bifang_ledgers_at_work(int64 table_id, const BfIceTable *t, Snapshot snap);
/* Main has all rows of the ledgers below this id. */
extern int64 bifang_ledgers_parquet_below(const BfIceTable *t);

#endif
