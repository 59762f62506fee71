/*
 * lake/policy/pool.c: see pool.h.
 */
#include "lake/policy/pool.h"

#include <string.h>

#define SECOND ((int64_t) 1000000)
#define SLOW_TURN (60 * SECOND)
#define QUICK SECOND
#define SLICE SECOND
#define LINGER (2 * SECOND)
/* A database whose worker keeps up with its jobs gets no second one. */
#define GROW_AFTER (SECOND / 4)
#define STARVING (5 * SECOND)
#define PATIENCE (10 * SECOND)
#define DOUBLINGS_MAX 20
/* The pause between two probes is so many times the wait of the last one. */
#define PAUSE_WAITS 4
#define PAUSE_MAX (30 * SECOND)
/* Without a probe for so long, nothing is known of an outage any more. */
#define OUTAGE_MEMORY (600 * SECOND)

/* One decision. */
typedef struct Round
{
	BfPool *pool;
	int64_t now;
	int64_t wake;
	int32_t n_workers;
	int32_t n_busy;
	int32_t n_leaving;
	int32_t n_background;
	bool slow_first;
	bool slow_waits;
	BfPoolJob starved; /* an urgent job that the last worker would be given */
} Round;

static int64_t
least(int64_t a, int64_t b)
{
	return a < b ? a : b;
}

/* A time to come is none to wait for: the clock was set back. */
static bool
has_passed(int64_t since, int64_t span, int64_t now)
{
	return now < since || now - since >= span;
}

/* The same, but the round is repeated when it has. */
static bool
is_over(Round *r, int64_t since, int64_t span)
{
	if (has_passed(since, span, r->now))
		return true;
	r->wake = least(r->wake, since + span);
	return false;
}

/* ---- servers ---- */

bool
bf_pool_has_outage(const BfPoolServer *s, int64_t now)
{
	return s->silences > 0 && (s->n_running > 0 || !has_passed(s->silent_at, OUTAGE_MEMORY, now));
}

/* The first silence may be one table's alone, so the next job follows at once. Jobs that were
 * running side by side tell of the same silence. */
int64_t
bf_pool_note_silence(BfPoolServer *s, int64_t began, int64_t now)
{
	const int64_t waited = now - began > SECOND ? now - began : SECOND;

	if (!bf_pool_has_outage(s, now))
		*s = (BfPoolServer){s->n_running, s->n_urgent, .silent_since = began};
	else if (began < s->silent_at && s->silent_at <= now)
		return 0;
	s->silent_at = now;
	s->pause = s->silences++ == 0 ? 0 : least(waited * PAUSE_WAITS, PAUSE_MAX);
	return s->pause;
}

/* ---- jobs that may start ---- */

static bool
may_take_last_worker(const Round *r, const BfPoolJob *j)
{
	if (j->slow)
		return r->pool->size == 1;
	return j->server->n_urgent == 0 || !has_passed(j->server->quick_at, QUICK, r->now);
}

static bool
is_before(const Round *r, const BfPoolJob *a, const BfPoolJob *b)
{
	if (b->table == NULL)
		return true;
	return a->slow != b->slow ? a->slow == r->slow_first : a->due < b->due;
}

static void
consider(Round *r, BfPoolTable *t, BfChoice c)
{
	const int32_t n_free = r->pool->size - r->n_busy;
	const bool background = bf_job_is_background(c.job);
	BfPoolServer *s = c.job == BF_JOB_INGEST && t->source != NULL ? t->source : t->server;
	const bool probe = bf_pool_has_outage(s, r->now);
	const BfPoolJob j = {t, c.job, s, c.due, background || probe};

	if (probe && (s->n_urgent > 0 || (background && s->n_running > 0) ||
				  !is_over(r, s->silent_at, s->pause)))
		return;
	if (background && r->n_background > 0 && r->n_background >= (r->pool->size + 1) / 3)
		return;
	r->slow_waits |= j.slow;
	if (!j.slow && s->n_urgent == 0 && is_before(r, &j, &r->starved))
		r->starved = j;
	/* In a pool of two, a slow job would hardly ever find both workers free. */
	if (n_free <= 0 || (n_free == 1 && !may_take_last_worker(r, &j) && !(j.slow && r->slow_first)))
		return;
	if (is_before(r, &j, &t->database->first))
		t->database->first = j;
}

