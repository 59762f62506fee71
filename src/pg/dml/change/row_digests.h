/*
 * pg/dml/change/row_digests.h: stores digests of changed rows, by which they are found after
 * another engine's rewrite.
 */
#ifndef BIFANG_PG_DML_CHANGE_ROW_DIGESTS_H
#define BIFANG_PG_DML_CHANGE_ROW_DIGESTS_H

#include "postgres.h"

#include "iceberg/table/table.h"
#include "pg/catalog/changes/changes.h"
#include "pg/catalog/changes/row_locks.h"

typedef struct BifangRowDigester BifangRowDigester;

/*
 * Creates the collector of digests for the rows that a statement changes. `seen` is the table as
 * the snapshot shows it. `key` has one row of the key's columns whenever a row is added, or is
 * NULL. All arguments are borrowed. Returns NULL if the table is in no outside catalog; the
 * functions below accept that.
 */
extern BifangRowDigester *
bifang_digester_new(const BfIceTable *seen, Snapshot snap, const BfVector *key, CommandId cid);
extern void bifang_digester_add_change(BifangRowDigester *m, const BifangChange *c);
extern void bifang_digester_add_row(BifangRowDigester *m, const BifangChange *c, int64 row);
extern void bifang_digester_add_lock(BifangRowDigester *m, const BifangRowLock *lock);
/* Has a transaction that `snap` does not show changed or locked rows in another state of the table?
 */
extern bool
bifang_digester_has_concurrent_changes(const BifangRowDigester *m, int64 table_id, Snapshot snap);
extern void bifang_digester_end(BifangRowDigester *m);

/* Stores digests for the rows that a worker has moved (moves.h), and renews digests
 * after a column was dropped, before other engines hear of either. `t` is the local copy of the
 * table, and is locked for maintenance. */
extern void bifang_complete_row_digests(const BfIceTable *t, int64 table_id);

#endif
