/*
 * pg/worker/worker.h: background maintenance: a scheduler and its pool of workers.
 *
 *   postmaster -- launcher --task--> worker of a database -- one job at a time
 *                          <-outcome-
 *
 * The launcher is the scheduler. It is connected to no database, and waits for no lock and no
 * network. All that it knows of tables, workers have told it.
 *
 *   launcher.c   the scheduler's loop, and bifang.start_worker()
 *   roster.c     its databases, servers and tables, and which of them have changed
 *   report.c     what it publishes in bifang.activity
 *   pool.c       its workers: processes and their queues; policy/pool.h decides
 *   serve.c      a worker's loop
 *   run.c        one task, and what is remembered of it
 *   job.c        what each kind of job does
 *   listing.c    which tables a database has
 *   survey.c     what a table has
 *   delivery.c    delivery to outside catalogs
 *   follower.c   the processes of a schema's mirrors
 *   step.c       a transaction, and the record of a failure
 *   process.c    registering a process, and its connection
 *
 * What has to survive is in the database: a new scheduler goes on where the last one ended.
 */
#ifndef BIFANG_PG_WORKER_WORKER_H
#define BIFANG_PG_WORKER_WORKER_H

#include "postgres.h"

/* Registers the launcher when the library is preloaded. */
extern void bifang_worker_init(void);
/* Starts the follower of a schema's mirrors, which begins once this transaction has ended. */
extern void bifang_start_follower(Oid schema);

/* The argument is the oid of a database, none for the launcher of all. */
extern PGDLLEXPORT void bifang_launcher_main(Datum arg);
/* The argument is shared memory. */
extern PGDLLEXPORT void bifang_worker_main(Datum arg);

/* The argument is the oid of a database. */
extern PGDLLEXPORT void bifang_follower_main(Datum arg);
extern PGDLLEXPORT void bifang_copier_main(Datum arg);

/* Before a commit: notes the tables whose outside catalogs are to get the transaction's changes. */
extern void bifang_delivery_prepare(void);
/* After the transaction has released its locks: starts a worker that delivers those changes, and
 * waits for it. A failure is a WARNING. */
extern void bifang_delivery_start(bool committed);
extern PGDLLEXPORT void bifang_delivery_main(Datum arg);

#endif
