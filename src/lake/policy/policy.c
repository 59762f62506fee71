/*
 * lake/policy/policy.c: see policy.h.
 */
#include "lake/policy/policy.h"

#include <string.h>

#define MINUTE ((int64_t) 60 * 1000000)
#define HOUR (60 * MINUTE)
/* Where no flush has come about, rows and deletes are at least committed. */
#define COMMIT_AGE (5 * MINUTE)
/* Little is compacted once in so many flushes, since each compaction may keep a snapshot. */
#define COMPACT_FLUSHES 30
#define COMPACT_PAUSE_MAX (30 * MINUTE)
#define ANALYZE_PAUSES 6

typedef struct Rule
{
	const char *name;
	bool database;
	/* When there is reason for the job, whatever its past. */
	int64_t (*wanted)(const BfPolicyTable *t, int64_t now);
	size_t part; /* of the backlog, what makes it due; NO_PART: the time alone */
} Rule;

static int64_t
later(int64_t time, int64_t by)
{
	BF_ASSERT(by >= 0);
	return by == BF_TIME_NEVER || time > BF_TIME_NEVER - by ? BF_TIME_NEVER : time + by;
}

/* Too old at since + age, or too much since `since`. A time to come is none to wait for: the clock
 * was set back. */
static int64_t
when(const BfBacklogPart *p, int64_t age, bool too_much, int64_t now)
{
	BF_ASSERT((p->rows > 0) == (p->since != BF_TIME_NEVER));
	if (p->rows > 0 && p->since > now)
		return now;
	return too_much && p->rows > 0 ? p->since : later(p->since, age);
}

static int64_t
want_look(const BfPolicyTable *t, int64_t now)
{
	(void) now;
	return t->backlog.look_at;
}

static int64_t
want_deliver(const BfPolicyTable *t, int64_t now)
{
	return t->backlog.deliver_at != BF_TIME_NEVER && t->backlog.deliver_at > now
			   ? now
			   : t->backlog.deliver_at;
}

static int64_t
want_ingest(const BfPolicyTable *t, int64_t now)
{
	const BfJobPast *past = &t->past[BF_JOB_INGEST];

	BF_ASSERT(t->backlog.feeds_behind <= t->backlog.feeds);
	if (t->backlog.feeds == 0)
		return BF_TIME_NEVER;
	if (past->started == BF_TIME_NEVER)
		return now;
	return later(past->started, t->backlog.feeds_behind > 0 ? 0 : t->limits.ingest_age);
}

static int64_t
want_settle(const BfPolicyTable *t, int64_t now)
{
	const BfBacklogPart *tail = &t->backlog.tail;

	return when(tail, t->limits.settle_age, tail->bytes >= t->limits.settle_bytes, now);
}

static int64_t
want_roll(const BfPolicyTable *t, int64_t now)
{
	const BfBacklog *b = &t->backlog;

	return when(&b->open, t->limits.roll_age,
				b->fullest_bytes >= t->limits.roll_bytes || b->fullest_rows >= t->limits.roll_rows,
				now);
}

bool
bf_policy_is_full(const BfPolicyTable *t, int64_t more_bytes)
{
	const int64_t bytes = t->backlog.unpublished.bytes + more_bytes;

	return bytes > 0 && bytes >= t->limits.flush_bytes;
}

static int64_t
want_flush(const BfPolicyTable *t, int64_t now)
{
	int64_t rows = when(&t->backlog.unpublished, t->limits.flush_age, false, now);
	int64_t deletes = when(&t->backlog.deleted, t->limits.flush_age, false, now);

	if (bf_policy_is_full(t, 0))
		return when(&t->backlog.unpublished, 0, true, now);
	if (t->limits.flush_age == 0)
		return BF_TIME_NEVER;
	return rows < deletes ? rows : deletes;
}

/* A ledger that is closed is offloaded next, and is committed at less cost before that. */
static int64_t
want_rows_committed(const BfPolicyTable *t, int64_t now)
{
	const BfBacklogPart *p = &t->backlog.uncommitted;
	const BfLagLimits *lag = &t->limits.lag;
	int64_t age = t->limits.commit_age;

	if (lag->age > 0 && lag->age / 2 < age)
		age = lag->age / 2;
	return when(p, age,
				(lag->rows > 0 && p->rows >= (lag->rows + 1) / 2) ||
					(lag->bytes > 0 && p->bytes >= lag->bytes / 2) ||
					t->backlog.closed_uncommitted > 0,
				now);
}

