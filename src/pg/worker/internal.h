/*
 * pg/worker/internal.h: what the files of a worker share.
 */
#ifndef BIFANG_PG_WORKER_INTERNAL_H
#define BIFANG_PG_WORKER_INTERNAL_H

#include "postgres.h"

#include "port/atomics.h"
#include "storage/shm_mq.h"

#include "pg/catalog/tables/tables.h"
#include "pg/table/owner/keeping.h"
#include "pg/worker/worker.h"
#include "lake/policy/task.h"

/*
 * The shared memory through which the structs of lake/policy/task.h pass between the scheduler and
 * a worker.
 */

#define BIFANG_QUEUE_BYTES ((Size) 65536)

/* The head of a worker's shared memory. The queues of tasks and of outcomes follow. A worker leaves
 * when the scheduler detaches. */
typedef struct BifangWorkerShared
{
	Oid database;
	pg_atomic_uint32 interrupted; /* the scheduler has cancelled the job */
} BifangWorkerShared;

typedef enum BifangQueue
{
	BIFANG_QUEUE_TASKS,
	BIFANG_QUEUE_OUTCOMES,
	BIFANG_QUEUES
} BifangQueue;

static inline Size
bifang_queue_offset(BifangQueue queue)
{
	return MAXALIGN(sizeof(BifangWorkerShared)) + (Size) queue * BIFANG_QUEUE_BYTES;
}

static inline shm_mq *
bifang_queue_at(BifangWorkerShared *desk, BifangQueue queue)
{
	return (shm_mq *) ((char *) desk + bifang_queue_offset(queue));
}

#define BIFANG_LIBRARY "bifang_fdw"

/* process.c */

/*
 * For a process that starts on a standby too. Waits until the server is a primary, and calls
 * `meanwhile` several times a second.
 */
extern void bifang_await_promotion(void (*meanwhile)(void));

/* visitor.c */

/* The shared memory of one visit of a database. A queue follows the verdicts. */
typedef struct BifangVisit
{
	Oid database;
	int n_verdicts;
	BifangLeaseVerdict verdicts[FLEXIBLE_ARRAY_MEMBER];
} BifangVisit;

/* A visit's first message. Each lease of the database follows in a message of its own. */
typedef struct BifangVisitReport
{
	int n_leases;
	uint32 changes; /* bifang_lease_changes() before the leases were read */
} BifangVisitReport;

static inline Size
bifang_visit_queue_offset(int n_verdicts)
{
	return MAXALIGN(offsetof(BifangVisit, verdicts) +
					sizeof(BifangLeaseVerdict) * (Size) n_verdicts);
}

/* Returns a number that changes with the database's leases, foreign servers and user mappings. */
extern uint32 bifang_lease_changes(Oid database);
/* False: no worker slot is free. */
extern bool bifang_visitor_register(void);

/* listing.c */

/* In a transaction. Returns `o` enlarged by the database's tables. */
extern BfJobOutcome *bifang_list_tables(BfJobOutcome *o);

/* survey.c */

/* Is it a lake table that workers maintain? Then finds its row. */
extern bool bifang_is_maintained(const BifangOptions *o, BifangLakeTable *row);
/* In a transaction. Brings o->seen up to date. False: the table is locked or gone. */
extern bool bifang_look(const BfJobSubject *b, BfJobOutcome *o);
/* Takes in what other engines have committed to an outside catalog. Returns the error, or NULL. */
extern char *bifang_follow_now(const BfJobSubject *b, BfSurvey *seen);
/* The same, if it is time. */
extern char *bifang_follow_if_due(const BfJobSubject *b, BfSurvey *seen);

/* delivery.c */

/* Delivers the table's intents, each in a transaction of its own. */
extern BfJobEnd bifang_deliver_table(int64 table_id);

/* step.c */

/* Calls `work` in a transaction of its own. What it raises is logged and returned, palloc'd in the
 * current context; NULL: nothing. */
typedef void (*BifangWorkFn)(void *arg);
extern char *bifang_in_transaction(BifangWorkFn work, void *arg, const char *activity);
/* The same, with the whole error. */
extern ErrorData *bifang_try_transaction(BifangWorkFn work, void *arg, const char *activity);
/* Returned instead, and nothing is logged, when the work gave way to changes of the table
 * (pg/dml/change/concurrent_move.c), or when the scheduler has interrupted it. */
extern char bifang_gave_way[];
extern char bifang_interrupted[];
/* Of this worker; NULL in other processes. */
extern BifangWorkerShared *bifang_worker_shared;
/* What the result of the last bifang_in_transaction() means. */
extern BfJobEnd bifang_end_of(const char *error);
/* Of the last bifang_in_transaction() that failed; may be empty. */
#define BIFANG_HINT_BYTES 512
extern char bifang_last_hint[BIFANG_HINT_BYTES];
/* Writes into bifang.job that something failed, which is tried again at that time. */
extern void bifang_tell_failure(const BfJobSubject *b, BfJobKind job, const char *error,
								int32 failures, int64 started, int64 retry_at);

/* follower.c */

/* In a transaction. Starts those that are missing. */
extern void bifang_followers_start(void);

/* feed_follower.c */

/* In a transaction. Starts those that are missing. */
extern void bifang_feed_followers_start(void);

/* job.c */

/* In the job's transaction. False: it is not done, because somebody else is at the table.
 * `obstacle` may then say who that is. */
extern bool
bifang_do_job(const BfJobSubject *b, BfJobKind job, BfJobSetback *setback, const char **obstacle);

/* run.c */

/* The result is palloc'd. */
extern BfJobOutcome *bifang_run_task(const BfJobTask *task);

#endif
