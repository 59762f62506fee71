/*
 * The driver's promises, and operators on top of each other; see test_engine.h.
 */
#include <sched.h>

#include "base/owner.h"
#include "unit/test_engine.h"

#define ROWS 2000
#define TASK_ROWS 100

typedef BfStatus (*Visit)(TestSource *s, int32_t row, BfError *err);

static _Atomic int32_t thread_visits;

static TestNode *
source_with(Visit visit, void *arg)
{
	TestNode *node = test_source(test_random_table(ROWS, false));
	TestSource *s = node->how;

	s->task_rows = TASK_ROWS;
	s->visit = visit;
	s->arg = arg;
	thread_visits = 0;
	return node;
}

static TestEngine *
engine_for(TestNode *node, int32_t n_workers)
{
	TestEngine *t = test_engine(n_workers, false);

	test_must(test_build(t, node));
	return t;
}

static void
finish(TestEngine *t)
{
	test_engine_end(t);
	test_case_end();
}

/* The owner waits in the middle of the rows until a thread has come, so that threads take part. */
static BfStatus
meet_a_thread(TestSource *s, int32_t row, BfError *err)
{
	(void) s;
	(void) err;
	thread_visits += !test_on_owner();
	while (row >= ROWS / 2 && thread_visits == 0)
		sched_yield();
	return BF_OK;
}

TEST(engine_driver_ends_each_task_and_starts_again)
{
	TestNode *node = source_with(meet_a_thread, NULL);
	const TestSource *s = node->how;
	TestEngine *t = engine_for(node, 4);

	for (int32_t run = 1; run <= 4; run++)
	{
		thread_visits = 0;
		EXPECT_EQ(test_read(node, run % 2 == 0), BF_OK);
		EXPECT(s->n_open == 0 && s->n_tasks == run * ROWS / TASK_ROWS);
		EXPECT(node->op->count.starts == run && node->op->count.rows == run * ROWS);
		EXPECT(node->op->count.threads > 0 && node->op->count.threads <= 4);
		if (run == 2)
			bf_engine_release_threads(t->engine);
	}
	finish(t);
}

TEST(engine_driver_works_without_threads)
{
	for (int i = 0; i < 2; i++)
	{
		TestNode *node = source_with(NULL, NULL);
		TestEngine *t = engine_for(node, 3);

		if (i == 0)
			t->host.host.threads = NULL;
		else
			t->engine->thread_rows_min = ROWS + 1;
		EXPECT(test_read(node, true) == BF_OK && test_read(node, false) == BF_OK);
		EXPECT_EQ(node->op->count.threads, 0);
		finish(t);
	}
}

TEST(engine_driver_has_slots_for_the_most_workers)
{
	TestNode *node = source_with(NULL, NULL);
	TestEngine *t = engine_for(node, BF_SLOTS_MAX);
	const BfChunk *chunk;
	BfStream *s;

	((TestSource *) node->how)->task_rows = 10;
	t->host.host.threads = NULL;
	EXPECT(bf_stream_open(node->op, true, &s, &test_err) == BF_OK &&
		   bf_stream_next(s, &chunk, &test_err) == BF_OK);
	EXPECT(((TestSource *) node->how)->n_open <= BF_SLOTS_MAX);
	bf_stream_close(&s);
	finish(t);
}

TEST(engine_driver_reads_little_for_a_first_chunk)
{
	TestNode *node = source_with(NULL, NULL);
	const TestSource *how = node->how;
	TestEngine *t = engine_for(node, 3);
	const BfChunk *chunk;
	BfStream *s;

	EXPECT(bf_stream_open(node->op, false, &s, &test_err) == BF_OK &&
		   bf_stream_next(s, &chunk, &test_err) == BF_OK);
	bf_stream_close(&s);
	EXPECT(s == NULL && how->n_open == 0 && how->n_tasks == 1 && node->op->count.threads == 0);
	finish(t);
}

/* Calls of the owner -------------------------------------------------------------------------- */

/* Reads the node that is its argument, if there is one. */
static BfStatus
on_owner(void *inner, BfError *err)
{
	EXPECT(test_on_owner());
	if (inner == NULL || test_read(inner, test_one_in(2)) == BF_OK)
		return BF_OK;
	*err = test_err;
	return err->code;
}

