/*
 * pg/dml/change/turn.c: see turn.h.
 */
#include "pg/dml/change/turn.h"

#include "access/xact.h"
#include "miscadmin.h"
#include "storage/latch.h"
#include "storage/proc.h"
#include "utils/guc.h"
#include "utils/snapmgr.h"
#include "utils/timestamp.h"
#include "utils/wait_event.h"

#include "iceberg/table/history.h"
#include "pg/catalog/cache.h"
#include "pg/catalog/changes/changes.h"
#include "pg/catalog/rows/rows.h"
#include "pg/catalog/store/access.h"
#include "pg/dml/change/concurrent_move.h"
#include "pg/server/activity.h"
#include "pg/server/attempt.h"
#include "pg/server/lists.h"
#include "pg/server/sql.h"
#include "pg/table/write/modify.h"

#define RETRY_MS 10
#define BRIEF_MS_MAX 500

static bool
rows_have_moved(const BifangOptions *o, Snapshot then, Snapshot now)
{
	BifangLakeTable old;
	BifangLakeTable new;
	int64 main_id;
	BfIceSince since;

	if (!bifang_catalog_lookup(o, then, &old) || !bifang_catalog_lookup(o, now, &new) ||
		old.id != new.id)
		return true;
	if (strcmp(old.metadata_location, new.metadata_location) == 0)
		return false;
	main_id = bf_ice_head_id(
		bifang_lake_table(CurrentMemoryContext, bifang_store_of_owner(o), old.metadata_location)
			->metadata,
		BF_ICE_BRANCH_MAIN);
	since = bf_ice_since(
		bifang_lake_table(CurrentMemoryContext, bifang_store_of_owner(o), new.metadata_location)
			->metadata,
		BF_ICE_BRANCH_MAIN, main_id);
	return !since.whole || (since.effects & (BF_ICE_MOVES | BF_ICE_OVERWRITES)) != 0;
}

bool
bifang_has_truncate(const List *changes)
{
	bifang_foreach (const BifangChange, c, changes)
		if (c->kind == BIFANG_CHANGE_TRUNCATE && !bf_change_drops_file(c))
			return true;
	return false;
}

static void
wait_for_mover(const BifangOptions *o, int64 table_id, BifangRowsLock mode)
{
	TimestampTz began;

	if (bifang_lock_rows(table_id, mode, false))
		return;
	began = GetCurrentTimestamp();
	(void) bifang_lock_rows(table_id, mode, true);
	bifang_activity_of_server(o->serverid)->figures[BF_FIGURE_WRITER_WAIT_US] +=
		Max(GetCurrentTimestamp() - began, 0);
}

void
bifang_turn_to_look(const BifangOptions *o, int64 table_id)
{
	wait_for_mover(o, table_id, BIFANG_ROWS_CHANGE);
	wait_for_mover(o, table_id, BIFANG_ROWS_STATEMENT);
}

void
bifang_turn_end_look(int64 table_id, bool changed)
{
	bifang_unlock_rows(table_id, BIFANG_ROWS_STATEMENT);
	if (!changed)
		bifang_unlock_rows(table_id, BIFANG_ROWS_CHANGE);
}

bool
bifang_turn_to_change(const BifangOptions *o, int64 table_id, Snapshot snap)
{
	Snapshot now;
	bool usable;

	bifang_turn_to_look(o, table_id);
	now = RegisterSnapshot(GetLatestSnapshot());
	usable = !rows_have_moved(o, snap, now) &&
			 !bifang_has_truncate(bifang_changes_between(table_id, snap, now));
	UnregisterSnapshot(now);
	return usable;
}

void
bifang_turn_begin_statement(const BifangOptions *o, int64 table_id, Snapshot snap)
{
	if (bifang_rows_are_locked(table_id, BIFANG_ROWS_STATEMENT))
		(void) bifang_lock_rows(table_id, BIFANG_ROWS_STATEMENT, true);
	else if (!bifang_turn_to_change(o, table_id, snap))
		bifang_rows_refuse();
}

/* A transaction with one snapshot needs all rows to stay in place for its next statement too. */
void
bifang_turn_end_statement(int64 table_id)
{
	if (!IsolationUsesXactSnapshot())
		bifang_unlock_rows(table_id, BIFANG_ROWS_STATEMENT);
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

int
bifang_turn_brief_ms(void)
{
	return Min(DeadlockTimeout / 2 + 1, BRIEF_MS_MAX);
}

static void
queue_briefly(void *table_id)
{
	const int level = NewGUCNestLevel();
	const int ms = bifang_turn_brief_ms();

	bifang_capture_set("lock_timeout", psprintf("%d", LockTimeout > 0 ? Min(LockTimeout, ms) : ms));
	(void) bifang_lock_rows(*(const int64 *) table_id, BIFANG_ROWS_MOVE, true);
	AtEOXact_GUC(true, level);
}

/* Writers wait behind a queued request. Without the brief one, a table that always has some writer
 * would never be free. */
void
bifang_turn_exclude_writers(int64 table_id)
{
	const TimestampTz began = GetCurrentTimestamp();

	while (!bifang_lock_rows(table_id, BIFANG_ROWS_MOVE, false))
	{
		ErrorData *error;

		bifang_outlast_rows_holders(table_id, BIFANG_ROWS_MOVE);
		error = bifang_attempt(queue_briefly, &table_id);
		if (error == NULL)
			return;
		if (error->sqlerrcode != ERRCODE_LOCK_NOT_AVAILABLE ||
			(LockTimeout > 0 &&
			 TimestampDifferenceExceeds(began, GetCurrentTimestamp(), LockTimeout)))
			ReThrowError(error);
		FreeErrorData(error);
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
		bifang_turn_exclude_writers(table_id);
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
	if (bifang_concurrent_move_is_on(table_id))
	{
		bifang_give_way_if_blocked();
		return true;
	}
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

void
bifang_turn_moved_nothing(int64 table_id)
{
	if (!bifang_concurrent_move_is_on(table_id))
		bifang_unlock_rows(table_id, BIFANG_ROWS_MOVE);
}
