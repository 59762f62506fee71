/*
 * pg/dml/keys/load.h: the primary key of a direct load.
 *
 * The keys are checked when the load's files are complete, as a deferred constraint would be.
 *
 *   1. They are read back, sorted, and stored as a run. Neighbours must differ.
 *   2. The run is announced. From now on every writer searches it, and waits for this transaction.
 *   3. Once the searches that were under way have ended, a walk over the sorted keys finds the
 *      writers that came before.
 *
 * An UPDATE that keeps each key needs no third step, because other writers wait for its old rows.
 */
#ifndef BIFANG_PG_DML_KEYS_LOAD_H
#define BIFANG_PG_DML_KEYS_LOAD_H

#include "postgres.h"

#include "pg/catalog/key/runs.h"
#include "pg/catalog/log/ledgers.h"
#include "pg/table/write/modify.h"

/* Checks and indexes the load's keys, and may wait for other writers. Raises for a key that exists
 * or is NULL. */
extern void bifang_keys_load(const BifangLoadSpec *spec, const BifangLedger *ledger);
/*
 * Makes a direct load's sorted keys visible to other writers, and waits for the key searches that
 * are under way.
 */
extern void bifang_keys_publish_run(BifangRunWriter *run, int64 table_id, int64 ledger_id);
/*
 * Raises the key violation of a loaded row: a not-null violation if its key has a NULL, and else a
 * unique violation.
 */
extern void bifang_keys_refuse_loaded(const BifangLoadSpec *spec, const BifangKey *key,
									  const BfIceTable *t, const BifangLedger *ledger, int64 entry);

#endif
