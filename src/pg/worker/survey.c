/*
 * pg/worker/survey.c: which tables a worker looks after, and what they have.
 *
 * A lake table is looked after through one foreign table, the oldest that may be written; others
 * that show it change nothing. Each is looked at in a transaction of its own and as its owner: what
 * is wrong with one is told and in nobody's way.
 */
#include "pg/capture/registry.h"
#include "pg/mirror/mirror.h"
#include "pg/worker/internal.h"

#include "access/xact.h"
#include "storage/lmgr.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "pg/catalog/catalog.h"
#include "pg/catalog/rows.h"
#include "pg/catalog/work.h"
#include "pg/maintain/backlog.h"
#include "pg/maintain/lag.h"
#include "pg/server/roles.h"
#include "pg/server/settings.h"
#include "pg/write/table.h"

/* An outside catalog is asked once in so many pauses. */
#define FOLLOW_PAUSES 6
#define SETTLE_BYTES ((int64) 16 << 20)
/* What one Parquet file is to have. */
#define OPTIMIZE_BYTES ((int64) 128 << 20)

static int64
seconds(int64 option, int64 setting)
{
	return (option > 0 ? option : setting) * USECS_PER_SEC;
}

static void
set_limits(const BifangOptions *o, BfPolicyLimits *l)
{
	const BfFreshness freshness = {
		.freshness = seconds(o == NULL ? 0 : o->freshness, bifang_worker_freshness_s),
		.commit_age = seconds(o == NULL ? 0 : o->commit_age, bifang_worker_commit_age_s),
		.optimize_age = seconds(o == NULL ? 0 : o->optimize_age, bifang_worker_optimize_age_s)};

	bf_policy_set_freshness(l, &freshness);
	l->ingest_age = seconds(o == NULL ? 0 : o->ingest_age, bifang_worker_ingest_age_s);
	l->settle_age = seconds(o == NULL ? 0 : o->settle_age, bifang_worker_settle_age_s);
	l->settle_bytes = SETTLE_BYTES;
	l->roll_age = seconds(o == NULL ? 0 : o->roll_age, bifang_worker_roll_age_s);
	l->roll_bytes = (int64) bifang_ledger_kb_max * 1024;
	l->roll_rows = bifang_worker_roll_rows;
	l->commit_bytes = (int64) bifang_worker_commit_kb * 1024;
	l->optimize_bytes = OPTIMIZE_BYTES;
	l->expire_age = seconds(0, bifang_worker_expire_age_s);
	l->garbage_interval = seconds(0, bifang_worker_garbage_interval_s);
	bifang_lag_limits(o, &l->lag);
	l->pause = seconds(0, bifang_worker_naptime_s);
}

static int32
add_subject(BifangSurvey *s, Oid relid)
{
	BfPolicyTable *t;
	BifangSubject *b;

	if (s->n == s->n_max)
	{
		s->n_max *= 2;
		s->subjects = repalloc_huge(s->subjects, sizeof *b * (Size) s->n_max);
		s->tables = repalloc_huge(s->tables, sizeof *t * (Size) s->n_max);
	}
	b = &s->subjects[s->n];
	t = &s->tables[s->n];
	memset(b, 0, sizeof *b);
	memset(t, 0, sizeof *t);
	b->relid = relid;
	b->uuid = b->catalog = b->ns = b->table = "";
	bf_backlog_clear(&t->backlog);
	for (int job = 0; job < BF_JOB_COUNT; job++)
		t->past[job].started = BF_TIME_NEVER;
	set_limits(NULL, &t->limits);
	return s->n++;
}

/* One look
 * ---------------------------------------------------------------------------------------*/

typedef struct Look
{
	BifangSurvey *survey;
	int32 i;
	bool served; /* the worker is to look after it */
} Look;

/* Once, when it begins. */
static void
warn_of_lag(BifangSubject *b, const BfPolicyTable *t)
{
	BfLagOver over = bf_lag_over(&t->backlog.uncommitted, &t->limits.lag, GetCurrentTimestamp());

	if (over != BF_LAG_WITHIN && !b->lags)
		ereport(WARNING, (errmsg("the lake is behind table %s: %s", b->name,
								 bifang_lag_text(&t->backlog.uncommitted, over))));
	b->lags = over != BF_LAG_WITHIN;
}

