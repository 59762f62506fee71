/*
 * pg/worker/roster.c: keeps the scheduler's roster (policy/roster.h) in step with pg_database, and
 * publishes its figures.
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

#include "pg/server/activity.h"
#include "pg/server/error.h"

/* What an interrupted DROP DATABASE leaves in datconnlimit. Older minor releases have no name for
 * it. */
#define INVALID_DATABASE_LIMIT (-2)

BfRoster bifang_roster;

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

/* Closes the databases that are not found or are wanted by somebody, and forgets the former. */
static void
close_databases(void)
{
	for (BfPoolDatabase **link = &bifang_roster.pool.databases; *link != NULL;)
	{
		BfRosterDatabase *d = (BfRosterDatabase *) *link;
		const bool has_workers = bf_pool_count(&bifang_roster.pool, &d->pool) > 0;

		d->pool.closed =
			!d->is_found || ((has_workers || d->pool.closed) && bifang_database_is_wanted(d->oid));
		if (d->is_found || has_workers)
		{
			link = &d->pool.next;
			continue;
		}
		bf_activity_forget_database(bifang_activities(), d->oid);
		bf_roster_forget(&bifang_roster, d);
	}
}

void
bifang_roster_give_up(void)
{
	bf_roster_lose_databases(&bifang_roster);
	close_databases();
}

/* A database that takes no connections, or is a template, is not maintained. */
static void
read_databases(Oid only)
{
	Relation rel = table_open(DatabaseRelationId, NoLock);
	TableScanDesc scan = table_beginscan_catalog(rel, 0, NULL);
	HeapTuple tuple;

	bf_roster_lose_databases(&bifang_roster);
	while (HeapTupleIsValid(tuple = heap_getnext(scan, ForwardScanDirection)))
	{
		const FormData_pg_database *form = (Form_pg_database) GETSTRUCT(tuple);
		BfRosterDatabase *d;

		if (!form->datallowconn || form->datistemplate ||
			form->datconnlimit == INVALID_DATABASE_LIMIT || (OidIsValid(only) && form->oid != only))
			continue;
		BIFANG_CALL(bf_roster_database, &bifang_roster, form->oid, GetCurrentTimestamp(), &d);
		d->is_found = true;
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

/* ---- figures ---- */

/* A server that has no tables and has done nothing may have been dropped. */
static void
publish(Oid database, BfRosterServer *s, int64 now)
{
	const bool is_there = s->counts.tables > 0 || s->unreported_us > 0;
	BfActivity *a = is_there ? bf_activity_of(bifang_activities(), database, s->is.oid, s->is.name)
							 : bf_activity_find(bifang_activities(), database, s->is.oid);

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
bifang_report_activity(int64 now)
{
	for (BfPoolDatabase *each = bifang_roster.pool.databases; each != NULL; each = each->next)
	{
		BfRosterDatabase *d = (BfRosterDatabase *) each;

		if (d->own->is_listed)
		{
			bf_roster_count(&bifang_roster, d, now);
			for (BfRosterServer *s = d->servers; s != NULL; s = s->next)
				publish(d->oid, s, now);
		}
		else if (d->n_absent > 0)
			bf_activity_forget_database(bifang_activities(), d->oid);
	}
}