/* A job that is always due, such as a long ingest, takes turns with the table's other ones. */
static BfChoice
next_urgent(const BfPoolTable *t, int64_t now)
{
	const BfJobSet urgent = ~bf_jobs_in_background();
	const BfChoice other = bf_policy_next_of(&t->policy, urgent & ~t->last_urgent, now);

	return other.job != BF_JOB_NONE ? other : bf_policy_next_of(&t->policy, urgent, now);
}

static void
consider_table(Round *r, BfPoolTable *t)
{
	const BfChoice none = {BF_JOB_NONE, BF_TIME_NEVER};
	const BfChoice choices[] = {
		t->urgent_runs ? none : next_urgent(t, r->now),
		t->background_runs ? none : bf_policy_next_of(&t->policy, bf_jobs_in_background(), r->now)};

	t->wake = BF_TIME_NEVER;
	for (size_t i = 0; i < sizeof choices / sizeof *choices; i++)
	{
		t->wake = least(t->wake, choices[i].due);
		if (choices[i].job != BF_JOB_NONE)
			consider(r, t, choices[i]);
		else
			r->wake = least(r->wake, choices[i].due);
	}
}

static void
consider_database(Round *r, BfPoolDatabase *d)
{
	d->first.table = NULL;
	d->next_due = BF_TIME_NEVER;
	for (BfPoolTable *t = d->closed ? NULL : d->tables; t != NULL; t = t->next)
	{
		if (t->wake <= r->now)
			consider_table(r, t);
		if (t->wake > r->now)
			d->next_due = least(d->next_due, t->wake);
	}
	r->wake = least(r->wake, d->next_due);
	if (d->first.table == NULL)
		d->waiting_since = 0;
	else if (d->waiting_since == 0)
		d->waiting_since = r->now;
}

/* ---- workers ---- */

int32_t
bf_pool_count(const BfPool *p, const BfPoolDatabase *of)
{
	int32_t n = 0;

	for (int32_t i = 0; i < BF_POOL_WORKERS_MAX; i++)
		n +=
			p->workers[i].state != BF_WORKER_ABSENT && (of == NULL || p->workers[i].database == of);
	return n;
}

/* The first one, so that the others stay idle and leave. -1: there is none. */
static int32_t
find_worker(const BfPool *p, BfWorkerState state, const BfPoolDatabase *of)
{
	for (int32_t i = 0; i < BF_POOL_WORKERS_MAX; i++)
		if (p->workers[i].state == state && p->workers[i].database == of)
			return i;
	return -1;
}

static BfPoolStep
dismiss(BfPool *p, int32_t worker)
{
	p->workers[worker].state = BF_WORKER_LEAVING;
	return (BfPoolStep){BF_POOL_DISMISS, worker, .wake = 0};
}

/* An idle worker of another database that has to make room; -1: none. */
static int32_t
find_dispensable(const Round *r, const BfPoolDatabase *needy)
{
	const bool has_worker = bf_pool_count(r->pool, needy) > 0;
	int32_t found = -1;

	for (int32_t i = 0; i < BF_POOL_WORKERS_MAX; i++)
	{
		const BfPoolWorker *w = &r->pool->workers[i];

		if (w->state != BF_WORKER_IDLE)
			continue;
		if (w->database->first.table == NULL)
			return i;
		if (!has_worker && has_passed(w->started, SLICE, r->now))
			found = i;
	}
	return found;
}

/* False: the job has to wait. */
static bool
place(Round *r, BfPoolDatabase *d, BfPoolStep *step)
{
	BfPool *p = r->pool;
	int32_t worker = find_worker(p, BF_WORKER_IDLE, d);

	*step = (BfPoolStep){BF_POOL_ASSIGN, worker, d->first, 0};
	if (worker >= 0)
		return true;
	if (find_worker(p, BF_WORKER_BUSY, d) >= 0 && !is_over(r, d->waiting_since, GROW_AFTER))
		return false;
	if (r->n_workers < p->size)
	{
		step->action = BF_POOL_START;
		step->worker = find_worker(p, BF_WORKER_ABSENT, NULL);
		return is_over(r, p->refused_at, SECOND);
	}
	worker = r->n_leaving > 0 ? -1 : find_dispensable(r, d);
	if (worker >= 0)
		*step = dismiss(p, worker);
	return worker >= 0;
}

