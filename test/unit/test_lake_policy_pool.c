/*
 * The pool under simulated load: how long rows wait beside outages, long compactions and other
 * databases. Each table gets a row at once after each flush.
 */
#include "lake/policy/pool.h"

#include <string.h>

#include "unit/lib/runner.h"

#define SECOND ((int64_t) 1000000)
#define MINUTE (60 * SECOND)
#define START (1000 * MINUTE)
#define TABLES_MAX 1001
#define DATABASES 20
#define FLUSH_TIME (SECOND / 8)
#define TIMEOUT MINUTE
#define PROMISE (90 * SECOND)

enum
{
	LOCAL,
	STORE,
	OTHER_STORE,
	SERVERS
};

typedef struct World
{
	BfPool pool;
	BfPoolDatabase databases[DATABASES];
	BfPoolServer servers[SERVERS];
	BfPoolTable tables[TABLES_MAX];
	int32_t n_tables;
	int32_t slots; /* that processes can be started in */
	bool silent[SERVERS];
	int64_t compaction_time;
	int64_t now;
	int64_t ends_at[BF_POOL_WORKERS_MAX];
	BfJobEnd ends[BF_POOL_WORKERS_MAX];
	/* What came of it. */
	int64_t worst_age[SERVERS];
	int32_t n_asked[SERVERS];
	int32_t n_compacted;
	int32_t n_interrupted;
	int32_t n_started;
	int32_t most_workers;
} World;

static World *
new_world(int32_t size, int32_t slots)
{
	static World w;

	memset(&w, 0, sizeof w);
	w.pool.size = size;
	w.pool.nap = 10 * SECOND;
	w.slots = slots;
	w.now = START;
	for (int32_t i = 0; i < DATABASES; i++)
	{
		w.databases[i].next = w.pool.databases;
		w.pool.databases = &w.databases[i];
	}
	return &w;
}

static BfPoolTable *
add_table(World *w, int32_t database, int32_t server)
{
	BfPoolTable *t = &w->tables[w->n_tables++];

	t->database = &w->databases[database];
	t->server = &w->servers[server];
	t->next = t->database->tables;
	t->database->tables = t;
	t->policy.limits =
		(BfPolicyLimits){.flush_age = MINUTE, .flush_bytes = 64 << 20, .pause = 10 * SECOND};
	bf_backlog_clear(&t->policy.backlog);
	for (BfJobKind job = 0; job < BF_JOB_COUNT; job++)
		t->policy.past[job].started = BF_TIME_NEVER;
	bf_backlog_add(&t->policy.backlog.unpublished, 1, 1, w->now + (w->n_tables % 15 - 15) * SECOND);
	return t;
}

static void
add_tables(World *w, int32_t n, int32_t server)
{
	for (int32_t i = 0; i < n; i++)
		(void) add_table(w, 0, server);
}

static void
add_compaction(World *w, int64_t takes)
{
	bf_backlog_add(&add_table(w, 0, LOCAL)->policy.backlog.files, 1, 1, w->now);
	w->compaction_time = takes;
}

static void
begin(World *w, const BfPoolStep *step)
{
	const int32_t server = (int32_t) (step->job.server - w->servers);
	const int64_t takes = step->job.kind == BF_JOB_COMPACT ? w->compaction_time : FLUSH_TIME;

	w->n_asked[server]++;
	w->ends_at[step->worker] = w->now + (w->silent[server] ? TIMEOUT : takes);
	w->ends[step->worker] = w->silent[server] ? BF_END_UNANSWERED : BF_END_DONE;
	bf_pool_began(&w->pool, step, w->now);
}

static void
end(World *w, int32_t worker)
{
	const BfPoolJob job = w->pool.workers[worker].job;
	BfBacklog *b = &job.table->policy.backlog;

	bf_pool_ended(&w->pool, worker, w->ends[worker], w->now);
	if (w->ends[worker] != BF_END_DONE)
		return;
	if (job.kind == BF_JOB_FLUSH)
		b->unpublished.since = w->now;
	else
	{
		b->files = (BfBacklogPart){.since = BF_TIME_NEVER};
		w->n_compacted++;
	}
}