static int64_t
want_commit(const BfPolicyTable *t, int64_t now)
{
	const BfBacklogPart *p = &t->backlog.deleted;
	int64_t rows = want_rows_committed(t, now);
	int64_t deletes = when(p, t->limits.commit_age, p->rows >= BF_DELETED_ROWS_MAX, now);

	return rows < deletes ? rows : deletes;
}

static int64_t
want_offload(const BfPolicyTable *t, int64_t now)
{
	return when(&t->backlog.closed, 0, true, now);
}

static int64_t
want_optimize(const BfPolicyTable *t, int64_t now)
{
	return when(&t->backlog.log, t->limits.optimize_age, false, now);
}

static int64_t
want_retention(const BfPolicyTable *t, int64_t now)
{
	(void) now;
	return t->backlog.retention_at;
}

static int64_t
want_compact(const BfPolicyTable *t, int64_t now)
{
	const int64_t last = t->past[BF_JOB_COMPACT].started;
	int64_t due = when(&t->backlog.files, 0, true, now);
	int64_t pause = t->limits.flush_age < COMPACT_PAUSE_MAX / COMPACT_FLUSHES
						? t->limits.flush_age * COMPACT_FLUSHES
						: COMPACT_PAUSE_MAX;

	if (last == BF_TIME_NEVER || t->backlog.files.bytes >= t->limits.compact_bytes ||
		t->backlog.many_flushes_since > last)
		return due;
	return due > later(last, pause) ? due : later(last, pause);
}

static int64_t
want_expire(const BfPolicyTable *t, int64_t now)
{
	return when(&t->backlog.history, t->limits.expire_age, false, now);
}

static int64_t
want_analyze(const BfPolicyTable *t, int64_t now)
{
	const int64_t last = t->past[BF_JOB_ANALYZE].started;
	const int64_t allowed = last > now ? 0 : later(last, ANALYZE_PAUSES * t->limits.pause);

	return t->backlog.analyze_at > allowed ? t->backlog.analyze_at : allowed;
}

static int64_t
want_verify(const BfPolicyTable *t, int64_t now)
{
	(void) now;
	return t->backlog.verify_at;
}

static int64_t
want_sweep(const BfPolicyTable *t, int64_t now)
{
	(void) now;
	return t->backlog.sweep_at;
}

static int64_t
want_garbage(const BfPolicyTable *t, int64_t now)
{
	const BfJobPast *past = &t->past[BF_JOB_GARBAGE];

	(void) now;
	return past->started == BF_TIME_NEVER ? 0 : later(past->started, t->limits.garbage_interval);
}

#define PART(name) offsetof(BfBacklog, name)
#define NO_PART SIZE_MAX

static const Rule rules[] = {
	[BF_JOB_LOOK] = {"look", false, want_look, NO_PART},
	[BF_JOB_DELIVER] = {"deliver", false, want_deliver, NO_PART},
	[BF_JOB_INGEST] = {"ingest", false, want_ingest, NO_PART},
	[BF_JOB_SETTLE] = {"settle", false, want_settle, PART(tail)},
	[BF_JOB_ROLL] = {"roll", false, want_roll, PART(open)},
	[BF_JOB_FLUSH] = {"flush", false, want_flush, PART(unpublished)},
	[BF_JOB_COMMIT] = {"commit", false, want_commit, PART(uncommitted)},
	[BF_JOB_OFFLOAD] = {"offload", false, want_offload, PART(closed)},
	[BF_JOB_OPTIMIZE] = {"optimize", false, want_optimize, PART(log)},
	[BF_JOB_RETENTION] = {"retention", false, want_retention, NO_PART},
	[BF_JOB_COMPACT] = {"compact", false, want_compact, PART(files)},
	[BF_JOB_EXPIRE] = {"expire", false, want_expire, PART(history)},
	[BF_JOB_ANALYZE] = {"analyze", false, want_analyze, NO_PART},
	[BF_JOB_VERIFY] = {"verify", false, want_verify, NO_PART},
	[BF_JOB_SWEEP] = {"sweep", false, want_sweep, NO_PART},
	[BF_JOB_GARBAGE] = {"garbage", true, want_garbage, NO_PART},
};
_Static_assert(sizeof rules / sizeof rules[0] == BF_JOB_COUNT, "a rule for each job");

