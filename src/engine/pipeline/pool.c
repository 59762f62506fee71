/*
 * engine/pipeline/pool.c: the threads, which run jobs (driver.h) and plain work (work.h).
 */
#include "engine/pipeline/internal.h"

#include "base/minmax.h"
#include "engine/spill/block.h"

#define QUEUED_TEXT_BYTES ((size_t) 1 << 20)
/* So many workers finish tasks faster than an owner that is in a task of its own can open them. */
#define DISPATCHED_WORKERS_MIN 4
#define WAIT_US 20000
#define US_PER_SECOND 1000000

/* A thread's way to the owner. */
typedef struct Relay
{
	BfRelay relay; /* first: it stands for the whole */
	BfThreadPool *pool;
	BfiJob *job;
} Relay;

/* A thread that is woken under the lock would only wait for that lock. */
void
bfi_pool_wake(BfThreadPool *p, pthread_cond_t *waiters, bool all)
{
	pthread_mutex_unlock(&p->lock);
	if (all)
		pthread_cond_broadcast(waiters);
	else
		pthread_cond_signal(waiters);
	pthread_mutex_lock(&p->lock);
}

/* Jobs ---------------------------------------------------------------------------------------- */

static bool
has_room(const BfiJob *job)
{
	return !job->lends && job->queued_bytes <= job->run->queue_bytes;
}

/* The owner prefers a job that only it can run. In a stream, the order matters more. */
static bool
comes_before(const BfiJob *a, const BfiJob *b)
{
	if (a->run->consume != NULL && a->task.owner_only != b->task.owner_only)
		return a->task.owner_only;
	return a->sequence < b->sequence;
}

static int32_t
threads_wanted(const BfStream *run)
{
	const int32_t n_workers = run->input->engine->n_workers;

	return BF_MIN(n_workers - (n_workers < DISPATCHED_WORKERS_MIN), run->n_open);
}

/* True if the run has a thread for each worker, so that the owner only opens and ends tasks. */
static bool
is_dispatched(const BfStream *run)
{
	const BfEngine *e = run->input->engine;

	for (const BfStream *other = e->pool->runs; other != NULL; other = other->next)
		if (other->shared != (other == run))
			return false;
	return e->n_workers >= DISPATCHED_WORKERS_MIN && e->pool->n_threads >= threads_wanted(run);
}

/* An owner that delegates takes only the first job, and that only if no thread can. */
static bool
may_take(const BfiJob *job, bool owner)
{
	const BfStream *run = job->run;

	if (!owner)
		return !job->task.owner_only;
	if (!run->delegates)
		return job->task.owner_only || !is_dispatched(run);
	return job->sequence == run->n_opened - run->n_open &&
		   (job->task.owner_only || run->input->engine->pool->n_threads == 0);
}

/* A job of a stream may change its worker, so it has a slot of its own. */
BfiJob *
bfi_pool_take(BfStream *run, bool owner)
{
	const int32_t free_slot = owner ? 0 : __builtin_ctzll(~(run->slots | 1));
	const int32_t n_workers = run->input->engine->n_workers;
	BfiJob *best = NULL;

	if (run->stopping || (!owner && !run->shared) ||
		(run->consume != NULL && free_slot >= n_workers + (n_workers >= DISPATCHED_WORKERS_MIN)))
		return NULL;
	for (BfiJob *job = run->jobs; job < run->jobs + run->n_jobs; job++)
		if (job->state == BFI_JOB_WAITING && may_take(job, owner) && has_room(job) &&
			(best == NULL || comes_before(job, best)))
			best = job;
	if (best == NULL)
		return NULL;
	best->state = BFI_JOB_RUNNING;
	best->slot = run->consume != NULL ? free_slot : (int32_t) (best - run->jobs);
	run->slots |= UINT64_C(1) << best->slot;
	return best;
}