static bool
place_any(Round *r, BfPoolStep *step)
{
	for (;;)
	{
		BfPoolDatabase *best = NULL;

		for (BfPoolDatabase *d = r->pool->databases; d != NULL; d = d->next)
			if (d->first.table != NULL && (best == NULL || is_before(r, &d->first, &best->first)))
				best = d;
		if (best == NULL || place(r, best, step))
			return best != NULL;
		best->first.table = NULL;
	}
}

static bool
may_linger(Round *r, const BfPoolWorker *w)
{
	if (r->n_workers - r->n_leaving > r->pool->size || w->database->closed)
		return false;
	return !is_over(r, w->since, LINGER) || (bf_pool_count(r->pool, w->database) == 1 &&
											 w->database->next_due <= r->now + r->pool->nap);
}

/* The one whose loss costs least; -1: none. */
static int32_t
find_interruptible(Round *r)
{
	const BfPoolWorker *best = NULL;

	for (int32_t i = 0; i < BF_POOL_WORKERS_MAX; i++)
	{
		const BfPoolWorker *w = &r->pool->workers[i];

		if (w->state != BF_WORKER_BUSY)
			continue;
		if (w->interrupted_at != 0)
			return is_over(r, w->interrupted_at, SECOND) ? i : -1;
		if (is_over(r, w->since, PATIENCE << w->job.table->interrupted[w->job.kind]) &&
			(best == NULL || w->since > best->since))
			best = w;
	}
	return best == NULL ? -1 : (int32_t) (best - r->pool->workers);
}

static Round
begin_round(BfPool *p, int64_t now)
{
	Round r = {.pool = p, .now = now, .wake = BF_TIME_NEVER};

	BF_ASSERT(p->size >= 1 && p->size <= BF_POOL_WORKERS_MAX && now > 0);
	for (int32_t i = 0; i < BF_POOL_WORKERS_MAX; i++)
	{
		const BfPoolWorker *w = &p->workers[i];

		r.n_workers += w->state != BF_WORKER_ABSENT;
		r.n_leaving += w->state == BF_WORKER_LEAVING;
		r.n_busy += w->state == BF_WORKER_BUSY;
		r.n_background += w->state == BF_WORKER_BUSY && bf_job_is_background(w->job.kind);
	}
	r.slow_first = p->slow_since != 0 && is_over(&r, p->slow_since, SLOW_TURN);
	for (BfPoolDatabase *d = p->databases; d != NULL; d = d->next)
		consider_database(&r, d);
	if (!r.slow_waits || p->slow_since == 0)
		p->slow_since = r.slow_waits ? now : 0;
	if (r.starved.table == NULL || p->starving_since == 0)
		p->starving_since = r.starved.table != NULL ? now : 0;
	return r;
}

BfPoolStep
bf_pool_next(BfPool *p, int64_t now)
{
	Round r = begin_round(p, now);
	BfPoolStep step;
	int32_t worker;

	if (place_any(&r, &step))
		return step;
	for (worker = 0; worker < BF_POOL_WORKERS_MAX; worker++)
		if (p->workers[worker].state == BF_WORKER_IDLE && !may_linger(&r, &p->workers[worker]))
			return dismiss(p, worker);
	if (p->starving_since != 0 && r.n_busy >= p->size && is_over(&r, p->starving_since, STARVING) &&
		(worker = find_interruptible(&r)) >= 0)
	{
		p->workers[worker].interrupted_at = now;
		return (BfPoolStep){BF_POOL_INTERRUPT, worker, .wake = 0};
	}
	BF_ASSERT(r.wake > now);
	return (BfPoolStep){BF_POOL_SLEEP, -1, .wake = r.wake};
}