static const BfBacklogPart *
part_of(const BfBacklog *b, BfJobKind job)
{
	BF_ASSERT(rules[job].part < sizeof *b);
	return (const BfBacklogPart *) (const void *) ((const char *) b + rules[job].part);
}

const char *
bf_job_name(BfJobKind job)
{
	BF_ASSERT(job >= 0 && job < BF_JOB_COUNT);
	return rules[job].name;
}

BfJobKind
bf_job_find(const char *name)
{
	BfJobKind job = 0;

	while (job < BF_JOB_COUNT && strcmp(rules[job].name, name) != 0)
		job++;
	return job;
}

bool
bf_job_is_database(BfJobKind job)
{
	BF_ASSERT(job >= 0 && job < BF_JOB_COUNT);
	return rules[job].database;
}

BfJobSet
bf_jobs_in_background(void)
{
	return BF_JOB_BIT(BF_JOB_RETENTION) | BF_JOB_BIT(BF_JOB_COMPACT) | BF_JOB_BIT(BF_JOB_ANALYZE) |
		   BF_JOB_BIT(BF_JOB_VERIFY) | BF_JOB_BIT(BF_JOB_SWEEP) | BF_JOB_BIT(BF_JOB_GARBAGE);
}

bool
bf_job_is_background(BfJobKind job)
{
	return (bf_jobs_in_background() & BF_JOB_BIT(job)) != 0;
}

bool
bf_job_asks_server(BfJobKind job)
{
	return job != BF_JOB_LOOK && job != BF_JOB_SETTLE && job != BF_JOB_ROLL;
}

bool
bf_job_is_recorded(BfJobKind job)
{
	return job != BF_JOB_LOOK && job != BF_JOB_DELIVER;
}

void
bf_policy_set_freshness(BfPolicyLimits *l, const BfFreshness *f)
{
	BF_ASSERT(f->freshness > 0);
	l->commit_age = f->commit_age >= 0 ? f->commit_age : COMMIT_AGE;
	l->optimize_age = f->optimize_age >= 0 ? f->optimize_age : BF_TIME_NEVER;
	l->flush_age = f->commit_age > f->freshness ? f->commit_age : f->freshness;
	if (f->optimize_age >= 0)
		l->flush_age = 0;
}

void
bf_backlog_clear(BfBacklog *b)
{
	memset(b, 0, sizeof *b);
	b->retention_at = b->analyze_at = b->verify_at = b->sweep_at = BF_TIME_NEVER;
	b->deleted.since = b->tail.since = b->open.since = b->closed.since = BF_TIME_NEVER;
	b->uncommitted.since = b->log.since = b->files.since = b->history.since = BF_TIME_NEVER;
	b->unpublished.since = b->look_at = b->deliver_at = BF_TIME_NEVER;
}

void
bf_backlog_clear_rows(BfBacklog *b)
{
	b->deleted = b->tail = b->open = b->closed = b->uncommitted = b->unpublished =
		(BfBacklogPart){.since = BF_TIME_NEVER};
	b->fullest_bytes = b->fullest_rows = 0;
	b->open_ledgers = b->closed_ledgers = b->closed_uncommitted = 0;
}

void
bf_backlog_add(BfBacklogPart *p, int64_t rows, int64_t bytes, int64_t since)
{
	BF_ASSERT(rows > 0 && bytes >= 0 && since != BF_TIME_NEVER);
	p->rows += rows;
	p->bytes += bytes;
	if (since < p->since)
		p->since = since;
}

int64_t
bf_policy_wait(int64_t pause, int32_t runs)
{
	int64_t most = pause > HOUR ? pause : HOUR;

	BF_ASSERT(pause >= 0 && runs >= 0);
	for (int32_t i = 0; i < runs && pause < most; i++)
		pause = pause > most / 2 ? most : pause * 2;
	return pause;
}

int64_t
bf_policy_retry_time(const BfJobPast *past, int64_t pause)
{
	const int64_t wait = bf_policy_wait(pause, past->failures + past->idle);
	const int64_t probe_wait = pause > MINUTE ? pause : MINUTE;

	BF_ASSERT(past->failures >= 0 && past->idle >= 0);
	return later(past->started, past->unanswered && wait > probe_wait ? probe_wait : wait);
}