/* A failure may have left the states of a slot half made, so no other job gets that slot. */
void
bfi_pool_leave(BfiJob *job, bool done)
{
	job->state = done ? BFI_JOB_DONE : BFI_JOB_WAITING;
	if (job->status == BF_OK)
		job->run->slots &= ~(UINT64_C(1) << job->slot);
	job->run->attention += done;
}

void
bfi_queued_free(const BfHost *host, BfiQueued *q)
{
	if (q == NULL)
		return;
	bf_buffer_free(&q->bytes);
	host->mem_free(host, q, sizeof *q);
}

static BfStatus
new_queued(const BfHost *host, BfiQueued **out, BfError *err)
{
	*out = host->mem_alloc(host, sizeof **out);
	if (*out == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory for rows that wait");
	**out = (BfiQueued){0};
	bf_buffer_init(&(*out)->bytes, host, SIZE_MAX);
	return BF_OK;
}

/* Frees the entry if making it has failed. */
static BfStatus
enqueue(BfiJob *job, BfiQueued *q, BfStatus status)
{
	const BfEngine *e = job->run->input->engine;
	bool is_first;

	if (status != BF_OK)
	{
		bfi_queued_free(e->host, q);
		return status;
	}
	pthread_mutex_lock(&e->pool->lock);
	*(job->first == NULL ? &job->first : &job->last->next) = q;
	job->last = q;
	job->queued_bytes += q->bytes.len + sizeof *q;
	job->lends = q->lender != NULL;
	is_first = job->first == q;
	pthread_mutex_unlock(&e->pool->lock);
	if (is_first)
		pthread_cond_signal(&e->pool->for_owner);
	return BF_OK;
}

static BfStatus
queue_block(BfiJob *job, BfBlockEncoder *cutter, BfError *err)
{
	BfiQueued *q;
	BfStatus status;

	BF_TRY(new_queued(job->run->input->engine->host, &q, err));
	status = bf_buffer_reserve(&q->bytes, job->block_bytes, err);
	if (status == BF_OK)
		status = bf_block_encode(cutter, BF_BATCH_ROWS, QUEUED_TEXT_BYTES, &q->bytes, &q->n, err);
	job->block_bytes = q->bytes.len;
	return enqueue(job, q, status);
}

/* A chunk that is larger than the whole queue is lent instead of copied. */
static BfStatus
queue_copy(BfiJob *job, const BfChunk *chunk, BfError *err)
{
	const BfOperator *op = job->run->input;
	const size_t bytes = op->methods->copy_bytes(chunk);
	BfStatus status = BF_OK;
	BfiQueued *q;

	BF_TRY(new_queued(op->engine->host, &q, err));
	q->chunk = chunk;
	if (bytes > job->run->queue_bytes)
		q->lender = job;
	else if ((status = bf_buffer_reserve(&q->bytes, bytes, err)) == BF_OK)
	{
		q->bytes.len = bytes;
		q->chunk = op->methods->copy(chunk, &job->task, q->bytes.data);
	}
	return enqueue(job, q, status);
}

static BfStatus
deliver(BfiJob *job, const BfChunk *chunk, BfError *err)
{
	const BfStream *run = job->run;
	BfBlockEncoder cutter;

	if (run->consume != NULL)
		return run->consume(run->sink, job->slot, chunk, err);
	if (run->input->methods->copy != NULL)
		return queue_copy(job, chunk, err);
	bf_block_encoder_init(&cutter, chunk, run->input->shape.n_lanes);
	while (cutter.next < cutter.n)
		BF_TRY(queue_block(job, &cutter, err));
	return BF_OK;
}

bool
bfi_pool_step(BfiJob *job)
{
	const BfChunk *chunk;

	job->status = bf_operator_next(job->run->input, job->slot, &job->task, &chunk, &job->err);
	if (job->status == BF_OK && chunk != NULL && chunk->n_selected > 0)
		job->status = deliver(job, chunk, &job->err);
	return job->status != BF_OK || chunk == NULL;
}

/* Threads ------------------------------------------------------------------------------------- */

/* While the owner serves a request, only a halt can end the wait. That call is failing then. */
static BfStatus
send_request(BfRelay *relay, BfOwnerCall call, void *arg, BfError *err)
{
	BfThreadPool *p = ((Relay *) (void *) relay)->pool;
	BfiJob *job = ((Relay *) (void *) relay)->job;
	BfiRequest request = {call, arg, err, BF_OK};
	bool answered;

	pthread_mutex_lock(&p->lock);
	job->request = &request;
	job->run->attention++;
	p->n_blocked++;
	bfi_pool_wake(p, &p->for_owner, false);
	while (job->request != NULL && !job->run->stopping && !p->halted)
		pthread_cond_wait(&p->for_answers, &p->lock);
	answered = job->request == NULL;
	job->request = NULL;
	p->n_blocked--;
	pthread_mutex_unlock(&p->lock);
	return answered ? request.status : bf_error(err, BF_ERR_CANCEL, "cancelled on request");
}

/* Comes and goes with the lock. */
static void
work_on(BfThreadPool *p, BfiJob *job)
{
	bool done = false;

	while (!done && has_room(job) && !job->run->stopping && !p->halted)
	{
		pthread_mutex_unlock(&p->lock);
		do
			done = bfi_pool_step(job);
		while (!done && job->run->consume != NULL && !job->run->stopping);
		pthread_mutex_lock(&p->lock);
	}
	bfi_pool_leave(job, done);
	bfi_pool_wake(p, &p->for_owner, false);
}

/* Comes and goes with the lock. */
static void
call_plain_work(BfThreadPool *p)
{
	const int32_t number = ++p->plain.n_begun;

	pthread_mutex_unlock(&p->lock);
	p->plain.fn(p->plain.arg, number);
	pthread_mutex_lock(&p->lock);
	if (++p->plain.n_ended == p->plain.n_calls)
		pthread_cond_signal(&p->for_owner);
}

static void
work(void *pool)
{
	BfThreadPool *p = pool;
	Relay relay = {{send_request}, p, NULL};

	bf_owner_use_relay(&relay.relay);
	pthread_mutex_lock(&p->lock);
	while (!p->ending)
	{
		relay.job = NULL;
		for (BfStream *run = p->runs; run != NULL && relay.job == NULL; run = run->next)
			relay.job = bfi_pool_take(run, false);
		if (relay.job != NULL)
			work_on(p, relay.job);
		else if (p->plain.n_begun < p->plain.n_calls)
			call_plain_work(p);
		else
			pthread_cond_wait(&p->for_threads, &p->lock);
	}
	pthread_mutex_unlock(&p->lock);
	bf_owner_use_relay(NULL);
}

void
bfi_pool_add_threads(BfThreadPool *p, int32_t n)
{
	const BfThreads *threads = p->host->threads;

	while (threads != NULL && p->n_threads < n && p->n_threads < BF_SLOTS_MAX &&
		   (p->threads[p->n_threads] = threads->start(work, p)) != NULL)
		p->n_threads++;
}

/* A thread that waits for the owner of an outer run cannot help this one. */
void
bfi_pool_grow(BfThreadPool *p, BfStream *run)
{
	BfSpool *spool = run->input->engine->spool;
	bool was_shared;
	int32_t blocked;

	pthread_mutex_lock(&p->lock);
	was_shared = run->shared;
	run->shared = true;
	blocked = p->n_blocked;
	for (const BfiJob *job = run->jobs; job < run->jobs + run->n_jobs; job++)
		blocked -= job->request != NULL;
	pthread_mutex_unlock(&p->lock);
	/* Each new job needs one thread, but those before the first were not offered to any. */
	if (was_shared)
		pthread_cond_signal(&p->for_threads);
	else
		pthread_cond_broadcast(&p->for_threads);
	bfi_pool_add_threads(p, threads_wanted(run) + blocked);
	if (spool != NULL)
		spool->n_threads =
			BF_MAX(spool->n_threads, BF_MIN(p->n_threads, run->input->engine->n_workers - 1));
}

void
bfi_pool_await_threads(BfThreadPool *p)
{
	const int64_t until_us = p->host->now_us(p->host) + WAIT_US;
	const struct timespec until = {until_us / US_PER_SECOND, until_us % US_PER_SECOND * 1000};

	pthread_cond_timedwait(&p->for_owner, &p->lock, &until);
}

void
bfi_pool_join_threads(BfThreadPool *p)
{
	pthread_mutex_lock(&p->lock);
	p->ending = true;
	pthread_mutex_unlock(&p->lock);
	pthread_cond_broadcast(&p->for_threads);
	pthread_cond_broadcast(&p->for_answers);
	while (p->n_threads > 0)
		p->host->threads->join(p->threads[--p->n_threads]);
	p->ending = false;
}

/* The pool ------------------------------------------------------------------------------------ */

void
bfi_pool_init(BfThreadPool *p, const BfHost *host)
{
	*p = (BfThreadPool){.host = host,
						.sink_lock = PTHREAD_MUTEX_INITIALIZER,
						.lock = PTHREAD_MUTEX_INITIALIZER,
						.for_owner = PTHREAD_COND_INITIALIZER,
						.for_threads = PTHREAD_COND_INITIALIZER,
						.for_answers = PTHREAD_COND_INITIALIZER};
}

/* Runs are left when an error has ended the query. Their sources may be gone. */
void
bfi_pool_destroy(void *pool)
{
	BfThreadPool *p = pool;

	BF_ASSERT(p->n_threads == 0);
	while (p->runs != NULL)
		bf_arena_free(p->runs->arena);
	pthread_cond_destroy(&p->for_owner);
	pthread_cond_destroy(&p->for_threads);
	pthread_cond_destroy(&p->for_answers);
	pthread_mutex_destroy(&p->lock);
	pthread_mutex_destroy(&p->sink_lock);
}

BfStatus
bf_thread_pool_new(BfArena *a, BfThreadPool **out, BfError *err)
{
	BF_NEW_RAW(a, *out, 1, err);
	bfi_pool_init(*out, bf_arena_host(a));
	return bf_arena_on_cleanup(a, bfi_pool_destroy, *out) ? BF_OK : bf_arena_fail(a, 0, err);
}

/* The engine ---------------------------------------------------------------------------------- */

void
bf_engine_release_threads(BfEngine *e)
{
	for (const BfStream *run = e->pool->runs; run != NULL; run = run->next)
		if (run->shared)
			return;
	if (e->pool->n_threads > 0)
		bfi_pool_join_threads(e->pool);
}

void
bf_engine_halt(BfEngine *e)
{
	BfThreadPool *p = e->pool;

	pthread_mutex_lock(&p->lock);
	p->halted = true;
	for (BfStream *run = p->runs; run != NULL; run = run->next)
		run->stopping = true;
	pthread_mutex_unlock(&p->lock);
	bfi_pool_join_threads(p);
}

void
bf_engine_lock(BfEngine *e)
{
	pthread_mutex_lock(&e->pool->sink_lock);
}

void
bf_engine_unlock(BfEngine *e)
{
	pthread_mutex_unlock(&e->pool->sink_lock);
}

BfStatus
bf_engine_new(BfArena *a, BfSpool *spool, BfEngine **out, BfError *err)
{
	BfEngine *e;

	BF_NEW(a, e, 1, err);
	*e = (BfEngine){
		.host = bf_arena_host(a), .arena = a, .spool = spool, .n_workers = 1, .uses_filters = true};
	*out = e;
	return bf_thread_pool_new(a, &e->pool, err);
}

bool
bf_engine_is_halted(const BfEngine *e)
{
	return e->pool->halted;
}

int32_t
bf_engine_threads(const BfEngine *e)
{
	return e->pool->n_threads;
}
