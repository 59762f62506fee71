/*
 * pg/capture/run.h: brings a mirror up to date with its source, within the current transaction.
 *
 * The rows and the LSN up to which they are complete are stored in one transaction. The slot learns
 * that LSN only in a later run, after it is durable. So each source transaction is applied once,
 * and as a whole, whatever fails.
 *
 * Some changes of the source have no rows in the WAL: TRUNCATE, rewrites, defaults of new columns,
 * attached and detached partitions. The run then copies the source, or the new partition, under a
 * snapshot, and leaves out the decoded transactions that this snapshot sees.
 */
#ifndef BIFANG_PG_CAPTURE_RUN_H
#define BIFANG_PG_CAPTURE_RUN_H

#include "postgres.h"

#include "pg/capture/registry.h"

/* The caller acts as the mirror's owner, and holds the lock of bifang_table_begin_work. */

/* Stops after the transaction that has the at_most-th change. Returns the rows that it copied plus
 * the changes that it applied. */
extern int64 bifang_capture_run(Oid target, int64 at_most);
/* The first run with a new slot. It matches the columns by name, and replaces all rows. */
extern int64 bifang_capture_load(BifangCapture *c);

#endif
