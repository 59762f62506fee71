/*
 * lake/policy/pool.h: which worker does which job, and when workers start, leave and are
 * interrupted.
 *
 * The caller owns the databases, servers and tables, carries out each step of bf_pool_next(), and
 * tells what has become of it. Like policy.h, this reads no clock and waits for nothing.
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

/* A store with its catalog, or a cluster of brokers. It begins as zeros. */
typedef struct BfPoolServer
{
	int32_t n_running;
	int32_t n_urgent; /* of those */
	int32_t silences; /* jobs in a row that got no answer; above 0 there is an outage */
	int64_t silent_since;
	int64_t silent_at; /* the last of them ended */
	int64_t pause;	   /* from then on */
	int64_t quick_at;  /* it answered a job within a second */
} BfPoolServer;

typedef struct BfPoolJob
{
	BfPoolTable *table; /* NULL: none */
	BfJobKind kind;
	BfPoolServer *server;
	int64_t due;
	bool slow; /* a background job or a probe */
} BfPoolJob;

/* It begins as zeros. */
typedef struct BfPoolDatabase
{
	struct BfPoolDatabase *next;
	BfPoolTable *tables;
	bool closed; /* none of its jobs may start */
	/* The pool's own. */
	BfPoolJob first;
	int64_t next_due;
	int64_t waiting_since; /* 0: no job waits for a worker */
} BfPoolDatabase;

struct BfPoolTable
{
	BfPoolTable *next;
	BfPoolDatabase *database;
	BfPoolServer *server;
	BfPoolServer *source; /* of its ingests; NULL: the same */
	BfPolicyTable policy;
	int64_t wake; /* nothing is due before; whoever changes `policy` sets it to 0 */
	/* The pool's own; they begin as zeros. */
	bool urgent_runs;
	bool background_runs;
	uint32_t last_urgent; /* as a BfJobSet */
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
	int64_t since;			/* its job began or ended */
	int64_t interrupted_at; /* 0: its job was not */
} BfPoolWorker;

/* It begins as zeros but for `size` and `nap`. */
typedef struct BfPool
{
	int32_t size; /* workers that there may be, at least one */
	int64_t nap;  /* a database keeps an idle worker for a job that is due within this time */
	BfPoolDatabase *databases;
	BfPoolWorker workers[BF_POOL_WORKERS_MAX];
	/* The pool's own. */
	int64_t refused_at;		/* a worker could not be started */
	int64_t starving_since; /* 0: no urgent job waits, or one has just started */
	int64_t slow_since;		/* 0: no slow job waits, or one has just started */
} BfPool;

typedef enum BfPoolAction
{
	BF_POOL_SLEEP,	  /* until `wake`, or until something happens */
	BF_POOL_START,	  /* a worker for the job; then bf_pool_began() or bf_pool_refused() */
	BF_POOL_ASSIGN,	  /* the job to the worker; then bf_pool_began() */
	BF_POOL_DISMISS,  /* the idle worker; bf_pool_gone() when it has left */
	BF_POOL_INTERRUPT /* the worker's job; repeated each second until that has ended */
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
	BF_END_POSTPONED, /* somebody else was at the table */
	BF_END_INTERRUPTED,
	BF_END_FAILED,
	BF_END_UNANSWERED /* it failed because its server did not answer */
} BfJobEnd;

extern BfPoolStep bf_pool_next(BfPool *p, int64_t now);
extern void bf_pool_began(BfPool *p, const BfPoolStep *step, int64_t now);
/* There is no room for another process. The pool shrinks until the caller sets its size again. */
extern void bf_pool_refused(BfPool *p, int64_t now);
extern void bf_pool_ended(BfPool *p, int32_t worker, BfJobEnd end, int64_t now);
/* A job that it still had has failed. */
extern void bf_pool_gone(BfPool *p, int32_t worker, int64_t now);

/* A job that began at that time got no answer. Returns the pause that begins, or 0. */
extern int64_t bf_pool_note_silence(BfPoolServer *s, int64_t began, int64_t now);
extern bool bf_pool_has_outage(const BfPoolServer *s, int64_t now);
extern int32_t bf_pool_count(const BfPool *p, const BfPoolDatabase *of /* NULL: of all */);

/* Is a database closed, or does any have a worker? */
extern bool bf_pool_needs_watching(const BfPool *p);
extern bool bf_pool_has_busy_worker(const BfPool *p);

#endif