static BfStatus
call_owner(TestSource *s, int32_t row, BfError *err)
{
	BF_TRY(meet_a_thread(s, row, err));
	return row % (4 * TASK_ROWS) == 0 || s->arg == NULL ? bf_owner_call(on_owner, s->arg, err)
														: BF_OK;
}

TEST(engine_driver_serves_calls_that_use_it_again)
{
	for (int i = 0; i < 4; i++)
	{
		TestNode *inner = i < 2 ? NULL : source_with(call_owner, NULL);
		TestNode *node = source_with(call_owner, inner);
		TestEngine *t = engine_for(node, 3);

		if (inner != NULL)
			test_must(test_build(t, inner));
		EXPECT_EQ(test_read(node, i % 2 == 0), BF_OK);
		finish(t);
	}
}

/* Threads wait for the owner when it closes the stream, or when it halts. */
TEST(engine_driver_stops_threads_that_wait)
{
	for (int i = 0; i < 2; i++)
	{
		TestNode *node = source_with(call_owner, NULL);
		TestEngine *t = engine_for(node, 3);
		const BfChunk *chunk;
		BfStream *s;

		EXPECT(bf_stream_open(node->op, true, &s, &test_err) == BF_OK &&
			   bf_stream_next(s, &chunk, &test_err) == BF_OK);
		while (thread_visits == 0)
			sched_yield();
		if (i == 0)
		{
			bf_stream_close(&s);
			EXPECT(!bf_engine_is_halted(t->engine) && test_read(node, true) == BF_OK);
		}
		finish(t);
	}
}

/* Errors -------------------------------------------------------------------------------------- */

static BfStatus
refuse(void *code, BfError *err)
{
	BF_FAIL(err, *(BfStatus *) code, "refused");
}

/* Each task from the middle on fails. */
static BfStatus
fail_late(TestSource *s, int32_t row, BfError *err)
{
	return row < ROWS / 2 ? BF_OK : bf_owner_call(refuse, s->arg, err);
}

static int32_t
rows_before_error(const TestNode *node, BfStatus code)
{
	const BfChunk *chunk = &bf_empty_chunk;
	BfStatus status = BF_OK;
	int32_t rows = 0;
	BfStream *s;

	test_must(bf_stream_open(node->op, true, &s, &test_err));
	for (; status == BF_OK && chunk != NULL; status = bf_stream_next(s, &chunk, &test_err))
		rows += chunk->n_selected;
	EXPECT_EQ(status, code);
	bf_stream_close(&s);
	return rows;
}

TEST(engine_driver_gives_the_rows_before_a_wrong_value)
{
	for (int i = 0; i < 8; i++)
	{
		BfStatus code = i % 2 == 0 ? BF_ERR_VALUE : BF_ERR_HOST;
		TestNode *node = source_with(fail_late, &code);
		TestEngine *t = engine_for(node, i < 4 ? 1 : 3);

		if (i % 4 < 2)
			EXPECT_EQ(test_read(node, false), code);
		else
			EXPECT(rows_before_error(node, code) == ROWS / 2 || (code == BF_ERR_HOST && i >= 4));
		EXPECT_STR(test_err.text, "refused");
		EXPECT(bf_engine_is_halted(t->engine) && ((TestSource *) node->how)->n_open == 0);
		finish(t);
	}
}

/* A thread stays in its task until it is cancelled. */
static BfStatus
linger(TestSource *s, int32_t row, BfError *err)
{
	const BfHost *host = s->arg;

	(void) row;
	if (test_on_owner())
		return BF_OK;
	for (thread_visits++; !host->cancelled(host);)
		sched_yield();
	BF_FAIL(err, BF_ERR_CANCEL, "cancelled");
}

static BfStatus
read_after_thread(BfRowRange *r, int64_t *offset, int64_t *count, BfError *err)
{
	(void) r;
	(void) err;
	*offset = 0;
	*count = INT64_MAX;
	while (thread_visits == 0)
		sched_yield();
	return BF_OK;
}

