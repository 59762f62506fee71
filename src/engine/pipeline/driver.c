/*
 * engine/pipeline/driver.c: the owner's side of drains and streams; see driver.h.
 */
#include "engine/pipeline/driver.h"

#include "engine/pipeline/internal.h"
#include "engine/spill/block.h"

/* Open tasks for each worker, so that no thread waits while the owner is at a chunk. */
#define JOBS_PER_WORKER 2
/* Each job may need a slot. The owner has one too, and the search for a free one must end. */
#define JOBS_MAX (BF_SLOTS_MAX - 2)
/* A stream that may end early reads so many chunks before it opens further tasks. */
#define STEPS_ALONE 4
/* Waking threads pays for so many times fewer rows than starting them. */
#define WAKING_GAIN 32
#define QUEUE_BYTES_MAX ((size_t) 8 << 20)

static BfEngine *
engine_of(const BfStream *run)
{
	return run->input->engine;
}

static void
empty_queue(BfiJob *job)
{
	while (job->first != NULL)
	{
		BfiQueued *q = job->first;

		job->first = q->next;
		bfi_queued_free(bf_arena_host(job->run->arena), q);
	}
	job->queued_bytes = 0;
}

static void
forget_run(void *arg)
{
	BfStream *run = arg;
	BfThreadPool *p = engine_of(run)->pool;
	BfStream **link = &p->runs;

	pthread_mutex_lock(&p->lock);
	while (*link != run)
		link = &(*link)->next;
	*link = run->next;
	pthread_mutex_unlock(&p->lock);
	bfi_queued_free(bf_arena_host(run->arena), run->held);
	for (int32_t i = 0; i < run->n_jobs; i++)
		empty_queue(&run->jobs[i]);
}

static BfStatus
prepare_run(BfArena *a, BfOperator *input, BfStreamLimits limits, BfStream **out, BfError *err)
{
	const BfEngine *e = input->engine;
	BfStream *run;

	BF_NEW(a, run, 1, err);
	run->arena = a;
	run->input = input;
	run->n_jobs = limits.n_tasks < JOBS_MAX ? limits.n_tasks : JOBS_MAX;
	run->queue_bytes = limits.queue_bytes < QUEUE_BYTES_MAX ? limits.queue_bytes : QUEUE_BYTES_MAX;
	BF_NEW_RAW(a, run->jobs, run->n_jobs, err);
	for (int32_t i = 0; i < run->n_jobs; i++)
		memset(&run->jobs[i], 0, offsetof(BfiJob, err));
	if (!bf_arena_on_cleanup(a, forget_run, run))
		return bf_arena_fail(a, 0, err);
	pthread_mutex_lock(&e->pool->lock);
	run->next = e->pool->runs;
	*out = e->pool->runs = run;
	pthread_mutex_unlock(&e->pool->lock);
	return BF_OK;
}