/* A mirror ingests after every pause, unless its table has an interval of its own. */
static void
add_source(const BifangOptions *o, BfPolicyTable *t)
{
	const BifangCapture *c = bifang_capture_of(o->relid);

	if (c == NULL)
		return;
	t->backlog.feeds++;
	t->backlog.feeds_behind += !c->caught_up;
	if (o->ingest_age == 0)
		t->limits.ingest_age = Min(t->limits.ingest_age, t->limits.pause);
}

/* Somebody who has the relation for himself may be dropping it: it is seen next time. */
static void
look(void *arg)
{
	Look *l = arg;
	BifangSubject *b = &l->survey->subjects[l->i];
	BfPolicyTable *t = &l->survey->tables[l->i];
	BifangIdentitySwitch before;
	BifangLakeTable row;
	BifangOptions o;
	MemoryContext old;
	Snapshot snap;

	l->served = false;
	if (!ConditionalLockRelationOid(b->relid, AccessShareLock))
		return;
	if (get_rel_name(b->relid) == NULL || !bifang_table_is_ours(b->relid))
		return;
	snprintf(b->name, sizeof b->name, "%s.%s", get_namespace_name(get_rel_namespace(b->relid)),
			 get_rel_name(b->relid));
	before = bifang_become_owner(b->relid);
	bifang_options_get(b->relid, &o);
	snap = GetActiveSnapshot();
	if (o.worker && bifang_table_is_managed(&o) && o.ns != NULL && o.table != NULL &&
		bifang_catalog_lookup(&o, snap, &row))
	{
		Assert(row.id > 0);
		old = MemoryContextSwitchTo(l->survey->cxt);
		b->table_id = row.id;
		b->outside = bifang_options_outside(&o);
		b->uuid = row.uuid == NULL ? "" : pstrdup(row.uuid);
		b->catalog = pstrdup(row.catalog);
		b->ns = pstrdup(row.ns);
		b->table = pstrdup(row.name);
		MemoryContextSwitchTo(old);
		set_limits(&o, &t->limits);
		l->served = true;
		bifang_backlog_of(&row, snap, &t->backlog);
		bifang_backlog_add_upkeep(&o, &row, &t->backlog);
		bifang_backlog_add_feeds(b->relid, &row, &t->backlog);
		add_source(&o, t);
		warn_of_lag(b, t);
	}
	bifang_become_again(before);
}

static void
follow(void *arg)
{
	const BifangSubject *b = arg;
	BifangIdentitySwitch before;

	if (!ConditionalLockRelationOid(b->relid, BIFANG_WORK_LOCK) || get_rel_name(b->relid) == NULL ||
		!bifang_try_lock_table(b->table_id, BIFANG_TABLE_MAINTAIN))
		return;
	before = bifang_become_owner(b->relid);
	bifang_mirror_follow_table(b->relid);
	bifang_become_again(before);
}

/* Other engines may have removed the files that the mirror knows, so this follows a look that has
 * failed too. */
static void
follow_if_due(BifangSubject *b)
{
	int64 now = GetCurrentTimestamp();
	int64 pause = seconds(0, bifang_worker_naptime_s) * FOLLOW_PAUSES;

	if (!b->outside || (b->followed_at <= now && now - b->followed_at < pause))
		return;
	b->followed_at = now;
	(void) bifang_in_transaction_on(b->catalog, follow, b, "bifang: ask a catalog");
}

static bool
look_at(BifangSurvey *s, int32 i)
{
	BifangSubject *b = &s->subjects[i];
	BfPolicyTable *t = &s->tables[i];
	Look l = {s, i, false};
	int64 now = GetCurrentTimestamp();
	char *error = bifang_in_transaction_on(b->catalog, look, &l, "bifang: look at tables");

	if (error == NULL)
	{
		b->look_failures = 0;
		return l.served;
	}
	bf_backlog_clear(&t->backlog);
	b->look_failures++;
	b->next_look = now + bf_policy_wait(t->limits.pause, b->look_failures);
	if (l.served)
		bifang_tell_failure(b, "look", error, b->look_failures, now, b->next_look);
	return true;
}

void
bifang_survey_again(BifangSurvey *s, int32 i)
{
	Assert(i > 0 && i < s->n);
	if (!look_at(s, i))
		bf_backlog_clear(&s->tables[i].backlog);
}