/* The owner works ahead on the limit, whose own stream fails and halts the engine. */
TEST(engine_driver_reports_the_error_of_an_inner_stream)
{
	BfStatus code = BF_ERR_VALUE;
	TestNode *slow = source_with(linger, NULL);
	TestNode *limit = test_limit(source_with(fail_late, &code), 0, INT64_MAX);
	TestNode *node = test_append(slow, limit);
	TestEngine *t;

	((BfRowRange *) limit->how)->read = read_after_thread;
	((TestSource *) slow->how)->task_rows = ROWS / 2;
	t = engine_for(node, 3);
	((TestSource *) slow->how)->arg = &t->host.host;
	(void) rows_before_error(node, code);
	EXPECT_STR(test_err.text, "refused");
	finish(t);
}

/* The first call of a thread leaves its slot unusable, as a failed `begin` does. */
static BfStatus
spoil_slot(BfOperator *sink, int32_t slot, const BfChunk *chunk, BfError *err)
{
	static atomic_bool spoiled[BF_SLOTS_MAX];

	(void) sink;
	(void) chunk;
	if (test_on_owner())
	{
		for (int i = 0; thread_visits == 0 || i < 200; i++)
			sched_yield();
		return BF_OK;
	}
	EXPECT(!atomic_exchange(&spoiled[slot], true));
	thread_visits++;
	BF_FAIL(err, BF_ERR_NOMEM, "spoiled");
}

TEST(engine_driver_leaves_a_failed_slot_alone)
{
	TestNode *node = source_with(NULL, NULL);
	TestEngine *t = engine_for(node, 2);

	EXPECT_EQ(bf_drain(node->op, false, spoil_slot, NULL, &test_err), BF_ERR_NOMEM);
	finish(t);
}

static BfStatus
tend_thrice(BfEngine *e, BfError *err)
{
	(void) e;
	EXPECT(test_on_owner());
	if (++thread_visits == 3)
		BF_FAIL(err, BF_ERR_HOST, "tended");
	return BF_OK;
}

TEST(engine_driver_ends_on_a_cancel_or_the_owners_error)
{
	for (int i = 0; i < 4; i++)
	{
		TestNode *node = source_with(NULL, NULL);
		TestEngine *t = engine_for(node, 3);

		if (i < 2)
			test_fault_arm(&t->host, TEST_FAULT_CANCEL, 3, true);
		else
			t->engine->tend = tend_thrice;
		EXPECT_EQ(test_read(node, i % 2 == 0), i < 2 ? BF_ERR_CANCEL : BF_ERR_HOST);
		EXPECT(bf_engine_is_halted(t->engine));
		finish(t);
	}
}

/* Stacks -------------------------------------------------------------------------------------- */

static const TestGenerator generators[] = {
	test_random_project, test_random_limit,	 test_random_append, test_random_materialize,
	test_random_unnest,	 test_random_expand, test_random_probe,	 test_random_build,
	test_random_group,	 test_random_sort,	 test_random_top,	 test_random_window,
	test_random_top_join};

#define GENERATORS ((int32_t) (sizeof generators / sizeof *generators))

static TestNode *
random_source(int32_t n)
{
	const TestTable *t = test_random_table(n, false);

	return test_one_in(2) ? test_source(t) : test_one_in(3) ? test_rows(t) : test_scan(t);
}

TEST(engine_each_operator_on_each_other)
{
	for (int32_t i = 0; i < GENERATORS * GENERATORS * test_rounds(3) && !test_failed(); i++)
	{
		const int32_t lower = i % GENERATORS;
		const int32_t upper = i / GENERATORS % GENERATORS;

		test_check_once(
			generators[upper](generators[lower](random_source(test_below(400)), false), true));
		if (test_failed())
			test_fail(__FILE__, __LINE__, "generator %d on %d", upper, lower);
		test_case_end();
	}
}

/* Every other one is a join, whose filter passes through those below it. */
TEST(engine_deep_stacks)
{
	for (int i = 0; i < test_rounds(60) && !test_failed(); i++)
	{
		TestNode *node = random_source(i % 8 == 7 ? TEST_LARGE : test_size());

		for (int depth = 0; depth < 5 && node->rows.n_lanes < 24 && node->rows.n < 20000; depth++)
			node = (test_one_in(3) ? test_random_probe : generators[test_below(GENERATORS)])(node,
																							 false);
		test_check_once(node);
		test_case_end();
	}
}
