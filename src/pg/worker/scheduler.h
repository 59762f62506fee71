/*
 * pg/worker/scheduler.h: private declarations of the scheduler of background maintenance.
 */
#ifndef BIFANG_PG_WORKER_SCHEDULER_H
#define BIFANG_PG_WORKER_SCHEDULER_H

#include "postgres.h"

#include "nodes/pg_list.h"

#include "lake/policy/roster.h"

extern BfRoster bifang_roster;

/* The databases that get background work. See roster.c. */

/*
 * Refreshes the scheduler's list of databases from pg_database. The list is not read while
 * pg_database is locked.
 */
extern void bifang_roster_find_databases(void);
/* In a transaction: returns the OIDs of those databases. False if pg_database is locked. */
extern bool bifang_maintained_databases(List **oids);
/*
 * True if a command that needs the database free of connections is dropping, renaming, moving or
 * copying it.
 */
extern bool bifang_database_is_locked(Oid database);
/* Stops scheduling work for all databases, and forgets the databases that have no worker. */
extern void bifang_roster_give_up(void);
/* Returns a table's counters of pg/server/changed.h. It is the roster's BfChangeCounter. */
extern BfChangeCount bifang_roster_changes(uint32_t database, int64_t table_id);

/* Takes the next step in pruning a standby's caches (standby.c). It does not wait. */
extern void bifang_standby_prune_caches(void);

/* The worker processes. See pool.c. */

/*
 * Collects the workers' results, and then starts, assigns and stops workers as needed. Returns the
 * time at which to call it again.
 */
extern int64 bifang_pool_work(int64 now);
/* Terminates the busy workers of databases that are closed to scheduling, or of all databases. */
extern void bifang_pool_terminate(bool all);
/* Makes each worker exit after its task, so that later tasks get the reloaded configuration. */
extern void bifang_pool_renew(void);
/* True if the pool has no worker, and the last attempt to start one failed. */
extern bool bifang_pool_is_stuck(void);

#endif