/* Each such flush has moved rows, so they follow each other only while writers keep filling the
 * table. */
static bool
needs_no_pause(const BfPolicyTable *t, BfJobKind job)
{
	const BfJobPast *past = &t->past[job];

	return job == BF_JOB_FLUSH && past->succeeded && past->idle == 0 && bf_policy_is_full(t, 0);
}

int64_t
bf_policy_due(const BfPolicyTable *t, BfJobKind job, int64_t now)
{
	const BfJobPast *past = &t->past[job];
	int64_t wanted;
	int64_t allowed;

	if (job != BF_JOB_LOOK && (rules[job].database != t->database || t->absent))
		return BF_TIME_NEVER;
	wanted = rules[job].wanted(t, now);
	if (wanted == BF_TIME_NEVER || past->started == BF_TIME_NEVER)
		return wanted;
	if (past->started > now)
		return now;
	allowed = needs_no_pause(t, job) ? past->started : bf_policy_retry_time(past, t->limits.pause);
	return wanted > allowed ? wanted : allowed;
}

bool
bf_policy_needs(const BfPolicyTable *t, BfJobKind job, int64_t now)
{
	BfPolicyTable fresh = *t;
	int64_t wanted;

	fresh.past[job].started = BF_TIME_NEVER;
	wanted = rules[job].wanted(&fresh, now);
	/* A sweep that fails in part puts off the next one, although its garbage is still there. */
	return job == BF_JOB_SWEEP ? wanted != BF_TIME_NEVER : wanted <= now;
}

BfChoice
bf_policy_next_of(const BfPolicyTable *t, BfJobSet jobs, int64_t now)
{
	BfChoice choice = {BF_JOB_NONE, BF_TIME_NEVER};

	for (BfJobKind job = 0; job < BF_JOB_COUNT; job++)
	{
		int64_t due = (jobs & BF_JOB_BIT(job)) != 0 ? bf_policy_due(t, job, now) : BF_TIME_NEVER;

		if (due <= now)
			return (BfChoice){job, due};
		if (due < choice.due)
			choice.due = due;
	}
	BF_ASSERT(choice.due > now);
	return choice;
}

BfChoice
bf_policy_next(const BfPolicyTable *t, int64_t now)
{
	return bf_policy_next_of(t, ~(BfJobSet) 0, now);
}

bool
bf_policy_is_overdue(const BfBacklog *b, const BfPolicyLimits *l, int64_t now)
{
	const int64_t since =
		b->unpublished.since < b->deleted.since ? b->unpublished.since : b->deleted.since;
	const int64_t age = l->flush_age > 0 ? l->flush_age : later(l->commit_age, l->optimize_age);

	return later(later(since, age), BF_OVERDUE_PAUSES * l->pause) < now;
}

BfLagOver
bf_lag_over(const BfBacklogPart *uncommitted, const BfLagLimits *l, int64_t now)
{
	BF_ASSERT(l->rows >= 0 && l->bytes >= 0 && l->age >= 0);
	if (uncommitted->rows == 0)
		return BF_LAG_WITHIN;
	if (l->rows > 0 && uncommitted->rows > l->rows)
		return BF_LAG_ROWS;
	if (l->bytes > 0 && uncommitted->bytes > l->bytes)
		return BF_LAG_BYTES;
	return l->age > 0 && later(uncommitted->since, l->age) < now ? BF_LAG_AGE : BF_LAG_WITHIN;
}

const char *
bf_lag_limit_name(BfLagOver over)
{
	switch (over)
	{
		case BF_LAG_ROWS: return "rows";
		case BF_LAG_BYTES: return "size";
		case BF_LAG_AGE: return "age";
		case BF_LAG_WITHIN: break;
	}
	return NULL;
}

bool
bf_policy_ran_in_vain(BfJobKind job, const BfBacklog *before, const BfBacklog *after)
{
	BF_ASSERT(job >= 0 && job < BF_JOB_COUNT);
	return rules[job].part != NO_PART && part_of(after, job)->rows > 0 &&
		   part_of(after, job)->rows >= part_of(before, job)->rows &&
		   part_of(after, job)->since == part_of(before, job)->since;
}
