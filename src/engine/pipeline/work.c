/*
 * engine/pipeline/work.c: the owner's side of plain work; see work.h. pool.c makes the calls.
 */
#include "engine/pipeline/work.h"

#include "engine/pipeline/internal.h"

#define NAP_US 100
#define US_PER_SECOND 1000000

int32_t
bf_work_start(BfThreadPool *p, int32_t n, BfWorkFn fn, void *arg)
{
	BF_ASSERT(p->plain.n_calls == 0 && p->runs == NULL);
	bfi_pool_add_threads(p, n);
	pthread_mutex_lock(&p->lock);
	p->plain = (BfiPlainWork){.fn = fn, .arg = arg, .n_calls = p->n_threads};
	pthread_mutex_unlock(&p->lock);
	pthread_cond_broadcast(&p->for_threads);
	return p->n_threads;
}

static bool
ends_soon(BfThreadPool *p)
{
	bool ended;

	pthread_mutex_lock(&p->lock);
	if (p->plain.n_ended < p->plain.n_calls)
		bfi_pool_await_threads(p);
	ended = p->plain.n_ended == p->plain.n_calls;
	pthread_mutex_unlock(&p->lock);
	return ended;
}

/* The threads end too, because the host limits how many all of its users have together. */
void
bf_work_wait(BfThreadPool *p)
{
	while (!ends_soon(p) && !p->host->cancelled(p->host))
		continue;
	bf_work_cancel(p);
}

void
bf_work_cancel(BfThreadPool *p)
{
	bfi_pool_join_threads(p);
	p->plain = (BfiPlainWork){0};
}

void
bf_work_nap(const BfHost *host)
{
	const int64_t until_us = host->now_us(host) + NAP_US;
	const struct timespec until = {until_us / US_PER_SECOND, until_us % US_PER_SECOND * 1000};
	pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;
	pthread_cond_t never = PTHREAD_COND_INITIALIZER;

	pthread_mutex_lock(&lock);
	pthread_cond_timedwait(&never, &lock, &until);
	pthread_mutex_unlock(&lock);
}

void
bf_work_run(const BfHost *host, int32_t n, BfWorkFn fn, void *arg)
{
	BfThreadPool pool;

	bfi_pool_init(&pool, host);
	(void) bf_work_start(&pool, n - 1, fn, arg);
	fn(arg, 0);
	bf_work_wait(&pool);
	bfi_pool_destroy(&pool);
}
