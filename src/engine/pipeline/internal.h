/*
 * engine/pipeline/internal.h: private declarations that the owner's side (driver.c, work.c) and the
 * threads' side (pool.c) share.
 *
 *   a job:  FREE --open_jobs--> WAITING --take--> RUNNING --step--> DONE --end_job--> FREE
 *                                  ^-------- its queue is full --------'
 */
#ifndef BF_ENGINE_PIPELINE_INTERNAL_H
#define BF_ENGINE_PIPELINE_INTERNAL_H

#include <pthread.h>

#include "base/owner.h"
#include "engine/compute/columns.h"
#include "engine/pipeline/driver.h"

typedef enum BfiJobState
{
	BFI_JOB_FREE,
	BFI_JOB_WAITING,
	BFI_JOB_RUNNING,
	BFI_JOB_DONE
} BfiJobState;

/* A chunk in a job's queue, as a block (engine/spill/block.h) or as its operator's own copy. */
typedef struct BfiQueued
{
	struct BfiQueued *next;
	BfBuffer bytes;
	int32_t n;
	const BfChunk *chunk; /* the chunk itself; NULL if `bytes` holds it as a serialized block */
	/* The job that pauses because its chunk was queued uncopied; else NULL. */
	struct BfiJob *lender;
} BfiQueued;

/* A call that a pool thread asks the main thread to make, and waits for. */
typedef struct BfiRequest
{
	BfOwnerCall call;
	void *arg;
	BfError *err;
	BfStatus status;
} BfiRequest;

typedef struct BfiJob
{
	BfStream *run;
	BfiJobState state;
	BfTask task;
	int64_t sequence;
	int32_t slot; /* selects the job's state in each operator; set when a worker takes the job */
	BfiRequest *request;
	BfiQueued *first;
	BfiQueued *last;
	size_t queued_bytes;
	/* True while the queue or the main thread uses an uncopied chunk, so the job must wait. */
	bool lends;
	size_t block_bytes; /* size of the block that the job queued last */
	BfStatus status;
	BfError err;
} BfiJob;

/*
 * One execution of an operator's tasks: an unordered push into a sink (a drain), or an ordered
 * stream (driver.h).
 */
struct BfStream
{
	BfArena *arena; /* holds this struct and its jobs */
	BfOperator *input;
	/* Receives each chunk on the thread that made it; NULL in an ordered stream. */
	BfConsume consume;
	BfOperator *sink;
	BfStream *next; /* next entry in the pool's list `runs` */
	BfTaskHints demand;
	bool delegates; /* true if the main thread runs only the tasks that threads cannot */
	size_t queue_bytes;
	int32_t n_jobs;
	BfiJob *jobs;
	/* Only the main thread uses the following members. */
	int32_t n_open;
	int64_t n_opened;
	int64_t rows; /* estimated rows of the tasks opened so far */
	/* Number of times that the main thread itself has advanced a stream's first job. */
	int64_t steps;
	bool exhausted;
	bool waits;		 /* true if the open jobs must end before another task is requested */
	BfiJob *own;	 /* the job that the main thread is running */
	BfiQueued *held; /* the queue entry whose chunk was last returned to the caller */
	BfFetcher out;
	/* The pool's lock protects the following members. */
	bool shared;	/* true if pool threads may run the jobs */
	uint64_t slots; /* bitmask of the worker slots in use; matters only with `consume` */
	atomic_bool stopping;
	atomic_int attention; /* nonzero if a job has ended or has a request for the main thread */
};

/* A background function that the pool's threads call, and the progress of its calls. */
typedef struct BfiPlainWork
{
	BfWorkFn fn;
	void *arg;
	int32_t n_calls;
	int32_t n_begun;
	int32_t n_ended;
} BfiPlainWork;

struct BfThreadPool
{
	const BfHost *host;
	pthread_mutex_t sink_lock;
	pthread_mutex_t lock; /* protects all following members, and the jobs */
	pthread_cond_t for_owner;
	pthread_cond_t for_threads;
	pthread_cond_t for_answers;
	BfStream *runs; /* list of the executions in progress, newest first */
	BfiPlainWork plain;
	int32_t n_threads;
	int32_t n_blocked; /* number of threads that wait for the main thread to answer a request */
	bool ending;
	bool halted;
	void *threads[BF_SLOTS_MAX];
};

/* The following functions need the pool's lock. */

/*
 * Claims the earliest waiting job that this worker may run, and marks it as running; in an
 * unordered execution, the main thread prefers jobs that only it can run. Returns NULL if there is
 * none for this worker.
 */
extern BfiJob *bfi_pool_take(BfStream *run, bool owner);
/* Releases a running job: marks it as done, or as waiting for a worker again. */
extern void bfi_pool_leave(BfiJob *job, bool done);
/* Wakes one or all of those that wait for a condition. Gives up the lock meanwhile. */
extern void bfi_pool_wake(BfThreadPool *p, pthread_cond_t *waiters, bool all);
/* The main thread waits for a signal from a thread, but no longer than a cancel may be delayed. */
extern void bfi_pool_await_threads(BfThreadPool *p);

/* The following functions must be called without the lock. */

/* Pulls one chunk, and consumes or queues it. Returns whether the job is done. */
extern bool bfi_pool_step(BfiJob *job);
/* Starts threads for the jobs that wait. */
extern void bfi_pool_grow(BfThreadPool *p, BfStream *run);
/* Starts threads until the pool has n, or no more can be started. */
extern void bfi_pool_add_threads(BfThreadPool *p, int32_t n);
/* Cancels all threads, and waits for their end. */
extern void bfi_pool_join_threads(BfThreadPool *p);
extern void bfi_pool_init(BfThreadPool *p, const BfHost *host);
extern void bfi_pool_destroy(void *pool);
extern void bfi_queued_free(const BfHost *host, BfiQueued *q);

#endif