/* Returns when the next step is. */
static int64_t
take_steps(World *w)
{
	for (;;)
	{
		const BfPoolStep step = bf_pool_next(&w->pool, w->now);
		const int32_t n = bf_pool_count(&w->pool, NULL);

		w->most_workers = n > w->most_workers ? n : w->most_workers;
		w->n_started += step.action == BF_POOL_START;
		if (step.action == BF_POOL_SLEEP)
			return step.wake;
		if (step.action == BF_POOL_START && n >= w->slots)
			bf_pool_refused(&w->pool, w->now);
		else if (step.action == BF_POOL_DISMISS)
			bf_pool_worker_exited(&w->pool, step.worker, w->now);
		else if (step.action == BF_POOL_INTERRUPT)
		{
			w->n_interrupted++;
			w->ends_at[step.worker] = w->now + SECOND / 2;
			w->ends[step.worker] = BF_END_INTERRUPTED;
		}
		else
			begin(w, &step);
	}
}

static void
note_ages(World *w)
{
	for (int32_t i = 0; i < w->n_tables; i++)
	{
		const int64_t age = w->now - w->tables[i].policy.backlog.unpublished.since;
		int64_t *worst = &w->worst_age[w->tables[i].server - w->servers];

		*worst = age > *worst ? age : *worst;
	}
}

static void
run_for(World *w, int64_t time)
{
	const int64_t until = w->now + time;

	memset(w->worst_age, 0, sizeof w->worst_age);
	while (w->now < until)
	{
		int64_t wake = take_steps(w);

		for (int32_t i = 0; i < BF_POOL_WORKERS_MAX; i++)
			if (w->pool.workers[i].state == BF_WORKER_BUSY && w->ends_at[i] < wake)
				wake = w->ends_at[i];
		w->now = wake < until ? wake : until;
		note_ages(w);
		for (int32_t i = 0; i < BF_POOL_WORKERS_MAX; i++)
			if (w->pool.workers[i].state == BF_WORKER_BUSY && w->ends_at[i] <= w->now)
				end(w, i);
	}
}

TEST(pool_a_thousand_tables_beside_a_compaction)
{
	World *w = new_world(4, 8);

	add_tables(w, 1000, STORE);
	add_compaction(w, 3 * MINUTE);
	run_for(w, 4 * MINUTE);
	EXPECT(w->worst_age[STORE] <= PROMISE && w->worst_age[LOCAL] <= PROMISE);
	EXPECT_EQ(w->most_workers, 4);
	EXPECT_EQ(w->n_compacted, 1);
	EXPECT_EQ(w->n_interrupted, 0);
}

TEST(pool_outage_delays_no_other_server)
{
	World *w = new_world(4, 8);

	add_tables(w, 100, STORE);
	add_tables(w, 10, LOCAL);
	add_compaction(w, 20 * MINUTE);
	w->silent[STORE] = true;
	run_for(w, 30 * MINUTE);
	EXPECT(w->worst_age[LOCAL] <= MINUTE + 5 * SECOND);
	EXPECT(w->n_asked[STORE] <= 30);
	EXPECT(bf_pool_has_outage(&w->servers[STORE], w->now));
	EXPECT_EQ(w->n_interrupted, 0);

	w->silent[STORE] = false;
	run_for(w, 2 * MINUTE);
	run_for(w, 2 * MINUTE);
	EXPECT(w->worst_age[STORE] <= PROMISE);
	EXPECT(!bf_pool_has_outage(&w->servers[STORE], w->now));
}

TEST(pool_of_any_size_serves_local_tables_beside_two_outages)
{
	for (int32_t slots = 1; slots <= 4; slots++)
	{
		World *w = new_world(4, slots);

		add_tables(w, 50, STORE);
		add_tables(w, 50, OTHER_STORE);
		add_tables(w, 10, LOCAL);
		w->silent[STORE] = w->silent[OTHER_STORE] = true;
		run_for(w, 30 * MINUTE);
		EXPECT(w->worst_age[LOCAL] <= PROMISE);
		EXPECT(w->most_workers <= slots);
	}
}

