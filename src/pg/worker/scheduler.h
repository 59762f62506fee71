/*
 * pg/worker/scheduler.h: private declarations of the scheduler of background maintenance.
 */
#ifndef BIFANG_PG_WORKER_SCHEDULER_H
#define BIFANG_PG_WORKER_SCHEDULER_H

#include "postgres.h"

#include "lake/policy/roster.h"

extern BfRoster bifang_roster;

/* The databases that get background work. See roster.c. */

/*
 * Refreshes the scheduler's list of databases from pg_database. The list is not read while
 * pg_database is locked.
 */
extern void bifang_roster_find_databases(void);
/*
 * True if a command that needs the database free of connections is dropping, renaming, moving or
 * copying it.
 */
extern bool bifang_database_is_locked(Oid database);
/* Stops scheduling work for all databases, and forgets the databases that have no worker. */
extern void bifang_roster_give_up(void);

/* Periodic checks of warehouse leases. See leases.c. */

/* Waits until the server is a primary. Meanwhile it records that the standby is streaming. */
extern void bifang_await_promotion(void);
/* Takes the next step in pruning a standby's caches (standby.c). It does not wait. */
extern void bifang_standby_prune_caches(void);
/* Starts the checks of warehouse leases that are due, and returns the time of the next check. */
extern int64 bifang_leases_tend(int64 now);
/*
 * True if a check has ended since the last call that may have decided who holds a lease. The
 * lease's tables are then scheduled at once, without waiting for the end of the nap time.
 */
extern bool bifang_leases_take_news(void);
/* True if the pool must leave a background worker slot free for the checks of leases. */
extern bool bifang_leases_need_slot(void);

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
