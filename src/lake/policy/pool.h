/*
 * lake/policy/pool.h: which worker does which job, and when workers start, leave and are
 * interrupted.
 *
 * The caller owns the databases, servers and tables, carries out each step of bf_pool_next(), and
 * reports the outcome. Like policy.h, this reads no clock and waits for nothing.
 *
 * A worker serves one database and does one job at a time. A table has at most one urgent and one
 * background job (policy.h) running. These rules keep one table's trouble away from the others:
 *
 *   order       Urgent jobs go first, the longest due before the others. A background job or a
 *               probe gets its turn when none waits, and at least once a minute.
 *   share       Background jobs take a third of the pool at most.
 *   reserve     The last worker is kept for an urgent job of a server that has none running, or
 *               that has just finished one quickly.
 *   outage      A server that did not answer gets one job at a time, the probe, with pauses.
 *   interrupt   When urgent jobs have found no worker for five seconds, a job of another server or
 *               a background job is cancelled. It is left alone twice as long the next time, so a
 *               pool of one still finishes it.
 *   turns       When the pool is full, a worker leaves after a second for a database that waits.
 */
#ifndef BF_LAKE_POLICY_POOL_H
#define BF_LAKE_POLICY_POOL_H

#include "lake/policy/policy.h"

#define BF_POOL_WORKERS_MAX 128

typedef struct BfPoolTable BfPoolTable;

/* Scheduling state of a foreign server: a store with its catalog, or a cluster of brokers. Starts
 * zeroed. */
typedef struct BfPoolServer
{
	int32_t n_running;
	int32_t n_urgent; /* number of running jobs that are urgent */
	int32_t silences; /* jobs in a row that got no answer; above 0 there is an outage */
	int64_t silent_since;
	int64_t silent_at; /* when the last unanswered job ended */
	int64_t pause;	   /* time from silent_at until a job may try the server again */
	int64_t quick_at;  /* when the server last answered a job within a second */
} BfPoolServer;

typedef struct BfPoolJob
{
	BfPoolTable *table; /* the job's table; NULL if there is no job */
	BfJobKind kind;
	BfPoolServer *server;
	int64_t due;
	bool slow; /* a background job, or a job that tests a server during its outage */
} BfPoolJob;

/* Scheduling state of a database. Starts zeroed. */
typedef struct BfPoolDatabase
{
	struct BfPoolDatabase *next;
	BfPoolTable *tables;
	bool closed; /* none of the database's jobs may start */
	/* The remaining members are private to the pool. */
	BfPoolJob first;
	int64_t next_due;
	int64_t waiting_since; /* since when a job has waited for a worker; 0 if none waits */
} BfPoolDatabase;

struct BfPoolTable
{
	BfPoolTable *next;
	BfPoolDatabase *database;
	BfPoolServer *server;
	BfPoolServer *source; /* the server that the table ingests from; NULL means `server` */
	BfPolicyTable policy;
	int64_t wake; /* earliest time at which a job can be due; set it to 0 after changing `policy` */
	/* The remaining members are private to the pool, and start zeroed. */
	bool urgent_runs;
	bool background_runs;
	uint32_t last_urgent; /* the urgent job that started last, as a BfJobSet */
	uint8_t interrupted[BF_JOB_COUNT];
};

typedef enum BfWorkerState
{
	BF_WORKER_ABSENT,
	BF_WORKER_IDLE,
	BF_WORKER_BUSY,
	BF_WORKER_LEAVING
} BfWorkerState;

typedef struct BfPoolWorker
{
	BfWorkerState state;
	BfPoolDatabase *database;
	BfPoolJob job;
	int64_t started;
	int64_t since;			/* when the worker's job began or ended */
	int64_t interrupted_at; /* when the worker's job was interrupted; 0 if it was not */
} BfPoolWorker;

/* The pool of maintenance workers. Starts zeroed, except for `size` and `nap`. */
typedef struct BfPool
{
	int32_t size; /* maximum number of workers, at least one */
	int64_t nap;  /* a database keeps an idle worker for a job that is due within this time */
	BfPoolDatabase *databases;
	BfPoolWorker workers[BF_POOL_WORKERS_MAX];
	/* The remaining members are private to the pool. */
	int64_t refused_at; /* when a worker last failed to start */
	/* Since when urgent jobs have waited; 0 if none waits, or one has just started. */
	int64_t starving_since;
	/*
	 * Since when background jobs or retries during an outage have waited; 0 if none waits, or one
	 * has just started.
	 */
	int64_t slow_since;
} BfPool;

typedef enum BfPoolAction
{
	BF_POOL_SLEEP,	  /* sleep until `wake`, or until something happens */
	BF_POOL_START,	  /* start a worker for the job; then bf_pool_began() or bf_pool_refused() */
	BF_POOL_ASSIGN,	  /* give the job to the worker; then bf_pool_began() */
	BF_POOL_DISMISS,  /* stop the idle worker; bf_pool_worker_exited() when it has left */
	BF_POOL_INTERRUPT /* cancel the worker's job; repeated each second until that has ended */
} BfPoolAction;

typedef struct BfPoolStep
{
	BfPoolAction action;
	int32_t worker;
	BfPoolJob job;
	int64_t wake;
} BfPoolStep;

typedef enum BfJobEnd
{
	BF_END_DONE,
	BF_END_POSTPONED, /* another process was working on the table */
	BF_END_INTERRUPTED,
	BF_END_FAILED,
	BF_END_UNANSWERED /* the job failed because its server did not answer */
} BfJobEnd;

/* Decides the next step that the caller must carry out. */
extern BfPoolStep bf_pool_next(BfPool *p, int64_t now);
extern void bf_pool_began(BfPool *p, const BfPoolStep *step, int64_t now);
/* Reports that there is no room for another process. The pool shrinks until the caller sets its
 * size again. */
extern void bf_pool_refused(BfPool *p, int64_t now);
extern void bf_pool_ended(BfPool *p, int32_t worker, BfJobEnd end, int64_t now);
/* Reports that a worker has exited. Its running job, if any, counts as failed. */
extern void bf_pool_worker_exited(BfPool *p, int32_t worker, int64_t now);

/*
 * Records that the server did not answer a job that started at `began`. Returns how long to wait
 * before trying the server again, or 0 if no new pause begins.
 */
extern int64_t bf_pool_note_silence(BfPoolServer *s, int64_t began, int64_t now);
extern bool bf_pool_has_outage(const BfPoolServer *s, int64_t now);
extern int32_t bf_pool_count(const BfPool *p, const BfPoolDatabase *of /* NULL: all databases */);

/* True if any worker exists, or any database is closed to new jobs. */
extern bool bf_pool_needs_watching(const BfPool *p);
extern bool bf_pool_has_busy_worker(const BfPool *p);

#endif