TEST(pool_of_one_interrupts_a_compaction_but_finishes_it)
{
	World *w = new_world(1, 1);

	add_compaction(w, 5 * MINUTE);
	run_for(w, 3 * MINUTE);
	EXPECT(w->n_interrupted > 0 && w->n_compacted == 0);
	EXPECT(w->worst_age[LOCAL] <= PROMISE);
	run_for(w, 30 * MINUTE);
	EXPECT_EQ(w->n_compacted, 1);
}

TEST(pool_compacts_although_flushes_never_end)
{
	World *w = new_world(1, 1);

	add_tables(w, 1000, STORE);
	run_for(w, 2 * MINUTE);
	add_compaction(w, SECOND);
	run_for(w, 2 * MINUTE);
	EXPECT_EQ(w->n_compacted, 1);
}

TEST(pool_of_one_serves_twenty_databases_in_turns)
{
	World *w = new_world(4, 1);

	for (int32_t i = 0; i < 10 * DATABASES; i++)
		(void) add_table(w, i % DATABASES, LOCAL);
	run_for(w, 10 * MINUTE);
	EXPECT(w->worst_age[LOCAL] <= PROMISE);
	EXPECT(w->n_started < w->n_asked[LOCAL] / 2);
}

TEST(pool_idle_workers_leave)
{
	World *w = new_world(4, 8);

	add_tables(w, 1, LOCAL);
	run_for(w, MINUTE + 5 * SECOND);
	EXPECT_EQ(w->n_asked[LOCAL], 1);
	EXPECT_EQ(w->most_workers, 1);
	EXPECT_EQ(bf_pool_count(&w->pool, NULL), 0);
	EXPECT(bf_pool_next(&w->pool, w->now).wake > w->now + 30 * SECOND);
}

TEST(pool_picks_the_longest_due)
{
	World *w = new_world(4, 8);

	add_tables(w, 5, LOCAL);
	w->tables[0].policy.past[BF_JOB_FLUSH] = (BfJobPast){.started = START + MINUTE, .failures = 5};
	EXPECT(bf_pool_next(&w->pool, START + 2 * MINUTE).job.table == &w->tables[1]);
}

TEST(pool_endless_ingests_let_their_table_be_flushed)
{
	World *w = new_world(4, 8);
	BfPoolTable *t = add_table(w, 0, LOCAL);
	int32_t n_flushes = 0;

	t->policy.backlog.feeds = t->policy.backlog.feeds_behind = 1;
	for (int32_t i = 0; i < 10; i++)
	{
		const BfPoolStep step = bf_pool_next(&w->pool, w->now);

		REQUIRE(step.job.table == t);
		n_flushes += step.job.kind == BF_JOB_FLUSH;
		bf_pool_began(&w->pool, &step, w->now);
		w->now += MINUTE;
		bf_pool_ended(&w->pool, step.worker, BF_END_DONE, w->now);
	}
	EXPECT_EQ(n_flushes, 5);
}

TEST(pool_outage_outlasts_a_sweep)
{
	BfPoolServer server = {0};
	BfPoolDatabase database = {0};
	BfPoolTable table = {.database = &database, .server = &server};
	BfPoolStep step = {.action = BF_POOL_START, .job = {&table, BF_JOB_SWEEP, &server}};
	BfPool pool = {.size = 1};

	(void) bf_pool_note_silence(&server, SECOND, 2 * SECOND);
	bf_pool_began(&pool, &step, 3 * SECOND);
	bf_pool_ended(&pool, 0, BF_END_DONE, 3 * SECOND);
	EXPECT(bf_pool_has_outage(&server, 3 * SECOND));

	step.action = BF_POOL_ASSIGN;
	step.job.kind = BF_JOB_FLUSH;
	bf_pool_began(&pool, &step, 4 * SECOND);
	bf_pool_ended(&pool, 0, BF_END_DONE, 4 * SECOND);
	EXPECT(!bf_pool_has_outage(&server, 4 * SECOND));
}
