/*
 * pg/worker/roster.c: keeps the scheduler's roster (lake/policy/roster.h) in step with pg_database.
 */
#include "pg/worker/scheduler.h"

#include "access/heapam.h"
#include "access/htup_details.h"
#include "access/table.h"
#include "access/tableam.h"
#include "access/xact.h"
#include "catalog/pg_database.h"
#include "storage/lmgr.h"
#include "storage/lock.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"

#include "pg/server/activity.h"
#include "pg/server/changed.h"
#include "pg/server/error.h"
#include "pg/server/lists.h"

/* What an interrupted DROP DATABASE leaves in datconnlimit. Older minor releases have no name for
 * it. */
#define INVALID_DATABASE_LIMIT (-2)

BfRoster bifang_roster;

BfChangeCount
bifang_roster_changes(uint32_t database, int64_t table_id)
{
	return (BfChangeCount){bifang_changed_count(database, table_id),
						   bifang_changed_bytes(database, table_id)};
}

/* ---- databases ---- */

bool
bifang_database_is_locked(Oid database)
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
			!d->is_found || ((has_workers || d->pool.closed) && bifang_database_is_locked(d->oid));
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
bool
bifang_maintained_databases(List **oids)
{
	Relation rel;
	TableScanDesc scan;
	HeapTuple tuple;

	*oids = NIL;
	(void) GetTransactionSnapshot();
	if (!ConditionalLockRelationOid(DatabaseRelationId, AccessShareLock))
		return false;
	rel = table_open(DatabaseRelationId, NoLock);
	scan = table_beginscan_catalog(rel, 0, NULL);
	while (HeapTupleIsValid(tuple = heap_getnext(scan, ForwardScanDirection)))
	{
		const FormData_pg_database *form = (Form_pg_database) GETSTRUCT(tuple);

		if (form->datallowconn && !form->datistemplate &&
			form->datconnlimit != INVALID_DATABASE_LIMIT)
			*oids = lappend_oid(*oids, form->oid);
	}
	table_endscan(scan);
	table_close(rel, NoLock);
	return true;
}

void
bifang_roster_find_databases(void)
{
	List *oids;

	StartTransactionCommand();
	if (bifang_maintained_databases(&oids))
		bf_roster_lose_databases(&bifang_roster);
	bifang_foreach_oid (oid, oids)
	{
		BfRosterDatabase *d;

		BIFANG_CALL(bf_roster_database, &bifang_roster, oid, GetCurrentTimestamp(), &d);
		d->is_found = true;
	}
	CommitTransactionCommand();
	MemoryContextSwitchTo(TopMemoryContext);
	close_databases();
}
