/*
 * engine/pipeline/internal.h: what the owner's side (driver.c, work.c) and the threads' side
 * (pool.c) share.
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
	const BfChunk *chunk;  /* NULL: the bytes are a block */
	struct BfiJob *lender; /* not NULL: the chunk is no copy, and this job pauses for it */
} BfiQueued;

/* A call that a thread waits for. */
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
	int32_t slot; /* -1: it has not begun */
	BfiRequest *request;
	BfiQueued *first;
	BfiQueued *last;
	size_t queued_bytes;
	bool lends;			/* a chunk to its queue or to the owner, so it must not go on */
	size_t block_bytes; /* of the last one that it has queued */
	BfStatus status;
	BfError err;
} BfiJob;

/* A drain or a stream. */
struct BfStream
{
	BfArena *arena; /* has all of it */
	BfOperator *input;
	BfConsume consume; /* NULL: it is a stream */
	BfOperator *sink;
	BfStream *next; /* in the pool's list */
	BfDemand demand;
	bool delegates; /* the owner leaves to threads all that they can do */
	size_t queue_bytes;
	int32_t n_jobs;
	BfiJob *jobs;
	/* The owner's alone. */
	int32_t n_open;
	int64_t n_opened;
	int64_t rows;  /* of the tasks so far */
	int64_t steps; /* that the owner has taken */
	bool exhausted;
	bool waits;		 /* for the open jobs to end, before it asks for more */
	BfiJob *own;	 /* the job that the owner is at */
	BfiQueued *held; /* whose chunk the owner has given out */
	BfFetcher out;
	/* Under the pool's lock. */
	bool shared;	/* threads may take its jobs */
	uint64_t slots; /* of a drain: a bit for each that is in use */
	atomic_bool stopping;
	atomic_int attention; /* a job has ended or has a request */
};

/* The calls of bf_work_start. */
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
	pthread_mutex_t lock; /* of all that follows, and of the jobs */
	pthread_cond_t for_owner;
	pthread_cond_t for_threads;
	pthread_cond_t for_answers;
	BfStream *runs; /* the newest first */
	BfiPlainWork plain;
	int32_t n_threads;
	int32_t n_blocked; /* in a request */
	bool ending;
	bool halted;
	void *threads[BF_SLOTS_MAX];
};

/* The following functions need the pool's lock. */

/* Makes the run's first waiting job a running one. Returns NULL if there is none for this worker.
 */
extern BfiJob *bfi_pool_take(BfStream *run, bool owner);
/* After a step: the job is done, or waits for a worker. */
extern void bfi_pool_leave(BfiJob *job, bool done);
/* The owner waits for a signal from a thread, but no longer than a cancel may be delayed. */
extern void bfi_pool_await_threads(BfThreadPool *p);

/* The following functions must be called without the lock. */

/* Pulls one chunk, and consumes or queues it. Returns whether the job is done. */
extern bool bfi_pool_step(BfiJob *job);
/* Starts threads for the jobs that wait. */
extern void bfi_pool_grow(BfThreadPool *p, BfStream *run);
/* Starts threads until the pool has n, or the host gives no more. */
extern void bfi_pool_add_threads(BfThreadPool *p, int32_t n);
/* Cancels all threads, and waits for their end. */
extern void bfi_pool_join_threads(BfThreadPool *p);
extern void bfi_pool_init(BfThreadPool *p, const BfHost *host);
extern void bfi_pool_destroy(void *pool);
extern void bfi_queued_free(const BfHost *host, BfiQueued *q);

#endif
