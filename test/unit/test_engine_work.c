/*
 * Plain work on the engine's pool: every item is done once, with threads and without, and a cancel
 * reaches the calls.
 */
#include <sched.h>
#include <stdatomic.h>

#include "engine/pipeline/work.h"
#include "unit/lib/host_posix.h"
#include "unit/lib/runner.h"

#define ITEMS 1000
#define CALLS 4

typedef struct Items
{
	const BfHost *host;
	atomic_int next;
	atomic_int done[ITEMS];
	atomic_int calls[CALLS];
} Items;

static void
take_items(void *arg, int32_t number)
{
	Items *items = arg;

	items->calls[number]++;
	for (int i; (i = items->next++) < ITEMS;)
		items->done[i]++;
}

static void
expect_done(const Items *items, int32_t n_calls)
{
	for (int i = 0; i < ITEMS; i++)
		EXPECT_EQ(items->done[i], 1);
	for (int i = 0; i < CALLS; i++)
		EXPECT_EQ(items->calls[i], i < n_calls);
}

TEST(engine_work_makes_each_call_once)
{
	TestHost h;
	Items shared = {0};
	Items alone = {0};

	test_host_init(&h);
	bf_work_run(&h.host, CALLS, take_items, &shared);
	expect_done(&shared, CALLS);
	h.host.threads = NULL;
	bf_work_run(&h.host, CALLS, take_items, &alone);
	expect_done(&alone, 1);
}

static void
wait_for_cancel(void *arg, int32_t number)
{
	Items *items = arg;

	items->calls[number]++;
	while (!items->host->cancelled(items->host))
		sched_yield();
	items->done[number]++;
}

TEST(engine_work_is_cancelled_and_starts_again)
{
	TestHost h;
	Items cancelled = {.host = &h.host};
	Items again = {0};
	BfThreadPool *pool;
	BfError err = {0};
	BfArena *a;

	test_host_init(&h);
	a = bf_arena_new(&h.host, "pool", SIZE_MAX);
	EXPECT_EQ(bf_thread_pool_new(a, &pool, &err), BF_OK);
	bf_work_wait(pool);
	EXPECT_EQ(bf_work_start(pool, 1, wait_for_cancel, &cancelled), 1);
	while (cancelled.calls[1] == 0)
		sched_yield();
	bf_work_cancel(pool);
	EXPECT_EQ(cancelled.done[1], 1);

	EXPECT_EQ(bf_work_start(pool, CALLS - 1, take_items, &again), CALLS - 1);
	take_items(&again, 0);
	bf_work_wait(pool);
	expect_done(&again, CALLS);
	bf_arena_free(a);
}
