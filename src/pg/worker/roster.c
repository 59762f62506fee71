/*
 * pg/worker/roster.c: the databases, servers and tables that the scheduler knows.
 *
 *   pg_database --> a database --look--> its list --> a table --look--> its backlog --> jobs
 *
 * A database is looked at when its counter has moved (pg/server/changed.h), and once in
 * bifang.worker_launch_interval. A table is looked at when its counter has moved, when the list
 * shows another definition or pointer, and when the last look has asked for it.
 */
#include "pg/worker/scheduler.h"

#include "access/heapam.h"
#include "access/htup_details.h"
#include "access/table.h"
#include "access/tableam.h"
#include "access/xact.h"
#include "catalog/pg_database.h"
#include "storage/lmgr.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "pg/maintain/backlog.h"
#include "pg/server/changed.h"
#include "pg/server/settings.h"

/* What an interrupted DROP DATABASE leaves in datconnlimit. Older minor releases have no name for
 * it. */
#define INVALID_DATABASE_LIMIT (-2)

typedef struct Entry
{
	int64 table_id;
	BifangRosterTable table;
} Entry;

BfPool bifang_pool;

/* ---- tables ---- */

static BfPoolServer *
server_of(BifangRosterDatabase *d, const BifangServerName *name)
{
	BifangRosterServer *s = NULL;
	ListCell *lc;

	foreach (lc, d->servers)
		if (((BifangRosterServer *) lfirst(lc))->is.oid == name->oid)
			s = lfirst(lc);
	if (s == NULL)
	{
		s = palloc0(sizeof *s);
		d->servers = lappend(d->servers, s);
	}
	s->is = *name;
	return &s->pool;
}

static void
ask_for_look(BifangRosterTable *t, int64 now)
{
	BfBacklog *b = &t->pool.policy.backlog;

	if (OidIsValid(t->subject.relid) || t->subject.table_id == 0)
		b->look_at = Min(b->look_at, now);
	t->pool.wake = 0;
}

static void
renew(BifangRosterTable *t, int64 now)
{
	t->seen.whole_at = 0;
	t->renewals++;
	ask_for_look(t, now);
}

static void
clear(BifangRosterTable *t)
{
	bf_backlog_clear(&t->pool.policy.backlog);
	t->pool.wake = 0;
}

static BifangRosterTable *
table_of(BifangRosterDatabase *d, int64 table_id, bool *known)
{
	Entry *e = hash_search(d->tables, &table_id, HASH_ENTER, known);
	BifangRosterTable *t = &e->table;

	if (*known)
		return t;
	memset(t, 0, sizeof *t);
	t->subject.table_id = table_id;
	t->pool.next = d->pool.tables;
	t->pool.database = &d->pool;
	t->pool.policy.database = table_id == 0;
	d->pool.tables = &t->pool;
	clear(t);
	bifang_limits_of(NULL, &t->pool.policy.limits);
	for (BfJobKind job = 0; job < BF_JOB_COUNT; job++)
		t->pool.policy.past[job].started = BF_TIME_NEVER;
	return t;
}

static void
forgive(BfPolicyTable *t, BfJobSet jobs)
{
	for (BfJobKind job = 0; job < BF_JOB_COUNT; job++)
		if ((jobs & BF_JOB_BIT(job)) != 0)
			t->past[job].failures = t->past[job].idle = 0;
}

