/*
 * pg/maintain/statistics.c: the worker's ANALYZE, which autovacuum does not run on foreign tables.
 *
 * Autovacuum's settings decide when it is due. The changed rows are those of the files that are
 * newer than the last ANALYZE, and those that the table has lost. So nothing is counted when rows
 * are written. A small table that was never analyzed is left to the statistics in its files.
 */
#include "pg/maintain/internal.h"

#include "access/htup_details.h"
#include "catalog/pg_class.h"
#include "commands/vacuum.h"
#include "miscadmin.h"
#include "pgstat.h"
#include "postmaster/autovacuum.h"
#include "storage/lmgr.h"
#include "utils/syscache.h"
#include "utils/timestamp.h"

#include "lake/maintain/backlog.h"
#include "lake/maintain/times.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/store/access.h"
#include "pg/dml/change/concurrent_move.h"
#include "pg/maintain/jobs.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/version.h"

#define FIRST_ROWS_MIN 1000

/* The table's rows at its last ANALYZE; below 0 if it was never analyzed. */
static double
rows_analyzed(Oid relid)
{
	HeapTuple tuple = SearchSysCache1(RELOID, ObjectIdGetDatum(relid));
	double rows = -1;

	if (HeapTupleIsValid(tuple))
	{
		rows = ((Form_pg_class) GETSTRUCT(tuple))->reltuples;
		ReleaseSysCache(tuple);
	}
	return rows;
}

/* The time of the last ANALYZE. The server forgets it in a crash, and counts anew as for its own
 * tables. */
static TimestampTz
time_analyzed(Oid relid)
{
	const PgStat_StatTabEntry *entry = pgstat_fetch_stat_tabentry(relid);
	TimestampTz time = entry != NULL ? BIFANG_LAST_ANALYZE(entry) : 0;

	return time != 0 ? time : PgStartTime;
}

static double
rows_newer_than(const BifangLake *lake, TimestampTz time)
{
	BfArena *arena = bifang_arena(CurrentMemoryContext, "times", BIFANG_ARENA_MAX_METADATA);
	double rows;

	BIFANG_CALL(bf_rows_newer_than, arena, lake->table->metadata, lake->plan, time, &rows);
	bifang_arena_free(arena);
	return rows;
}

TimestampTz
bifang_analyze_due(Oid relid, const BifangLakeTable *row)
{
	const double before = rows_analyzed(relid);
	const BfIceSnapshot *head;
	const BfIceTable *t;
	TimestampTz since;
	double changed;
	double rows;

	if (!AutoVacuumingActive())
		return DT_NOEND;
	t = bifang_lake_table(CurrentMemoryContext, bifang_store_of_row(row), row->metadata_location);
	head = bf_ice_ref(t->metadata, BF_ICE_BRANCH_MAIN);
	if (head == NULL)
		return DT_NOEND;
	rows = bf_snapshot_rows(head);
	since = before < 0 ? DT_NOBEGIN : time_analyzed(relid);
	if (bf_snapshot_time(head) <= since || bf_snapshot_time(head) > GetCurrentTimestamp() ||
		(before < 0 && rows < FIRST_ROWS_MIN))
		return DT_NOEND;
	if (before < 0)
		return bf_snapshot_time(head);
	changed =
		rows_newer_than(bifang_lake_of(CurrentMemoryContext, t, row->metadata_location), since);
	changed += Max(before - rows, 0);
	return changed > autovacuum_anl_thresh + autovacuum_anl_scale * before ? bf_snapshot_time(head)
																		   : DT_NOEND;
}

static void
end_watch(void *arg)
{
	bifang_give_way_to_waiters(NULL);
}

bool
bifang_analyze_job(Oid relid)
{
	VacuumParams params = {.options = VACOPT_ANALYZE, .BIFANG_ANALYZE_LOG_DURATION = -1};
	MemoryContextCallback *at_end = palloc0(sizeof *at_end);
	LOCKTAG analyzed;

	if (!ConditionalLockRelationOid(relid, ShareUpdateExclusiveLock) ||
		!SearchSysCacheExists1(RELOID, ObjectIdGetDatum(relid)))
		return false;
	SET_LOCKTAG_RELATION(analyzed, MyDatabaseId, relid);
	at_end->func = end_watch;
	MemoryContextRegisterResetCallback(CurrentMemoryContext, at_end);
	bifang_give_way_to_waiters(&analyzed);
	analyze_rel(relid, NULL, &params, NIL, false, NULL);
	end_watch(NULL);
	CHECK_FOR_INTERRUPTS();
	return true;
}
