/* The scheduler looks at a table when it has changed, and forgets one that is gone. */
#include "lake/policy/roster.h"

#include "unit/lib/runner.h"

#define NOW ((int64_t) 1000000000)
#define TABLES_MAX 40

static BfChangeCount changes[TABLES_MAX + 1];

static BfChangeCount
counter(uint32_t database, int64_t table_id)
{
	(void) database;
	return changes[table_id];
}

static BfRosterTable *
find(const BfRosterDatabase *d, int64_t table_id)
{
	for (BfPoolTable *t = d->pool.tables; t != NULL; t = t->next)
		if (((BfRosterTable *) t)->subject.table_id == table_id)
			return (BfRosterTable *) t;
	return NULL;
}

static BfJobOutcome *
new_outcome(void)
{
	const size_t bytes = sizeof(BfJobOutcome) + (TABLES_MAX + 1) * sizeof(BfListedTable);
	BfJobOutcome *o = memset(bf_arena_alloc(test_arena(), bytes), 0, bytes);

	o->end = BF_END_DONE;
	bf_backlog_clear(&o->seen.backlog);
	return o;
}

static void
look(BfRoster *r, BfRosterTable *t, const BfJobOutcome *o)
{
	const BfPoolJob job = {.table = &t->pool, .kind = BF_JOB_LOOK};
	BfRosterStamp stamp;

	EXPECT_EQ(bf_roster_task(&job, counter, &stamp).subject.table_id, t->subject.table_id);
	REQUIRE_OK(bf_roster_apply_outcome(r, &job, stamp, o, NOW, &test_err));
}

/* Lists the database itself, and the tables whose bits are set, in descending order. */
static void
list(BfRoster *r, BfRosterDatabase *d, uint64_t tables, uint64_t definition)
{
	BfJobOutcome *o = new_outcome();

	for (int64_t id = TABLES_MAX; id >= 0; id--)
		if (id == 0 || (tables >> id & 1) != 0)
			o->listed[o->n_listed++] = (BfListedTable){.subject = {.table_id = id,
																   .relid = (uint32_t) id,
																   .server.oid = (uint32_t) id % 2},
													   .definition = definition,
													   .undelivered_at = BF_TIME_NEVER};
	look(r, d->own, o);
}

TEST(roster_follows_lists)
{
	BfRoster r = {.host = test_host(), .list_interval = 60};
	BfRosterDatabase *d;

	REQUIRE_OK(bf_roster_database(&r, 5, NOW, &d, &test_err));
	EXPECT_EQ(d->own->pool.policy.backlog.look_at, NOW);
	for (int round = 0; round < 50; round++)
	{
		const uint64_t tables = test_random();
		int64_t n_listed = 0;

		list(&r, d, tables, 1);
		bf_roster_notice(&r, counter, false, NOW);
		bf_roster_count(&r, d, NOW);
		for (int64_t id = 1; id <= TABLES_MAX; id++)
			EXPECT_EQ(find(d, id) != NULL, tables >> id & 1);
		for (const BfRosterServer *s = d->servers; s != NULL; s = s->next)
			n_listed += s->counts.tables;
		EXPECT_EQ((size_t) n_listed + 1, d->index.len / sizeof(void *));
	}
	EXPECT_EQ(d->own->pool.policy.backlog.look_at, NOW + 60);
	bf_roster_forget(&r, d);
	EXPECT(r.pool.databases == NULL);
}

TEST(roster_asks_for_looks)
{
	BfRoster r = {.host = test_host()};
	BfJobOutcome *looked = new_outcome();
	BfRosterDatabase *d;
	BfRosterTable *t;

	looked->looked = true;
	REQUIRE_OK(bf_roster_database(&r, 5, NOW, &d, &test_err));
	list(&r, d, 1 << 3, 1);
	t = find(d, 3);
	EXPECT_EQ(t->pool.policy.backlog.look_at, NOW);
	look(&r, t, looked);
	bf_roster_notice(&r, counter, false, NOW);
	EXPECT_EQ(t->pool.policy.backlog.look_at, BF_TIME_NEVER);
	changes[3].transactions++;
	bf_roster_notice(&r, counter, false, NOW);
	EXPECT_EQ(t->pool.policy.backlog.look_at, NOW);

	t->pool.policy.past[BF_JOB_FLUSH].failures = 4;
	list(&r, d, 1 << 3, 1);
	EXPECT_EQ(t->pool.policy.past[BF_JOB_FLUSH].failures, 4);
	list(&r, d, 1 << 3, 3);
	EXPECT_EQ(t->pool.policy.past[BF_JOB_FLUSH].failures, 0);

	t->pool.urgent_runs = true;
	list(&r, d, 0, 3);
	bf_roster_notice(&r, counter, false, NOW);
	EXPECT(find(d, 3) == t);
	bf_roster_forget(&r, d);
}

