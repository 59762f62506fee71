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

/* A call that a pool thread asks the owner's thread to make, and waits for. */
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
	bool lends; /* true while the queue or the owner uses an uncopied chunk, so the job must wait */
	size_t block_bytes; /* size of the block that the job queued last */
	BfStatus status;
	BfError err;
} BfiJob;

/* One execution of an operator's tasks: a drain into a sink, or an ordered stream (driver.h). */
struct BfStream
{
	BfArena *arena; /* holds this struct and its jobs */
	BfOperator *input;
	BfConsume consume; /* the sink's callback in a drain; NULL in a stream */
	BfOperator *sink;
	BfStream *next; /* next entry in the pool's list `runs` */
	BfTaskHints demand;
	bool delegates; /* true if the owner runs only the tasks that threads cannot */
	size_t queue_bytes;
	int32_t n_jobs;
	BfiJob *jobs;
	/* Only the owner's thread uses the following members. */
	int32_t n_open;
	int64_t n_opened;
	int64_t rows;  /* estimated rows of the tasks opened so far */
	int64_t steps; /* number of times that the owner itself has advanced a stream's first job */
	bool exhausted;
	bool waits;		 /* true if the open jobs must end before another task is requested */
	BfiJob *own;	 /* the job that the owner's thread is running */
	BfiQueued *held; /* the queue entry whose chunk was last returned to the caller */
	BfFetcher out;
	/* The pool's lock protects the following members. */
	bool shared;	/* true if pool threads may run the jobs */
	uint64_t slots; /* bitmask of the state slots that a drain has in use */
	atomic_bool stopping;
	atomic_int attention; /* nonzero if a job has ended or has a request for the owner */
};

/* The function that bf_work_start runs on the pool, and the progress of its calls. */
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
	BfStream *runs; /* list of the open drains and streams, newest first */
	BfiPlainWork plain;
	int32_t n_threads;
	int32_t n_blocked; /* number of threads that wait for the owner to answer a request */
	bool ending;
	bool halted;
	void *threads[BF_SLOTS_MAX];
};

/* The following functions need the pool's lock. */

/* Makes the run's first waiting job a running one. Returns NULL if there is none for this worker.
 */
extern BfiJob *bfi_pool_take(BfStream *run, bool owner);
/* Releases a running job: marks it as done, or as waiting for a worker again. */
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