static void
take_listed(BifangRosterDatabase *d, const BifangListed *l, int64 now)
{
	bool known;
	BifangRosterTable *t = table_of(d, l->subject.table_id, &known);
	BfPolicyTable *policy = &t->pool.policy;
	const bool is_new = t->definition == 0;
	const bool differs = t->definition != l->definition || !t->is_listed;

	t->subject = l->subject;
	t->definition = l->definition;
	t->pool.server = server_of(d, &l->subject.server);
	for (BfJobKind job = 0; job < BF_JOB_COUNT && is_new; job++)
		if (bf_job_is_recorded(job))
			policy->past[job] = l->past[job];
	/* Whoever has changed a table's definition, called bifang.adopt() or updated the extension may
	 * have removed the reason why its jobs failed. */
	if (differs && !is_new)
		forgive(policy, ~(BfJobSet) 0);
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

static void
drop_unlisted(BifangRosterDatabase *d)
{
	for (BfPoolTable **link = &d->pool.tables; *link != NULL;)
	{
		BifangRosterTable *t = (BifangRosterTable *) *link;

		if (t->is_listed || t == d->own || t->pool.urgent_runs || t->pool.background_runs)
		{
			link = &t->pool.next;
			continue;
		}
		*link = t->pool.next;
		(void) hash_search(d->tables, &t->subject.table_id, HASH_REMOVE, NULL);
	}
}

static void
take_list(BifangRosterDatabase *d, const BifangOutcome *o, int64 now)
{
	bool known;

	clear(d->own);
	for (int32 i = 0; i < o->n_listed; i++)
		take_listed(d, &o->listed[i], now);
	for (BfPoolTable *t = d->pool.tables; t != NULL; t = t->next)
		((BifangRosterTable *) t)->is_listed = false;
	for (int32 i = 0; i < o->n_listed; i++)
		table_of(d, o->listed[i].subject.table_id, &known)->is_listed = true;
	for (BfPoolTable *t = d->pool.tables; t != NULL; t = t->next)
		if (!((BifangRosterTable *) t)->is_listed)
			clear((BifangRosterTable *) t);
	d->n_absent = o->n_listed == 0 ? d->n_absent + 1 : 0;
	d->own->pool.policy.absent = o->n_listed == 0;
	d->own->pool.policy.backlog.look_at = now + bifang_worker_launch_interval_s * USECS_PER_SEC;
}

/* ---- tasks ---- */

BifangTask
bifang_roster_task(const BfPoolJob *job, BifangStamp *stamp)
{
	const BifangRosterTable *t = (const BifangRosterTable *) job->table;
	const BifangRosterDatabase *d = (const BifangRosterDatabase *) t->pool.database;

	*stamp = (BifangStamp){bifang_changed_count(d->oid, t->subject.table_id), t->renewals};
	return (BifangTask){t->subject, job->kind, t->pool.policy.past[job->kind],
						t->setbacks[bf_job_is_background(job->kind)], t->seen};
}

/* The looks of two jobs of a table can arrive in any order. The older one brings an older counter
 * with it, so it is soon replaced. */
static void
take_look(BifangRosterTable *t, BifangStamp stamp, const BifangSeen *seen, int64 now)
{
	BifangRosterDatabase *d = (BifangRosterDatabase *) t->pool.database;

	t->seen = *seen;
	t->changes = stamp.changes;
	t->pool.policy.backlog = seen->backlog;
	t->pool.policy.limits = seen->limits;
	t->pool.source = OidIsValid(seen->source.oid) ? server_of(d, &seen->source) : NULL;
	if (stamp.renewals != t->renewals)
		renew(t, now);
}

void
bifang_roster_learn(const BfPoolJob *job, BifangStamp stamp, const BifangOutcome *o, int64 now)
{
	BifangRosterTable *t = (BifangRosterTable *) job->table;
	BifangRosterDatabase *d = (BifangRosterDatabase *) t->pool.database;
	BfPolicyTable *policy = &t->pool.policy;

	policy->past[job->kind].idle = o->idle;
	t->setbacks[bf_job_is_background(job->kind)] = o->setback;
	if (t == d->own && job->kind == BF_JOB_LOOK && o->end == BF_END_DONE)
	{
		take_list(d, o, now);
		t->changes = stamp.changes;
	}
	if (t == d->own || !t->is_listed)
		return;
	forgive(policy, o->needless);
	t->seen.followed_at = o->seen.followed_at;
	t->seen.follows_in_vain = o->seen.follows_in_vain;
	if (job->kind == BF_JOB_DELIVER && o->end == BF_END_DONE)
	{
		policy->backlog.deliver_at = BF_TIME_NEVER;
		policy->past[BF_JOB_DELIVER].started = BF_TIME_NEVER;
	}
	if (o->looked)
		take_look(t, stamp, &o->seen, now);
	else if (job->kind == BF_JOB_LOOK || o->end == BF_END_DONE)
	{
		/* Nothing is done on the strength of an older look. */
		const int64 deliver_at = policy->backlog.deliver_at;

		clear(t);
		policy->backlog.deliver_at = deliver_at;
		renew(t, now);
	}
	if (o->gone)
		ask_for_look(d->own, now);
}

void
bifang_roster_notice(bool all, int64 now)
{
	for (BfPoolDatabase *each = bifang_pool.databases; each != NULL; each = each->next)
	{
		BifangRosterDatabase *d = (BifangRosterDatabase *) each;

		drop_unlisted(d);
		for (BfPoolTable *p = d->pool.tables; p != NULL; p = p->next)
		{
			BifangRosterTable *t = (BifangRosterTable *) p;

			p->wake = 0; /* in case that the clock was set back */
			if (!t->is_listed && t != d->own)
				continue;
			if (all)
			{
				if (t == d->own || !OidIsValid(t->subject.relid))
					bifang_limits_of(NULL, &p->policy.limits);
				renew(t, now);
			}
			else if (t->changes != bifang_changed_count(d->oid, t->subject.table_id))
				ask_for_look(t, now);
		}
	}
}

/* ---- databases ---- */

bool
bifang_database_is_wanted(Oid database)
{
	LOCKTAG tag;

	SET_LOCKTAG_OBJECT(tag, InvalidOid, DatabaseRelationId, database, 0);
	if (LockAcquire(&tag, RowExclusiveLock, true, true) == LOCKACQUIRE_NOT_AVAIL)
		return true;
	LockRelease(&tag, RowExclusiveLock, true);
	return false;
}

static BifangRosterDatabase *
database_of(Oid oid)
{
	HASHCTL how = {.keysize = sizeof(int64), .entrysize = sizeof(Entry)};
	BifangRosterDatabase *d;
	bool known;

	for (BfPoolDatabase *each = bifang_pool.databases; each != NULL; each = each->next)
		if (((BifangRosterDatabase *) each)->oid == oid)
			return (BifangRosterDatabase *) each;
	d = palloc0(sizeof *d);
	d->oid = oid;
	d->tables = hash_create("bifang tables", 8, &how, HASH_ELEM | HASH_BLOBS);
	d->own = table_of(d, 0, &known);
	d->own->pool.server = server_of(d, &(BifangServerName){0});
	d->own->pool.policy.absent = true;
	d->own->pool.policy.backlog.look_at = GetCurrentTimestamp();
	strlcpy(d->own->subject.name, "database", sizeof d->own->subject.name);
	d->pool.next = bifang_pool.databases;
	bifang_pool.databases = &d->pool;
	return d;
}

/* Closes the databases that are not found or are wanted by somebody, and forgets the former. */
static void
close_databases(void)
{
	for (BfPoolDatabase **link = &bifang_pool.databases; *link != NULL;)
	{
		BifangRosterDatabase *d = (BifangRosterDatabase *) *link;
		const bool has_workers = bf_pool_count(&bifang_pool, &d->pool) > 0;

		d->pool.closed =
			!d->is_found || ((has_workers || d->pool.closed) && bifang_database_is_wanted(d->oid));
		if (d->is_found || has_workers)
		{
			link = &d->pool.next;
			continue;
		}
		*link = d->pool.next;
		bifang_activity_forget_database(d->oid);
		hash_destroy(d->tables);
		list_free_deep(d->servers);
		pfree(d);
	}
}

static void
lose_databases(void)
{
	for (BfPoolDatabase *d = bifang_pool.databases; d != NULL; d = d->next)
		((BifangRosterDatabase *) d)->is_found = false;
}

void
bifang_roster_give_up(void)
{
	lose_databases();
	close_databases();
}

/* One that takes no connections, or is a template, is not maintained. */
static void
read_databases(Oid only)
{
	Relation rel = table_open(DatabaseRelationId, NoLock);
	TableScanDesc scan = table_beginscan_catalog(rel, 0, NULL);
	HeapTuple tuple;

	lose_databases();
	while (HeapTupleIsValid(tuple = heap_getnext(scan, ForwardScanDirection)))
	{
		const FormData_pg_database *form = (Form_pg_database) GETSTRUCT(tuple);
		MemoryContext caller = MemoryContextSwitchTo(TopMemoryContext);

		if (form->datallowconn && !form->datistemplate &&
			form->datconnlimit != INVALID_DATABASE_LIMIT &&
			(!OidIsValid(only) || form->oid == only))
			database_of(form->oid)->is_found = true;
		MemoryContextSwitchTo(caller);
	}
	table_endscan(scan);
	table_close(rel, NoLock);
}

void
bifang_roster_find_databases(Oid only)
{
	StartTransactionCommand();
	(void) GetTransactionSnapshot();
	if (ConditionalLockRelationOid(DatabaseRelationId, AccessShareLock))
		read_databases(only);
	CommitTransactionCommand();
	MemoryContextSwitchTo(TopMemoryContext);
	close_databases();
}
