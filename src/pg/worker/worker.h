/*
 * pg/worker/worker.h: background maintenance: a scheduler and its pool of workers, the processes of
 * mirrors, and delivery to outside catalogs. README.md has the design.
 */
#ifndef BIFANG_PG_WORKER_WORKER_H
#define BIFANG_PG_WORKER_WORKER_H

#include "postgres.h"

#include "postmaster/bgworker.h"

/* Registers the launcher and the lease keeper when the library is preloaded. */
extern void bifang_worker_init(void);
/* Starts the follower of a schema's mirrors, which begins once this transaction has ended. */
extern void bifang_start_follower(Oid schema);

/* Signals, the connection and the settings of a worker's process. */
extern void bifang_worker_connect(Oid database);
/* Between transactions. Takes the time zone and the like as the database has them now. */
extern void bifang_worker_follow_settings(void);
extern void
bifang_worker_describe(BackgroundWorker *w, const char *function, const char *type, Oid database);

/* The argument is the oid of a database, none for the launcher of all. */
extern PGDLLEXPORT void bifang_launcher_main(Datum arg);
/* The argument is shared memory. */
extern PGDLLEXPORT void bifang_worker_main(Datum arg);

/* The argument is the oid of a database. */
extern PGDLLEXPORT void bifang_follower_main(Datum arg);
extern PGDLLEXPORT void bifang_feed_follower_main(Datum arg);
extern PGDLLEXPORT void bifang_copier_main(Datum arg);
extern PGDLLEXPORT void bifang_prune_main(Datum arg);

/* Neither has an argument. */
extern PGDLLEXPORT void bifang_keeper_main(Datum arg);
extern PGDLLEXPORT void bifang_visitor_main(Datum arg);

/* Before a commit: notes the tables whose outside catalogs are to get the transaction's changes. */
extern void bifang_delivery_prepare(void);
/* After the transaction has released its locks: starts a worker that delivers those changes, and
 * waits for it. A failure is a WARNING. */
extern void bifang_delivery_start(bool committed);
extern PGDLLEXPORT void bifang_delivery_main(Datum arg);

#endif
