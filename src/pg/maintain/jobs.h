/*
 * pg/maintain/jobs.h: the jobs that only a background worker runs.
 */
#ifndef BIFANG_PG_MAINTAIN_JOBS_H
#define BIFANG_PG_MAINTAIN_JOBS_H

#include "postgres.h"

#include "pg/catalog/option/options.h"
#include "pg/table/table.h"

/*
 * Compacts the table concurrently with its flushes. It runs within bifang_concurrent_move_begin,
 * and the caller has taken BIFANG_TABLE_MAINTAIN once. Returns false if the table has to be
 * compacted under that lock, by bifang.optimize(). See optimize/compact.c.
 */
extern bool bifang_compact_concurrently(Oid relid);
/*
 * Expires the snapshots that the worker's job would. Checks rights, and takes the locks. See
 * retention.c.
 */
extern void bifang_expire_as_worker(Oid relid);
/* The same for all snapshots that no consumer or ref needs, as a step of an erasure. */
extern void bifang_expire_all(Oid relid);
/*
 * Analyzes the table, and cancels itself as soon as another session waits for its lock. Returns
 * false if the lock is busy. See statistics.c.
 */
extern bool bifang_analyze_job(Oid relid);
/*
 * Deletes the rows that are too old. Returns false if another session has the table locked. See
 * row_retention.c.
 */
extern bool bifang_retention_job(Oid relid, int64 table_id);
/*
 * Returns the column that tells a row's age, in a table with the option retention. Raises if the
 * job cannot run on the table.
 */
extern AttrNumber bifang_retention_column(const BifangOptions *o);

#endif
