/*
 * lake/policy/roster.c: see roster.h.
 */
#include "lake/policy/roster.h"

#include <stdio.h>

#include "base/minmax.h"
#include "base/sort.h"

#define INDEX_BYTES_MAX ((size_t) 1 << 30)

static BfStatus
allocate(const BfRoster *r, size_t bytes, void **out, BfError *err)
{
	*out = r->host->mem_alloc(r->host, bytes);
	if (*out == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory for the scheduler's tables");
	memset(*out, 0, bytes);
	return BF_OK;
}

/* A server may have been renamed. */
static BfStatus
server_of(const BfRoster *r, BfRosterDatabase *d, const BfServerName *name, BfPoolServer **out,
		  BfError *err)
{
	BfRosterServer **link = &d->servers;
	void *fresh;

	while (*link != NULL && (*link)->is.oid != name->oid)
		link = &(*link)->next;
	if (*link == NULL)
	{
		BF_TRY(allocate(r, sizeof **link, &fresh, err));
		*link = fresh;
	}
	(*link)->is = *name;
	*out = &(*link)->pool;
	return BF_OK;
}

/* ---- tables ---- */

static void
ask_for_look(BfRosterTable *t, int64_t now)
{
	BfBacklog *b = &t->pool.policy.backlog;

	if ((t->subject.relid != 0 || t->subject.table_id == 0) && now < b->look_at)
		b->look_at = now;
	t->pool.wake = 0;
}

/* Asks for a look that reads the table's metadata. */
static void
renew(BfRosterTable *t, int64_t now)
{
	t->seen.whole_at = 0;
	t->renewals++;
	ask_for_look(t, now);
}

static void
clear(BfRosterTable *t)
{
	bf_backlog_clear(&t->pool.policy.backlog);
	t->pool.wake = 0;
}

/* Returns where the table is in the index, or belongs. *n_behind entries follow from there. */
static BfRosterTable **
place_of(const BfRosterDatabase *d, int64_t table_id, size_t *n_behind)
{
	BfRosterTable **all = (BfRosterTable **) (void *) d->index.data;
	const size_t n = d->index.len / sizeof(BfRosterTable *);
	size_t at;

	BF_SEARCH(size_t, at, n, i, all[i]->subject.table_id < table_id);
	*n_behind = n - at;
	return all + at;
}

static BfStatus
table_of(const BfRoster *r, BfRosterDatabase *d, int64_t table_id, BfRosterTable **out,
		 BfError *err)
{
	BfRosterTable **place;
	BfRosterTable *t;
	size_t n_behind;
	void *fresh;

	BF_TRY(bf_buffer_reserve(&d->index, sizeof(BfRosterTable *), err));
	place = place_of(d, table_id, &n_behind);
	if (n_behind > 0 && (*place)->subject.table_id == table_id)
	{
		*out = *place;
		return BF_OK;
	}
	BF_TRY(allocate(r, sizeof *t, &fresh, err));
	memmove((void *) (place + 1), (void *) place, n_behind * sizeof(BfRosterTable *));
	d->index.len += sizeof(BfRosterTable *);
	*out = *place = t = fresh;
	t->subject.table_id = table_id;
	t->pool.next = d->pool.tables;
	t->pool.database = &d->pool;
	t->pool.policy.database = table_id == 0;
	t->pool.policy.limits = r->defaults;
	d->pool.tables = &t->pool;
	clear(t);
	for (BfJobKind job = 0; job < BF_JOB_COUNT; job++)
		t->pool.policy.past[job].started = BF_TIME_NEVER;
	return BF_OK;
}

static void
remove_table(const BfRoster *r, BfRosterDatabase *d, BfPoolTable **link)
{
	BfRosterTable *t = (BfRosterTable *) *link;
	size_t n_behind;
	BfRosterTable **place = place_of(d, t->subject.table_id, &n_behind);

	BF_ASSERT(n_behind > 0 && *place == t);
	memmove((void *) place, (void *) (place + 1), (n_behind - 1) * sizeof(BfRosterTable *));
	d->index.len -= sizeof(BfRosterTable *);
	*link = t->pool.next;
	r->host->mem_free(r->host, t, sizeof *t);
}

/* ---- lists ---- */

static void
forget_failures(BfPolicyTable *t, BfJobSet jobs)
{
	for (BfJobKind job = 0; job < BF_JOB_COUNT; job++)
		if ((jobs & BF_JOB_BIT(job)) != 0)
			t->past[job].failures = t->past[job].idle = 0;
}

static void
take_listed(BfRosterDatabase *d, BfRosterTable *t, const BfListedTable *l, int64_t now)
{
	BfPolicyTable *policy = &t->pool.policy;
	const bool is_new = t->definition == 0;
	const bool differs = t->definition != l->definition || !t->is_listed;

	t->subject = l->subject;
	t->definition = l->definition;
	for (BfJobKind job = 0; job < BF_JOB_COUNT && is_new; job++)
		if (bf_job_is_recorded(job))
			policy->past[job] = l->past[job];
	/* Whoever has changed a table's definition, called bifang.adopt() or updated the extension may
	 * have removed the reason why its jobs failed. */
	if (differs && !is_new)
		forget_failures(policy, ~(BfJobSet) 0);
	if (differs && t != d->own)
	{
		clear(t);
		renew(t, now);
	}
	else if (l->pointer != t->seen.digest.pointer)
		ask_for_look(t, now);
	policy->backlog.deliver_at = l->undelivered_at;
	t->pool.wake = 0;
}

static BfStatus
take_list(const BfRoster *r, BfRosterDatabase *d, const BfJobOutcome *o, int64_t now, BfError *err)
{
	BfRosterTable *t;
	size_t ignored;

	clear(d->own);
	for (const BfListedTable *l = o->listed; l < o->listed + o->n_listed; l++)
	{
		BF_TRY(table_of(r, d, l->subject.table_id, &t, err));
		BF_TRY(server_of(r, d, &l->subject.server, &t->pool.server, err));
		take_listed(d, t, l, now);
	}
	for (BfPoolTable *p = d->pool.tables; p != NULL; p = p->next)
		((BfRosterTable *) p)->is_listed = false;
	for (int32_t i = 0; i < o->n_listed; i++)
		(*place_of(d, o->listed[i].subject.table_id, &ignored))->is_listed = true;
	for (BfPoolTable *p = d->pool.tables; p != NULL; p = p->next)
		if (!((BfRosterTable *) p)->is_listed)
			clear((BfRosterTable *) p);
	d->n_absent = o->n_listed == 0 ? d->n_absent + 1 : 0;
	d->own->pool.policy.absent = o->n_listed == 0;
	d->own->pool.policy.backlog.look_at = now + r->list_interval;
	return BF_OK;
}

static void
drop_unlisted(const BfRoster *r, BfRosterDatabase *d)
{
	for (BfPoolTable **link = &d->pool.tables; *link != NULL;)
	{
		const BfRosterTable *t = (BfRosterTable *) *link;

		if (t->is_listed || t == d->own || t->pool.urgent_runs || t->pool.background_runs)
			link = &(*link)->next;
		else
			remove_table(r, d, link);
	}
}

/* ---- tasks ---- */

BfJobTask
bf_roster_task(const BfPoolJob *job, BfChangeCounter counter, BfRosterStamp *stamp)
{
	const BfRosterTable *t = (const BfRosterTable *) job->table;
	const BfRosterDatabase *d = (const BfRosterDatabase *) t->pool.database;

	*stamp = (BfRosterStamp){counter(d->oid, t->subject.table_id), t->renewals};
	return (BfJobTask){t->subject, job->kind, t->pool.policy.past[job->kind],
					   t->setbacks[bf_job_is_background(job->kind)], t->seen};
}

/* The looks of two jobs of a table can arrive in any order. The older one brings an older counter
 * with it, so it is soon replaced. */
static BfStatus
take_look(const BfRoster *r, BfRosterTable *t, BfRosterStamp stamp, const BfSurvey *seen,
		  int64_t now, BfError *err)
{
	t->seen = *seen;
	t->changes = stamp.changes;
	t->pool.policy.backlog = seen->backlog;
	t->pool.policy.limits = seen->limits;
	t->pool.source = NULL;
	if (seen->source.oid != 0)
		BF_TRY(server_of(r, (BfRosterDatabase *) t->pool.database, &seen->source, &t->pool.source,
						 err));
	if (stamp.renewals != t->renewals)
		renew(t, now);
	return BF_OK;
}

BfStatus
bf_roster_apply_outcome(BfRoster *r, const BfPoolJob *job, BfRosterStamp stamp,
						const BfJobOutcome *o, int64_t now, BfError *err)
{
	BfRosterTable *t = (BfRosterTable *) job->table;
	BfRosterDatabase *d = (BfRosterDatabase *) t->pool.database;
	BfPolicyTable *policy = &t->pool.policy;

	policy->past[job->kind].idle = o->idle;
	t->setbacks[bf_job_is_background(job->kind)] = o->setback;
	if (t == d->own && job->kind == BF_JOB_LOOK && o->end == BF_END_DONE)
	{
		BF_TRY(take_list(r, d, o, now, err));
		t->changes = stamp.changes;
	}
	if (t == d->own || !t->is_listed)
		return BF_OK;
	forget_failures(policy, o->needless);
	t->seen.followed_at = o->seen.followed_at;
	t->seen.follows_in_vain = o->seen.follows_in_vain;
	if (job->kind == BF_JOB_DELIVER && o->end == BF_END_DONE)
	{
		policy->backlog.deliver_at = BF_TIME_NEVER;
		policy->past[BF_JOB_DELIVER].started = BF_TIME_NEVER;
	}
	if (o->looked)
		BF_TRY(take_look(r, t, stamp, &o->seen, now, err));
	else if (job->kind == BF_JOB_LOOK || o->end == BF_END_DONE)
	{
		/* No job may start because of an older look. */
		const int64_t deliver_at = policy->backlog.deliver_at;

		clear(t);
		policy->backlog.deliver_at = deliver_at;
		renew(t, now);
	}
	if (o->gone)
		ask_for_look(d->own, now);
	return BF_OK;
}

void
bf_roster_notice(BfRoster *r, BfChangeCounter counter, bool all, int64_t now)
{
	for (BfPoolDatabase *each = r->pool.databases; each != NULL; each = each->next)
	{
		BfRosterDatabase *d = (BfRosterDatabase *) each;

		drop_unlisted(r, d);
		for (BfPoolTable *p = d->pool.tables; p != NULL; p = p->next)
		{
			BfRosterTable *t = (BfRosterTable *) p;

			p->wake = 0; /* in case that the clock was set back */
			if (!t->is_listed && t != d->own)
				continue;
			if (all && (t == d->own || t->subject.relid == 0))
				p->policy.limits = r->defaults;
			if (all)
				renew(t, now);
			else if (t->changes.transactions != counter(d->oid, t->subject.table_id).transactions)
				ask_for_look(t, now);
		}
	}
}

/* A look that has succeeded renews `changes`, so the same bytes never ask twice. After any other
 * look the pause holds. A table that is known to be full waits for its flush, and needs no look. */
void
bf_roster_notice_size(BfPoolTable *table, BfChangeCounter counter, int64_t now)
{
	BfRosterTable *t = (BfRosterTable *) table;
	const BfRosterDatabase *d = (const BfRosterDatabase *) table->database;
	BfJobPast *last_look = &table->policy.past[BF_JOB_LOOK];

	if (!t->is_listed || t->subject.relid == 0 || table->urgent_runs || !last_look->succeeded ||
		bf_policy_is_full(&table->policy, 0) ||
		!bf_policy_is_full(&table->policy,
						   counter(d->oid, t->subject.table_id).bytes - t->changes.bytes))
		return;
	last_look->started = BF_TIME_NEVER;
	ask_for_look(t, now);
}

void
bf_roster_notice_sizes(BfRoster *r, BfChangeCounter counter, int64_t now)
{
	for (BfPoolDatabase *d = r->pool.databases; d != NULL; d = d->next)
		for (BfPoolTable *t = d->tables; t != NULL; t = t->next)
			bf_roster_notice_size(t, counter, now);
}

/* ---- databases ---- */

static BfStatus
begin_database(const BfRoster *r, BfRosterDatabase *d, int64_t now, BfError *err)
{
	static const char name[] = "database";

	bf_buffer_init(&d->index, r->host, INDEX_BYTES_MAX);
	BF_TRY(table_of(r, d, 0, &d->own, err));
	d->own->pool.policy.absent = true;
	d->own->pool.policy.backlog.look_at = now;
	memcpy(d->own->subject.name, name, sizeof name);
	return server_of(r, d, &(BfServerName){0}, &d->own->pool.server, err);
}

BfStatus
bf_roster_database(BfRoster *r, uint32_t oid, int64_t now, BfRosterDatabase **out, BfError *err)
{
	BfRosterDatabase *d = (BfRosterDatabase *) r->pool.databases;
	BfStatus status;
	void *fresh;

	while (d != NULL && d->oid != oid)
		d = (BfRosterDatabase *) d->pool.next;
	*out = d;
	if (d != NULL)
		return BF_OK;
	BF_TRY(allocate(r, sizeof *d, &fresh, err));
	*out = d = fresh;
	d->oid = oid;
	d->pool.next = r->pool.databases;
	r->pool.databases = &d->pool;
	status = begin_database(r, d, now, err);
	if (status != BF_OK)
		bf_roster_forget(r, d);
	return status;
}

void
bf_roster_forget(BfRoster *r, BfRosterDatabase *d)
{
	BfPoolDatabase **link = &r->pool.databases;

	while (*link != &d->pool)
		link = &(*link)->next;
	*link = d->pool.next;
	while (d->pool.tables != NULL)
		remove_table(r, d, &d->pool.tables);
	for (BfRosterServer *s; (s = d->servers) != NULL;)
	{
		d->servers = s->next;
		r->host->mem_free(r->host, s, sizeof *s);
	}
	bf_buffer_free(&d->index);
	r->host->mem_free(r->host, d, sizeof *d);
}

/* ---- counting ---- */

static void
count_table(const BfRosterTable *t, int64_t nap, int64_t now)
{
	const BfPolicyTable *policy = &t->pool.policy;
	const BfBacklog *b = &policy->backlog;
	const int64_t since =
		b->unpublished.since < b->deleted.since ? b->unpublished.since : b->deleted.since;
	const BfChoice next = bf_policy_next_of(policy, ~bf_jobs_in_background(), now);
	BfRosterCounts *counts = &((BfRosterServer *) t->pool.server)->counts;
	bool fails = false;

	for (BfJobKind job = 0; job < BF_JOB_COUNT; job++)
		fails |= policy->past[job].failures > 0;
	counts->tables += t->subject.relid != 0;
	counts->failing_tables += fails;
	counts->overdue_jobs +=
		!t->pool.urgent_runs && next.job != BF_JOB_NONE && next.due < now - BF_OVERDUE_PAUSES * nap;
	if (since != BF_TIME_NEVER &&
		(counts->unpublished_since == 0 || since < counts->unpublished_since))
		counts->unpublished_since = since;
}

void
bf_roster_count(const BfRoster *r, BfRosterDatabase *d, int64_t now)
{
	for (BfRosterServer *s = d->servers; s != NULL; s = s->next)
		s->counts = (BfRosterCounts){0};
	for (const BfPoolTable *t = d->pool.tables; t != NULL; t = t->next)
		if (((const BfRosterTable *) t)->is_listed)
			count_table((const BfRosterTable *) t, r->pool.nap, now);
}

void
bf_roster_lose_databases(BfRoster *r)
{
	for (BfPoolDatabase *d = r->pool.databases; d != NULL; d = d->next)
		((BfRosterDatabase *) d)->is_found = false;
}

bool
bf_roster_end_job(BfRoster *r, int32_t worker, const BfJobOutcome *o, int64_t now)
{
	const BfPoolWorker *w = &r->pool.workers[worker];
	BfRosterServer *s = (BfRosterServer *) w->job.server;
	const int64_t began = w->since;
	const int32_t silences = s->pool.silences;

	s->unreported_us += BF_MAX(now - began, 0);
	bf_pool_ended(&r->pool, worker, o->end, now);
	if (o->unanswered)
		(void) bf_pool_note_silence(w->job.table->server, began, now);
	return s->pool.silences > silences && s->pool.pause > 0;
}

BfListedTable
bf_roster_listed_table(int64_t table_id, const char *ns, const char *name)
{
	BfListedTable t = {
		.subject.table_id = table_id, .definition = 1, .undelivered_at = BF_TIME_NEVER};

	(void) snprintf(t.subject.name, sizeof t.subject.name, "%s%s%s", ns, ns[0] != '\0' ? "." : "",
					name);
	for (BfJobKind job = 0; job < BF_JOB_COUNT; job++)
		t.past[job].started = BF_TIME_NEVER;
	return t;
}

/* A server that has no tables and has done nothing may have been dropped. */
static void
publish(BfActivities totals, uint32_t database, BfRosterServer *s, int64_t now)
{
	const bool is_there = s->counts.tables > 0 || s->unreported_us > 0;
	BfActivity *a = is_there ? bf_activity_of(totals, database, s->is.oid, s->is.name)
							 : bf_activity_find(totals, database, s->is.oid);

	if (a == NULL)
		return;
	a->figures[BF_FIGURE_TABLES] = s->counts.tables;
	a->figures[BF_FIGURE_FAILING_TABLES] = s->counts.failing_tables;
	a->figures[BF_FIGURE_RUNNING_JOBS] = s->pool.n_running;
	a->figures[BF_FIGURE_OVERDUE_JOBS] = s->counts.overdue_jobs;
	a->figures[BF_FIGURE_UNPUBLISHED_SINCE] = s->counts.unpublished_since;
	a->figures[BF_FIGURE_OUTAGE_SINCE] =
		bf_pool_has_outage(&s->pool, now) ? s->pool.silent_since : 0;
	a->figures[BF_FIGURE_BUSY_US] += s->unreported_us;
	s->unreported_us = 0;
}

void
bf_roster_report(const BfRoster *r, BfActivities totals, int64_t now)
{
	for (BfPoolDatabase *each = r->pool.databases; each != NULL; each = each->next)
	{
		BfRosterDatabase *d = (BfRosterDatabase *) each;

		if (d->own->is_listed)
		{
			bf_roster_count(r, d, now);
			for (BfRosterServer *s = d->servers; s != NULL; s = s->next)
				publish(totals, d->oid, s, now);
		}
		else if (d->n_absent > 0)
			bf_activity_forget_database(totals, d->oid);
	}
}