/* All of them -----------------------------------------------------------------------------------
 */

typedef struct Start
{
	MemoryContext cxt;
	bool there; /* the extension, of this library's version */
	bool first; /* what is remembered is asked for */
	List *relids;
	List *work; /* BifangWork * */
} Start;

static void
list_tables(void *arg)
{
	Start *st = arg;
	MemoryContext old;

	st->there = OidIsValid(bifang_rows_find("work"));
	if (!st->there)
		return;
	bifang_capture_sweep();
	old = MemoryContextSwitchTo(st->cxt);
	st->relids = bifang_foreign_tables(InvalidOid);
	if (st->first)
		st->work = bifang_catalog_work(GetActiveSnapshot());
	MemoryContextSwitchTo(old);
}

static int32
find_subject(const BifangSurvey *s, int64 table_id)
{
	for (int32 i = 0; i < s->n; i++)
		if (s->subjects[i].table_id == table_id)
			return i;
	return -1;
}

static void
remember_work(BifangSurvey *s, List *work)
{
	ListCell *lc;

	foreach (lc, work)
	{
		const BifangWork *w = lfirst(lc);
		BfJobKind job = bf_job_find(w->kind);
		int32 i = find_subject(s, w->table_id);

		if (job == BF_JOB_NONE || i < 0)
			continue;
		s->tables[i].past[job].started = w->started_at;
		s->tables[i].past[job].failures = w->failures;
	}
}

static void
remember_old(BifangSurvey *s, const BifangSurvey *old)
{
	int32 at = 0;

	/* Mostly they come in the same order. */
	for (int32 i = 0; i < s->n; i++)
	{
		int64 id = s->subjects[i].table_id;

		if (at >= old->n || old->subjects[at].table_id != id)
			at = find_subject(old, id);
		if (at < 0)
		{
			at = 0;
			continue;
		}
		Assert(at < old->n);
		memcpy(s->tables[i].past, old->tables[at].past, sizeof s->tables[i].past);
		at++;
	}
}

static const BifangSubject *
old_subject(const BifangSurvey *old, Oid relid)
{
	for (int32 i = 0; old != NULL && i < old->n; i++)
		if (old->subjects[i].relid == relid)
			return &old->subjects[i];
	return NULL;
}

/* One that can't be looked at is left alone for a while. */
static void
take_table(BifangSurvey *s, const BifangSurvey *old, Oid relid)
{
	const BifangSubject *before = old_subject(old, relid);
	int32 i = add_subject(s, relid);
	bool good;

	if (before != NULL)
	{
		s->subjects[i].catalog = MemoryContextStrdup(s->cxt, before->catalog);
		s->subjects[i].lags = before->lags;
		s->subjects[i].followed_at = before->followed_at;
		s->subjects[i].look_failures = before->look_failures;
		s->subjects[i].next_look = before->next_look;
	}
	if (before != NULL && before->look_failures > 0 && before->next_look > GetCurrentTimestamp())
	{
		s->subjects[i].table_id = before->table_id;
		return;
	}
	good = look_at(s, i);
	/* Shown by an older one already. */
	if (!good || (s->subjects[i].table_id != 0 && find_subject(s, s->subjects[i].table_id) < i))
		s->n--;
	else
		follow_if_due(&s->subjects[i]);
}

bool
bifang_survey(MemoryContext cxt, const BifangSurvey *old, BifangSurvey *out, void (*between)(void))
{
	MemoryContext caller = MemoryContextSwitchTo(cxt);
	Start st = {.cxt = cxt, .first = old == NULL};
	char *error = bifang_in_transaction(list_tables, &st, "bifang: look for tables");
	ListCell *lc;

	*out = (BifangSurvey){.cxt = cxt, .n_max = 16};
	out->subjects = palloc(sizeof *out->subjects * (Size) out->n_max);
	out->tables = palloc(sizeof *out->tables * (Size) out->n_max);
	(void) add_subject(out, InvalidOid);
	out->tables[0].database = true;
	strlcpy(out->subjects[0].name, "database", sizeof out->subjects[0].name);
	foreach (lc, st.relids)
	{
		between();
		take_table(out, old, lfirst_oid(lc));
	}
	if (old == NULL)
		remember_work(out, st.work);
	else
		remember_old(out, old);
	MemoryContextSwitchTo(caller);
	return st.there || error != NULL;
}
