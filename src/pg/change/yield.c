/*
 * pg/change/yield.c: see yield.h.
 */
#include "pg/change/yield.h"

#include <signal.h>

#include "common/hashfn.h"
#include "miscadmin.h"
#include "utils/guc.h"
#include "utils/snapmgr.h"
#include "utils/timeout.h"
#include "utils/timestamp.h"

#include "pg/scan/read/taken.h"
#include "pg/server/attempt.h"
#include "pg/server/shared.h"
#include "pg/write/locks.h"

/* A statement waits for one QUEUE_MS, then PATIENCE_MS, and then for the job's rollback. */
#define QUEUE_MS 200
#define PATIENCE_MS 600
#define LOOK_MS 25

static struct
{
	int64 table_id; /* 0: no job is running */
	bool has_turn;
	bool starved;
	/* The timer's. */
	pg_atomic_uint32 *waits; /* NULL: unknown, so somebody is assumed to wait */
	volatile uint32 waits_before;
	volatile TimestampTz awaited_since; /* 0: nobody waits */
	volatile sig_atomic_t gave_way;
} job;

static TimeoutId timer = MAX_TIMEOUTS;

/* Tables that share a counter only make a job give way without need. */
static pg_atomic_uint32 *
waits_of(int64 table_id)
{
	pg_atomic_uint32 *all = bifang_shared(BIFANG_SHARED_WAITS);
	uint32 hash = hash_combine(murmurhash32(MyDatabaseId), murmurhash32((uint32) table_id));

	return all == NULL ? NULL : &all[hash % BIFANG_SHARED_WAITS_COUNT];
}

void
bifang_yield_ask(int64 table_id)
{
	pg_atomic_uint32 *waits = waits_of(table_id);

	if (waits != NULL)
		pg_atomic_fetch_add_u32(waits, 1);
}

/* ---- the timer ---- */

/* Runs in a signal handler. */
static void
look_for_waiters(void)
{
	TimestampTz now = GetCurrentTimestamp();

	if (job.awaited_since == 0 &&
		(job.waits == NULL || pg_atomic_read_u32(job.waits) != job.waits_before))
		job.awaited_since = now;
	if (job.gave_way || job.awaited_since == 0 ||
		!TimestampDifferenceExceeds(job.awaited_since, now, PATIENCE_MS))
		return;
	job.gave_way = true;
	QueryCancelPending = true;
	InterruptPending = true;
}

/* Counts the statements that begin to wait from here on. */
static void
watch(void)
{
	if (timer == MAX_TIMEOUTS)
		timer = RegisterTimeout(USER_TIMEOUT, look_for_waiters);
	disable_timeout(timer, false);
	job.waits_before = job.waits == NULL ? 0 : pg_atomic_read_u32(job.waits);
	job.awaited_since = 0;
	enable_timeout_every(timer, TimestampTzPlusMilliseconds(GetCurrentTimestamp(), LOOK_MS),
						 LOOK_MS);
}

/* ---- the turn ---- */

static void
wait_for_lock(void *arg)
{
	int level = NewGUCNestLevel();

	(void) set_config_option("lock_timeout", CppAsString2(QUEUE_MS), PGC_SUSET, PGC_S_SESSION,
							 GUC_ACTION_SAVE, true, 0, false);
	(void) bifang_lock_rows(job.table_id, *(BifangRowsLock *) arg, true);
	AtEOXact_GUC(true, level);
}

static bool
queue_briefly(BifangRowsLock mode)
{
	ErrorData *error;

	watch();
	if (bifang_lock_rows(job.table_id, mode, false))
		return true;
	error = bifang_attempt(wait_for_lock, &mode);
	if (error != NULL && error->sqlerrcode != ERRCODE_LOCK_NOT_AVAILABLE)
		ReThrowError(error);
	return error == NULL;
}

static bool
take_turn(void)
{
	job.has_turn = queue_briefly(BIFANG_ROWS_MOVE) || queue_briefly(BIFANG_ROWS_MOVE_UNCHANGED);
	return job.has_turn;
}

bool
bifang_yield_begin(int64 table_id, bool optimistic)
{
	Assert(job.table_id == 0 && table_id > 0);
	job.table_id = table_id;
	job.has_turn = false;
	job.starved = false;
	job.gave_way = false;
	job.waits = waits_of(table_id);
	return optimistic || take_turn();
}

void
bifang_yield_starved(void)
{
	job.starved = true;
}

void
bifang_yield_end(void)
{
	if (job.table_id == 0)
		return;
	if (timer != MAX_TIMEOUTS)
		disable_timeout(timer, false);
	/* A job that has got this far commits as quickly as it would roll back. */
	if (job.gave_way)
		QueryCancelPending = false;
	job.gave_way = false;
	job.table_id = 0;
}

bool
bifang_yield_gave_way(void)
{
	return job.gave_way;
}

/* ---- for optimize ---- */

bool
bifang_yield_is_on(int64 table_id)
{
	return job.table_id == table_id;
}

List *
bifang_yield_pinned(int64 table_id)
{
	SnapshotData dirty;

	if (!bifang_yield_is_on(table_id))
		return NIL;
	InitDirtySnapshot(dirty);
	return bifang_touched(bifang_changes_pending(table_id, &dirty, false));
}

void
bifang_yield_before_commit(int64 table_id)
{
	if (bifang_yield_is_on(table_id) && !job.has_turn && !take_turn())
		bifang_yield_give_way();
}

void
bifang_yield_insist(int64 table_id, bool needed)
{
	if (!bifang_yield_is_on(table_id) || !(needed || job.starved))
		return;
	bifang_yield_before_commit(table_id);
	disable_timeout(timer, false);
}

void
bifang_yield_give_way(void)
{
	job.gave_way = true;
	ereport(ERROR, (errcode(ERRCODE_QUERY_CANCELED),
					errmsg("canceling optimize because rows of the table are being changed")));
}
