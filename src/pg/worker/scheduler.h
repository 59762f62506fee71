/*
 * pg/worker/scheduler.h: what the files of the scheduler share.
 */
#ifndef BIFANG_PG_WORKER_SCHEDULER_H
#define BIFANG_PG_WORKER_SCHEDULER_H

#include "postgres.h"

#include "lake/policy/roster.h"

extern BfRoster bifang_roster;

/* roster.c */

/* Brings the databases up to date with pg_database. With an oid, only that one counts. */
extern void bifang_roster_find_databases(Oid only);
/* Is the database being dropped, renamed, moved or copied, which waits until nobody is connected to
 * it? */
extern bool bifang_database_is_wanted(Oid database);
/* Closes all databases, and forgets those that have no worker. */
extern void bifang_roster_give_up(void);

/* leases.c */

/* Returns when the server is a primary. On a standby it notes that the server streams. */
extern void bifang_await_promotion(void);
/* Starts the looks at leases that are due, and returns when the next one is. */
extern int64 bifang_leases_tend(int64 now);
/* Has a look ended that may have decided a lease? Its tables then do not wait for the nap's end. */
extern bool bifang_leases_take_news(void);
/* Must the pool leave a worker slot free for those looks? */
extern bool bifang_leases_need_slot(void);

/* pool.c */

/* Takes the outcomes that have come, and carries out steps until there is none. Returns when the
 * next one is. */
extern int64 bifang_pool_work(int64 now);
/* Ends the workers of closed databases, or of all, whatever they are doing. */
extern void bifang_pool_terminate(bool all);
/* Call it after a reload. Each worker then leaves when its task is done, so that later tasks get
 * new settings.
 */
extern void bifang_pool_renew(void);
/* Is there no worker, and could the last one not be started? */
extern bool bifang_pool_is_stuck(void);

#endif
