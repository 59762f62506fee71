/*
 * pg/dml/change/snapshot.h: the snapshot of an UPDATE or DELETE that has waited for optimize.
 *
 * A statement that waits for VACUUM FULL of a heap takes its snapshot afterwards, because the
 * server locks relations first. The server does not know the lock against optimize, and calls a
 * wrapper only when the snapshot is in use. So that lock is taken in ExecutorStart_hook, before
 * anything has been read. If rows have moved, a READ COMMITTED statement gets a new snapshot, for
 * all its tables and for the functions that it calls. No existing snapshot is modified.
 *
 * Two cases raise 40001 instead. A transaction with one snapshot cannot get another. And a rule may
 * turn one statement into several queries that must share a snapshot: an earlier one may have read
 * under it already, and the server offers no way to run that query again.
 */
#ifndef BIFANG_PG_DML_CHANGE_SNAPSHOT_H
#define BIFANG_PG_DML_CHANGE_SNAPSHOT_H

#include "postgres.h"

/* Once, when the library is loaded. */
extern void bifang_snapshot_hooks_init(void);

#endif