/* Runs the job that the pool starts now, and returns its kind. */
static BfJobKind
run_next(BfRoster *r, BfJobOutcome *o, BfJobEnd end)
{
	const BfPoolStep step = bf_pool_next(&r->pool, NOW);
	BfRosterStamp stamp;

	if (step.action != BF_POOL_START && step.action != BF_POOL_ASSIGN)
		return BF_JOB_NONE;
	(void) bf_roster_task(&step.job, counter, &stamp);
	bf_pool_began(&r->pool, &step, NOW);
	o->end = end;
	o->looked = end == BF_END_DONE;
	(void) bf_roster_end_job(r, step.worker, o, NOW);
	EXPECT_EQ(bf_roster_apply_outcome(r, &step.job, stamp, o, NOW, &test_err), BF_OK);
	bf_roster_notice_size(step.job.table, counter, NOW);
	return step.job.kind;
}

static void
append(BfRoster *r, uint32_t bytes)
{
	changes[3].bytes += bytes;
	bf_roster_notice_sizes(r, counter, NOW);
}

/* The clock stands still, so no pause ends. */
TEST(roster_flushes_by_size)
{
	BfRoster r = {.host = test_host(), .pool.size = 1, .list_interval = 60};
	BfJobOutcome *o = new_outcome();
	BfBacklogPart *unpublished = &o->seen.backlog.unpublished;
	BfRosterDatabase *d;

	r.defaults = o->seen.limits = (BfPolicyLimits){.flush_bytes = 1000, .pause = 10};
	changes[3].bytes = UINT32_MAX - 100;
	REQUIRE_OK(bf_roster_database(&r, 5, NOW, &d, &test_err));
	list(&r, d, 1 << 3, 1);
	d->own->pool.policy.past[BF_JOB_GARBAGE].started = NOW;
	bf_backlog_add(unpublished, 1, 400, NOW);
	EXPECT_EQ(run_next(&r, o, BF_END_DONE), BF_JOB_LOOK);
	append(&r, 599);
	EXPECT_EQ(run_next(&r, o, BF_END_DONE), BF_JOB_NONE);

	/* The bytes were another table's. */
	append(&r, 1);
	EXPECT_EQ(run_next(&r, o, BF_END_DONE), BF_JOB_LOOK);
	EXPECT_EQ(run_next(&r, o, BF_END_DONE), BF_JOB_NONE);

	append(&r, 600);
	unpublished->bytes = 1000;
	EXPECT_EQ(run_next(&r, o, BF_END_DONE), BF_JOB_LOOK);
	EXPECT_EQ(run_next(&r, o, BF_END_DONE), BF_JOB_FLUSH);
	EXPECT_EQ(run_next(&r, o, BF_END_POSTPONED), BF_JOB_FLUSH);
	append(&r, 1000);
	EXPECT_EQ(run_next(&r, o, BF_END_DONE), BF_JOB_NONE);

	/* Somebody else has flushed the table, and then it is locked. */
	bf_backlog_clear(&o->seen.backlog);
	look(&r, find(d, 3), &(BfJobOutcome){.looked = true, .seen = o->seen});
	append(&r, 1000);
	EXPECT_EQ(run_next(&r, o, BF_END_POSTPONED), BF_JOB_LOOK);
	append(&r, 1000);
	EXPECT_EQ(run_next(&r, o, BF_END_DONE), BF_JOB_NONE);
	bf_roster_forget(&r, d);
}

TEST(survey_asks_idle_catalogs_less_often)
{
	BfSurvey s = {.limits.pause = 10, .whole_at = BF_TIME_NEVER};

	bf_survey_followed(&s, false, NOW);
	EXPECT_EQ(bf_survey_next_look(&s, true, NOW), NOW + 60);
	for (int i = 0; i < 20; i++)
		bf_survey_followed(&s, false, NOW);
	EXPECT_EQ(bf_survey_next_follow(&s), NOW + 10800);
	EXPECT_EQ(bf_survey_next_look(&s, true, NOW), NOW + 600);
	bf_survey_followed(&s, true, NOW);
	EXPECT_EQ(bf_survey_next_follow(&s), NOW + 60);
}

TEST(roster_report)
{
	BfRoster r = {.host = bf_arena_host(test_arena())};
	BfRosterServer server = {.is = {.oid = 7, .name = "lake"}, .unreported_us = 30};
	BfActivity all[2] = {0};
	const BfActivities totals = {all, 2};
	BfRosterDatabase *d;
	BfRosterServer *own;
	BfError err = {0};

	EXPECT(bf_roster_database(&r, 5, NOW, &d, &err) == BF_OK);
	own = d->servers;
	d->servers = &server;
	d->own->is_listed = true;
	bf_roster_report(&r, totals, NOW);
	EXPECT(bf_activity_find(totals, 5, 7) == &all[0] && strcmp(all[0].name, "lake") == 0);
	bf_roster_report(&r, totals, NOW);
	EXPECT(all[0].figures[BF_FIGURE_BUSY_US] == 30 && server.unreported_us == 0);

	d->own->is_listed = false;
	d->n_absent = 1;
	bf_roster_report(&r, totals, NOW);
	EXPECT(bf_activity_find(totals, 5, 7) == NULL);
	d->servers = own;
	bf_roster_forget(&r, d);
}