static BfStatus
open_run(BfOperator *input, BfStreamLimits limits, bool whole, BfStream **out, BfError *err)
{
	BfArena *a = bf_arena_new(input->engine->host, "driver", SIZE_MAX);

	if (a == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory for a driver");
	if (prepare_run(a, input, limits, out, err) != BF_OK)
	{
		bf_arena_free(a);
		return bf_failed_(err->code);
	}
	(*out)->demand = (BfTaskHints){.ordered = true, .whole = whole};
	return BF_OK;
}

BfStatus
bf_stream_open(BfOperator *input, bool whole, BfStream **out, BfError *err)
{
	const BfEngine *e = input->engine;
	BfStreamLimits limits = {.n_tasks = e->n_workers == 1 ? 1 : JOBS_PER_WORKER * e->n_workers};

	BF_TRY(bf_operator_start(input, err));
	limits.n_tasks = limits.n_tasks < JOBS_MAX ? limits.n_tasks : JOBS_MAX;
	limits.queue_bytes = bf_engine_worker_bytes(e) / JOBS_PER_WORKER;
	return open_run(input, limits, whole, out, err);
}

BfStatus
bf_stream_open_halved(BfOperator *input, BfStream **out, BfError *err)
{
	BfEngine *e = input->engine;
	BfStreamLimits limits = {.n_tasks = (e->n_workers + 1) / 2};

	BF_TRY(bf_operator_start(input, err));
	bf_engine_release_threads(e);
	limits.queue_bytes = bf_engine_worker_bytes(e);
	return open_run(input, limits, true, out, err);
}

BfStatus
bf_stream_open_delegating(BfOperator *input, BfStreamLimits limits, BfStream **out, BfError *err)
{
	BF_TRY(bf_operator_start(input, err));
	BF_TRY(open_run(input, limits, true, out, err));
	(*out)->delegates = true;
	return BF_OK;
}

/* Tasks --------------------------------------------------------------------------------------- */

static void
end_job(BfStream *run, BfiJob *job)
{
	BfOperator *source = job->task.source;
	BfThreadPool *p = engine_of(run)->pool;

	if (run->shared && p->n_threads > source->count.threads)
		source->count.threads = p->n_threads;
	for (BfOperator *op = source; op != NULL; op = op == run->input ? NULL : op->parent)
		if (op->methods->end_task != NULL)
			op->methods->end_task(op, &job->task);
	pthread_mutex_lock(&p->lock);
	job->state = BFI_JOB_FREE;
	pthread_mutex_unlock(&p->lock);
	run->waits &= --run->n_open > 0;
}

static void
add_job(BfStream *run, const BfTask *task)
{
	BfThreadPool *p = engine_of(run)->pool;
	BfiJob *job = run->jobs;

	pthread_mutex_lock(&p->lock);
	while (job->state != BFI_JOB_FREE)
		job++;
	job->run = run;
	job->state = BFI_JOB_WAITING;
	job->task = *task;
	job->sequence = run->n_opened++;
	job->status = BF_OK;
	bf_error_clear(&job->err);
	pthread_mutex_unlock(&p->lock);
	run->n_open++;
	run->rows += task->rows;
}

/* A single task is the owner's, unless the owner delegates. Threads that exist cost little. */
static bool
wants_threads(const BfStream *run, const BfTask *newest)
{
	const BfEngine *e = engine_of(run);
	const int64_t rows_min = e->thread_rows_min / (e->pool->n_threads > 0 ? WAKING_GAIN : 1);

	if (run->delegates)
		return !newest->owner_only;
	return e->n_workers > 1 && run->rows >= rows_min && (run->shared || run->n_open > 1);
}

static BfStatus
open_jobs(BfStream *run, BfError *err)
{
	const int32_t n_max = run->demand.whole || run->steps >= STEPS_ALONE ? run->n_jobs : 1;

	while (run->n_open < n_max && !run->exhausted && !run->waits)
	{
		BfTask task;

		run->demand.idle = run->n_open == 0;
		BF_TRY(bf_operator_next_task(run->input, run->demand, &task, err));
		BF_ASSERT(!task.later || !run->demand.idle);
		run->waits = task.later;
		run->exhausted = task.source == NULL && !task.later;
		if (task.source == NULL)
			break;
		add_job(run, &task);
		if (wants_threads(run, &task))
			bfi_pool_grow(engine_of(run)->pool, run);
	}
	return BF_OK;
}

/* The owner's duties ------------------------------------------------------------------------- */

/* Only a wrong value is the job's own failure. Any other ends the query at once. */
static BfStatus
serve(BfThreadPool *p, BfiJob *job, BfError *err)
{
	const BfiRequest r = *job->request;
	BfStatus status;

	pthread_mutex_unlock(&p->lock);
	status = r.call(r.arg, err);
	pthread_mutex_lock(&p->lock);
	if (job->request == NULL)
		return bf_failed_(status);
	job->request->status = status;
	if (status != BF_OK)
		*r.err = *err;
	job->request = NULL;
	bfi_pool_wake(p, &p->for_answers, true);
	return status == BF_ERR_VALUE ? BF_OK : status;
}

static BfStatus
serve_requests(BfStream *run, BfError *err)
{
	BfThreadPool *p = engine_of(run)->pool;
	BfStatus status = BF_OK;

	pthread_mutex_lock(&p->lock);
	run->attention = 0;
	for (BfiJob *job = run->jobs; status == BF_OK && job < run->jobs + run->n_jobs; job++)
		if (job->request != NULL)
			status = serve(p, job, err);
	pthread_mutex_unlock(&p->lock);
	return status;
}

static BfStatus
tend(BfStream *run, BfError *err)
{
	BfEngine *e = engine_of(run);

	BF_NEVER(err, e->pool->halted);
	BF_TRY(bf_check_cancel(e->host, err));
	return e->tend != NULL ? e->tend(e, err) : BF_OK;
}

static void
leave_own(BfStream *run, bool done)
{
	BfThreadPool *p = engine_of(run)->pool;

	pthread_mutex_lock(&p->lock);
	bfi_pool_leave(run->own, done);
	pthread_mutex_unlock(&p->lock);
	if (!done)
		pthread_cond_signal(&p->for_threads);
	run->own = NULL;
}

static BfStatus
status_of(const BfiJob *job, BfError *err)
{
	if (job->status != BF_OK)
		*err = job->err;
	return job->status;
}

/* Drains -------------------------------------------------------------------------------------- */

static BfStatus
end_done_jobs(BfStream *run, BfError *err)
{
	BfThreadPool *p = engine_of(run)->pool;

	for (BfiJob *job = run->jobs; job < run->jobs + run->n_jobs; job++)
	{
		bool done;

		pthread_mutex_lock(&p->lock);
		done = job->state == BFI_JOB_DONE;
		pthread_mutex_unlock(&p->lock);
		if (!done)
			continue;
		BF_TRY(status_of(job, err));
		end_job(run, job);
	}
	return BF_OK;
}

static BfStatus
drain_in_any_order(BfStream *run, BfError *err)
{
	BfThreadPool *p = engine_of(run)->pool;

	for (;;)
	{
		BF_TRY(tend(run, err));
		if (run->attention > 0)
		{
			BF_TRY(serve_requests(run, err));
			BF_TRY(end_done_jobs(run, err));
		}
		BF_TRY(open_jobs(run, err));
		if (run->n_open == 0)
			return BF_OK;
		if (run->own == NULL)
		{
			pthread_mutex_lock(&p->lock);
			run->own = bfi_pool_take(run, true);
			if (run->own == NULL && run->attention == 0)
				bfi_pool_await_threads(p);
			pthread_mutex_unlock(&p->lock);
		}
		if (run->own != NULL && bfi_pool_step(run->own))
		{
			BF_TRY(status_of(run->own, err));
			leave_own(run, true);
		}
	}
}

static BfStatus
drain_in_order(BfStream *run, BfConsume consume, BfOperator *sink, BfError *err)
{
	for (;;)
	{
		const BfChunk *chunk;

		BF_TRY(bf_stream_next(run, &chunk, err));
		if (chunk == NULL)
			return BF_OK;
		BF_TRY(consume(sink, 0, chunk, err));
	}
}

BfStatus
bf_drain(BfOperator *input, bool in_order, BfConsume consume, BfOperator *sink, BfError *err)
{
	BfStatus status;
	BfStream *run;

	BF_TRY(bf_stream_open(input, true, &run, err));
	run->demand.ordered = in_order;
	run->consume = in_order ? NULL : consume;
	run->sink = sink;
	status = in_order ? drain_in_order(run, consume, sink, err) : drain_in_any_order(run, err);
	if (status != BF_OK)
		bf_engine_halt(input->engine);
	bf_stream_close(&run);
	return status;
}

/* Streams ------------------------------------------------------------------------------------- */

/* Needs the lock. */
static BfiJob *
first_job(const BfStream *run)
{
	BfiJob *first = NULL;

	for (BfiJob *job = run->jobs; job < run->jobs + run->n_jobs; job++)
		if (job->state != BFI_JOB_FREE && (first == NULL || job->sequence < first->sequence))
			first = job;
	return first;
}

/* Needs the lock. Waking a thread takes as long as a chunk does, so it waits for more room. */
static void
pop_block(BfStream *run, BfiJob *job)
{
	run->held = job->first;
	job->first = run->held->next;
	job->queued_bytes -= run->held->bytes.len + sizeof *run->held;
	if (job->state == BFI_JOB_WAITING && job->queued_bytes <= run->queue_bytes / 2)
		bfi_pool_wake(engine_of(run)->pool, &engine_of(run)->pool->for_threads, false);
}

static BfStatus
give_held(BfStream *run, const BfChunk **out, BfError *err)
{
	const int32_t n_lanes = run->input->shape.n_lanes;
	BfFetcher *f = &run->out;

	*out = run->held->chunk;
	if (*out != NULL)
		return BF_OK;
	if (f->arena == NULL)
		BF_TRY(bf_fetcher_init(run->arena, n_lanes, f, err));
	for (int32_t i = 0; i < n_lanes; i++)
		BF_TRY(bf_block_lane(f->arena, run->held->bytes.data, i, run->held->n, &f->rooms[i],
							 &f->lanes[i], err));
	bf_chunk_set(&f->chunk, f->lanes, run->held->n);
	*out = &f->chunk;
	return BF_OK;
}

/* The first job's chunks need no copy if the owner makes them. */
static BfStatus
step_first(BfStream *run, const BfChunk **out, BfError *err)
{
	BfiJob *job = run->own;

	run->steps++;
	BF_TRY(bf_operator_next(run->input, job->slot, &job->task, out, err));
	if (*out == NULL)
		leave_own(run, true);
	else if ((*out)->n_selected == 0)
		*out = NULL;
	return BF_OK;
}

/* Does one thing that brings the next chunk nearer. */
static BfStatus
advance(BfStream *run, const BfChunk **out, BfError *err)
{
	BfThreadPool *p = engine_of(run)->pool;
	BfiJob *first;
	bool ended;
	bool done;

	if (run->own != NULL)
		return step_first(run, out, err);
	pthread_mutex_lock(&p->lock);
	first = first_job(run);
	ended = first->first == NULL && first->state == BFI_JOB_DONE;
	if (first->first != NULL)
		pop_block(run, first);
	else if (!ended && (run->own = bfi_pool_take(run, true)) == NULL && run->attention == 0)
		bfi_pool_await_threads(p);
	pthread_mutex_unlock(&p->lock);
	if (run->held != NULL)
		return give_held(run, out, err);
	if (ended)
	{
		BF_TRY(status_of(first, err));
		end_job(run, first);
	}
	if (run->own == NULL || run->own == first)
		return BF_OK;
	done = bfi_pool_step(run->own);
	/* A halt has come from an inner run, and the earlier jobs cannot end any more. */
	if (run->own->status == BF_ERR_HOST || run->own->status == BF_ERR_CANCEL ||
		(run->own->status != BF_OK && p->halted))
		return status_of(run->own, err);
	leave_own(run, done);
	return BF_OK;
}

static void
release_held(BfStream *run)
{
	BfThreadPool *p = engine_of(run)->pool;

	if (run->held != NULL && run->held->lender != NULL)
	{
		pthread_mutex_lock(&p->lock);
		run->held->lender->lends = false;
		pthread_mutex_unlock(&p->lock);
		pthread_cond_broadcast(&p->for_threads);
	}
	bfi_queued_free(p->host, run->held);
	run->held = NULL;
}

static BfStatus
next_chunk(BfStream *run, const BfChunk **out, BfError *err)
{
	release_held(run);
	for (*out = NULL; *out == NULL;)
	{
		BF_TRY(tend(run, err));
		if (run->attention > 0)
			BF_TRY(serve_requests(run, err));
		BF_TRY(open_jobs(run, err));
		if (run->n_open == 0)
			break;
		BF_TRY(advance(run, out, err));
	}
	return BF_OK;
}

BfStatus
bf_stream_next(BfStream *s, const BfChunk **out, BfError *err)
{
	const BfStatus status = next_chunk(s, out, err);

	if (status != BF_OK)
		bf_engine_halt(engine_of(s));
	return status;
}

/* Needs the lock. */
static bool
has_running_thread(const BfStream *run)
{
	for (const BfiJob *job = run->jobs; job < run->jobs + run->n_jobs; job++)
		if (job->state == BFI_JOB_RUNNING && job != run->own)
			return true;
	return false;
}

/* A thread may be in a long step, such as a read from a store. A cancel must reach it there. */
static void
wait_until_stopped(BfStream *run)
{
	BfEngine *e = engine_of(run);
	bool running = true;

	while (running)
	{
		pthread_mutex_lock(&e->pool->lock);
		run->stopping = true;
		pthread_cond_broadcast(&e->pool->for_answers);
		if (has_running_thread(run))
			bfi_pool_await_threads(e->pool);
		running = has_running_thread(run);
		pthread_mutex_unlock(&e->pool->lock);
		if (running && e->host->cancelled(e->host))
			bf_engine_halt(e);
	}
}

void
bf_stream_close(BfStream **s)
{
	BfStream *run = *s;
	BfOperator *input;

	if (run == NULL)
		return;
	*s = NULL;
	input = run->input;
	if (run->shared && !input->engine->pool->halted)
		wait_until_stopped(run);
	for (BfiJob *job = run->jobs; job < run->jobs + run->n_jobs; job++)
		if (job->state != BFI_JOB_FREE)
			end_job(run, job);
	bf_arena_free(run->arena);
	bf_operator_stop(input);
}