/* ---- what has happened ---- */

static void
set_running(const BfPoolJob *j, bool runs)
{
	const bool background = bf_job_is_background(j->kind);
	const int32_t change = runs ? 1 : -1;

	*(background ? &j->table->background_runs : &j->table->urgent_runs) = runs;
	j->table->wake = 0;
	j->server->n_running += change;
	j->server->n_urgent += background ? 0 : change;
}

void
bf_pool_began(BfPool *p, const BfPoolStep *step, int64_t now)
{
	BfPoolWorker *w = &p->workers[step->worker];
	const BfPoolJob *j = &step->job;

	BF_ASSERT(w->state == (step->action == BF_POOL_START ? BF_WORKER_ABSENT : BF_WORKER_IDLE));
	if (!bf_pool_has_outage(j->server, now))
		j->server->silences = 0;
	if (step->action == BF_POOL_START)
		j->table->database->waiting_since = 0;
	*w = (BfPoolWorker){BF_WORKER_BUSY,
						j->table->database,
						*j,
						step->action == BF_POOL_START ? now : w->started,
						now,
						0};
	set_running(j, true);
	j->table->policy.past[j->kind].started = now;
	if (!bf_job_is_background(j->kind))
		j->table->last_urgent = BF_JOB_BIT(j->kind);
	*(j->slow ? &p->slow_since : &p->starving_since) = 0;
}

void
bf_pool_refused(BfPool *p, int64_t now)
{
	const int32_t n = bf_pool_count(p, NULL);

	p->refused_at = now;
	p->size = n > 0 ? n : 1;
}

/* A sweep can succeed while the table's catalog is silent. */
static bool
shows_an_answer(BfJobKind job)
{
	return bf_job_asks_server(job) && job != BF_JOB_SWEEP;
}

void
bf_pool_ended(BfPool *p, int32_t worker, BfJobEnd end, int64_t now)
{
	BfPoolWorker *w = &p->workers[worker];
	const BfPoolJob *j = &w->job;
	BfJobPast *past = &j->table->policy.past[j->kind];
	uint8_t *interrupted = &j->table->interrupted[j->kind];

	BF_ASSERT(w->state == BF_WORKER_BUSY);
	if (end == BF_END_DONE && (shows_an_answer(j->kind) || past->unanswered || *interrupted > 0))
		j->server->silences = 0;
	if (end == BF_END_DONE && shows_an_answer(j->kind) && now - w->since < QUICK)
		j->server->quick_at = now;
	/* An urgent job that is in the way for so long is most likely waiting for its server. */
	if (end == BF_END_UNANSWERED || (end == BF_END_INTERRUPTED && !bf_job_is_background(j->kind)))
		(void) bf_pool_note_silence(j->server, w->since, now);
	if (end == BF_END_INTERRUPTED && *interrupted < DOUBLINGS_MAX)
		++*interrupted;
	if (end != BF_END_INTERRUPTED && end != BF_END_POSTPONED)
	{
		*interrupted = 0;
		past->failures = end == BF_END_DONE ? 0 : past->failures + 1;
		past->unanswered = end == BF_END_UNANSWERED;
	}
	past->succeeded = end == BF_END_DONE;
	set_running(j, false);
	w->state = BF_WORKER_IDLE;
	w->since = now;
}

void
bf_pool_worker_exited(BfPool *p, int32_t worker, int64_t now)
{
	if (p->workers[worker].state == BF_WORKER_BUSY)
		bf_pool_ended(p, worker, BF_END_FAILED, now);
	memset(&p->workers[worker], 0, sizeof p->workers[worker]);
}

bool
bf_pool_needs_watching(const BfPool *p)
{
	bool needs = bf_pool_count(p, NULL) > 0;

	for (const BfPoolDatabase *d = p->databases; d != NULL; d = d->next)
		needs |= d->closed;
	return needs;
}

bool
bf_pool_has_busy_worker(const BfPool *p)
{
	for (int i = 0; i < BF_POOL_WORKERS_MAX; i++)
		if (p->workers[i].state == BF_WORKER_BUSY)
			return true;
	return false;
}
