/*
 * pg/change/turn.c: see turn.h.
 */
#include "pg/change/turn.h"

#include "access/relation.h"
#include "access/xact.h"
#include "miscadmin.h"
#include "nodes/execnodes.h"
#include "storage/latch.h"
#include "storage/proc.h"
#include "utils/memutils.h"
#include "utils/rel.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"
#include "utils/wait_event.h"

#include "iceberg/table/history.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/changes.h"
#include "pg/catalog/rows.h"
#include "pg/write/modify.h"

#define RETRY_MS 10

static bool
rows_have_moved(const BifangTable *t, Snapshot then, Snapshot now)
{
	BifangLakeTable old;
	BifangLakeTable new;
	int64 main_id;
	BfIceSince since;

	if (!bifang_catalog_lookup(&t->options, then, &old) ||
		!bifang_catalog_lookup(&t->options, now, &new) || old.id != new.id)
		return true;
	if (strcmp(old.metadata_location, new.metadata_location) == 0)
		return false;
	main_id =
		bf_ice_head_id(bifang_lake_table(CurrentMemoryContext, old.metadata_location)->metadata,
					   BF_ICE_BRANCH_MAIN);
	since = bf_ice_since(bifang_lake_table(CurrentMemoryContext, new.metadata_location)->metadata,
						 BF_ICE_BRANCH_MAIN, main_id);
	return !since.whole || (since.effects & (BF_ICE_MOVES | BF_ICE_OVERWRITES)) != 0;
}

static bool
was_truncated(int64 table_id, Snapshot then, Snapshot now)
{
	ListCell *lc;

	foreach (lc, bifang_changes_between(table_id, then, now))
		if (((BifangChange *) lfirst(lc))->kind == BIFANG_CHANGE_TRUNCATE)
			return true;
	return false;
}

static TransactionId *
copy_xids(const TransactionId *xids, size_t n)
{
	return n == 0 ? NULL
				  : memcpy(MemoryContextAlloc(TopTransactionContext, n * sizeof *xids), xids,
						   n * sizeof *xids);
}

/* A statement that waits for VACUUM FULL of a heap takes its snapshot afterwards. A wrapper is
 * first called when a cached plan has one, so that one is changed where it is: all tables of the
 * statement, and the functions that it calls, go on seeing one moment. Its xmin stays, by which the
 * server keeps snapshots in order; too old a one only says less. */
static void
renew(Snapshot snap, Snapshot now)
{
	TransactionId *xip = copy_xids(now->xip, now->xcnt);
	TransactionId *subxip = copy_xids(now->subxip, now->suboverflowed ? 0 : (size_t) now->subxcnt);

	Assert(snap->snapshot_type == SNAPSHOT_MVCC && snap->copied && !now->takenDuringRecovery);
	Assert(TransactionIdPrecedesOrEquals(snap->xmin, now->xmin));
	snap->xmax = now->xmax;
	snap->xip = xip;
	snap->xcnt = now->xcnt;
	snap->subxip = subxip;
	snap->subxcnt = now->subxcnt;
	snap->suboverflowed = now->suboverflowed;
}

static bool
has_rules_for_changes(Oid relid)
{
	Relation rel = relation_open(relid, AccessShareLock);
	bool found = false;

	for (int i = 0; rel->rd_rules != NULL && i < rel->rd_rules->numLocks; i++)
		found |= rel->rd_rules->rules[i]->event != CMD_SELECT;
	relation_close(rel, AccessShareLock);
	return found;
}

/* No plan has run when a wrapper is called, but for those that rules have made of the same
 * statement, and functions by which partitions were left out. What they saw can't be renewed. */
static bool
may_have_read(const EState *estate)
{
	ListCell *lc;

	foreach (lc, estate->es_range_table)
	{
		const RangeTblEntry *rte = lfirst(lc);

		if (OidIsValid(rte->relid) && has_rules_for_changes(rte->relid))
			return true;
	}
	/* Pruning at run time makes the directory; a plan depends on users' functions alone. */
	if (estate->es_partition_directory != NULL)
		foreach (lc, estate->es_plannedstmt->invalItems)
			if (lfirst_node(PlanInvalItem, lc)->cacheId == PROCOID)
				return true;
	return false;
}

void
bifang_turn_to_change(const BifangTable *t, const EState *estate)
{
	Snapshot snap = estate->es_snapshot;
	Snapshot now;

	(void) bifang_lock_rows(t->row.id, BIFANG_ROWS_CHANGE, true);
	now = RegisterSnapshot(GetLatestSnapshot());
	if (rows_have_moved(t, snap, now) || was_truncated(t->row.id, snap, now))
	{
		if (IsolationUsesXactSnapshot())
			bifang_rows_refuse();
		if (may_have_read(estate))
			bifang_rows_refuse();
		renew(snap, now);
	}
	UnregisterSnapshot(now);
}

/* Who sees a change must see those before it in its lane, also its own transaction. */
static bool
sees_all_of(int64 table_id, int64 lane)
{
	Snapshot own = RegisterSnapshot(GetTransactionSnapshot());
	Snapshot now = RegisterSnapshot(GetLatestSnapshot());
	bool all = bifang_changes_lane_end(table_id, lane, own) >=
			   bifang_changes_lane_end(table_id, lane, now);

	UnregisterSnapshot(now);
	UnregisterSnapshot(own);
	return all;
}

int64
bifang_turn_lane(int64 table_id)
{
	for (int64 lane = 0;; lane++)
	{
		if (!bifang_claim_lane(table_id, lane))
			continue;
		if (!IsolationUsesXactSnapshot() || sees_all_of(table_id, lane))
			return lane;
		bifang_release_lane(table_id, lane);
	}
}

/* For who has worked on the table before and can't let go of that. Whoever changes rows may want to
 * do so too, so this does not queue, and has patience for as long as the server has with a
 * deadlock. */
static bool
try_for_a_while(int64 table_id)
{
	for (int waited_ms = 0; waited_ms < DeadlockTimeout; waited_ms += RETRY_MS)
	{
		(void) WaitLatch(MyLatch, WL_TIMEOUT | WL_EXIT_ON_PM_DEATH, RETRY_MS, PG_WAIT_EXTENSION);
		CHECK_FOR_INTERRUPTS();
		if (bifang_lock_rows(table_id, BIFANG_ROWS_MOVE, false))
			return true;
	}
	return false;
}

/* A transaction may delete and then commit to the lake, or the other way round: so neither lock is
 * held while the other is waited for. */
static bool
lock_both(int64 table_id)
{
	while (!bifang_lock_rows(table_id, BIFANG_ROWS_MOVE, false))
	{
		CHECK_FOR_INTERRUPTS();
		bifang_unlock_table(table_id, BIFANG_TABLE_MAINTAIN);
		if (bifang_table_is_locked(table_id, BIFANG_TABLE_MAINTAIN))
		{
			(void) bifang_lock_table(table_id, BIFANG_TABLE_MAINTAIN);
			return try_for_a_while(table_id);
		}
		(void) bifang_lock_rows(table_id, BIFANG_ROWS_MOVE, true);
		if (bifang_try_lock_table(table_id, BIFANG_TABLE_MAINTAIN))
			return true;
		bifang_unlock_rows(table_id, BIFANG_ROWS_MOVE);
		(void) bifang_lock_table(table_id, BIFANG_TABLE_MAINTAIN);
	}
	return true;
}

bool
bifang_turn_to_move(int64 table_id)
{
	Snapshot own;
	Snapshot now;

	Assert(bifang_table_is_locked(table_id, BIFANG_TABLE_MAINTAIN));
	bifang_modify_check_settled(table_id, "bifang.optimize()");
	if (!lock_both(table_id))
		return false;
	if (!IsolationUsesXactSnapshot())
		return true;
	own = RegisterSnapshot(GetTransactionSnapshot());
	now = RegisterSnapshot(GetLatestSnapshot());
	if (bifang_changes_between(table_id, own, now) != NIL)
		bifang_rows_refuse();
	UnregisterSnapshot(now);
	UnregisterSnapshot(own);
	return true;
}
