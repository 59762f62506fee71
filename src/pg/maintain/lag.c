/*
 * pg/maintain/lag.c: what INSERT does where the lake is too far behind.
 *
 * Before a transaction writes its first row into a table whose lag is limited, the table is looked
 * at as of now, whatever the transaction's snapshot: rows of other transactions that are
 * acknowledged and that the lake does not name. Beyond a limit the statement
 *
 *   warn    says so, once for each time that it begins
 *   wait    waits until the lake has caught up. No ledger of the table is held meanwhile, and what
 *           the lake lacks are others' rows: nothing that it waits for waits for it. A transaction
 *           that has the table for itself, by an ALTER or bifang.roll() before, is warned instead,
 *           and so is one that somebody waits for who wants it for himself: nobody else gets it
 *           meanwhile
 *   error   fails, and nothing is written
 *
 * A backend that has found a table within its limits asks again after a fifth of a second.
 */
#include "pg/maintain/lag.h"

#include "access/htup_details.h"
#include "catalog/pg_database.h"
#include "miscadmin.h"
#include "pgstat.h"
#include "storage/latch.h"
#include "storage/lock.h"
#include "utils/guc.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"
#include "utils/timestamp.h"

#include "pg/catalog/catalog.h"
#include "pg/maintain/backlog.h"
#include "pg/server/host.h"
#include "pg/server/settings.h"
#include "pg/server/version.h"
#include "pg/table/ledger/locks.h"
#include "pg/table/owner/keeping.h"

#define LOOK_MS 200
#define TELL_MS 5000

void
bifang_lag_limits(const BifangOptions *o, BfLagLimits *out)
{
	int64 rows = o == NULL ? 0 : o->lag_rows_max;
	int64 mb = o == NULL ? 0 : o->lag_size_max;
	int64 seconds = o == NULL ? 0 : o->lag_age_max;

	Assert(rows >= 0 && mb >= 0 && seconds >= 0);
	out->rows = rows > 0 ? rows : bifang_lag_rows_max;
	out->bytes = mb > 0 ? mb * 1024 * 1024 : (int64) bifang_lag_kb_max * 1024;
	out->age = (seconds > 0 ? seconds : bifang_lag_age_max_s) * USECS_PER_SEC;
}

static BfLagAction
action_of(const BifangOptions *o)
{
	if (o->lag_action != BF_LAG_AS_SET)
		return o->lag_action;
	return strcmp(bifang_lag_action, "wait") == 0	 ? BF_LAG_WAIT
		   : strcmp(bifang_lag_action, "error") == 0 ? BF_LAG_ERROR
													 : BF_LAG_WARN;
}

char *
bifang_lag_text(const BfBacklogPart *p, BfLagOver over)
{
	switch (over)
	{
		case BF_LAG_ROWS: return psprintf(INT64_FORMAT " rows are not in it", p->rows);
		case BF_LAG_BYTES:
			return psprintf(INT64_FORMAT " kB are not in it", (p->bytes + 1023) / 1024);
		case BF_LAG_AGE: return psprintf("rows of %s are not in it", timestamptz_to_str(p->since));
		case BF_LAG_WITHIN: break;
	}
	return pstrdup("it is not");
}

int
bifang_free_worker_slots(void)
{
	int n_free = max_worker_processes - bifang_keeper_has_idle_visitor();

	for (int i = pgstat_fetch_stat_numbackends(); i > 0; i--)
		n_free -= bifang_backend_status(i)->backendStatus.st_backendType == B_BG_WORKER;
	return n_free;
}

/* NULL: one is about to start, since a launcher finds the database by itself. */
static const char *
how_to_get_a_worker(void)
{
	if (!bifang_worker)
		return "Set bifang.worker to on in the server's configuration.";
	return bifang_free_worker_slots() > 0 ? NULL : "Increase max_worker_processes.";
}

void
bifang_lag_tell_of_no_worker(const BifangOptions *o)
{
	static bool told = false;
	const char *hint =
		told || !o->worker || bifang_maintenance_runs() ? NULL : how_to_get_a_worker();

	if (hint == NULL)
		return;
	told = true;
	ereport(NOTICE, (errmsg("no background worker runs in this database"),
					 errdetail("Other engines see new rows only after bifang.flush()."),
					 errhint("%s", hint)));
}

/* INSERT ----------------------------------------------------------------------------------------
 */

static BfLagOver
look(const BifangTable *t, const BfLagLimits *limits, BfBacklog *b)
{
	const BifangScratch scratch = bifang_scratch_begin_small("bifang lag");
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	BifangLakeTable row;
	BfLagOver over = BF_LAG_WITHIN;

	if (bifang_catalog_lookup(&t->options, snap, &row))
	{
		bifang_backlog_of(&row, snap, b);
		over = bf_lag_over(&b->uncommitted, limits, GetCurrentTimestamp());
	}
	UnregisterSnapshot(snap);
	bifang_scratch_end(scratch);
	return over;
}

static void
refuse(const BifangTable *t, const BfBacklog *b, BfLagOver over, int elevel)
{
	ereport(elevel,
			(errcode(elevel == ERROR ? ERRCODE_CONFIGURATION_LIMIT_EXCEEDED : ERRCODE_WARNING),
			 errmsg("the lake is too far behind table %s.%s: %s", t->row.ns, t->row.name,
					bifang_lag_text(&b->uncommitted, over)),
			 errhint("Call bifang.commit(), or start a background worker. The view bifang.lag "
					 "shows failing jobs.")));
}

/* Has the transaction a lock that bifang.commit() waits for, and a worker goes away from? */
static bool
is_in_its_own_way(Oid relid, int64 table_id)
{
	LOCKTAG tag;

	SET_LOCKTAG_RELATION(tag, MyDatabaseId, relid);
	for (LOCKMODE mode = ExclusiveLock; mode <= AccessExclusiveLock; mode++)
		if (bifang_lock_held(&tag, mode))
			return true;
	return bifang_table_is_locked(table_id, BIFANG_TABLE_MAINTAIN) ||
		   bifang_table_is_locked(table_id, BIFANG_TABLE_DROP);
}

static BfLagAction
action_now(Oid relid, const BifangTable *t)
{
	BfLagAction action = action_of(&t->options);

	return action == BF_LAG_WAIT && is_in_its_own_way(relid, t->row.id) ? BF_LAG_WARN : action;
}

static void
wait_for_lake(Oid relid, const BifangTable *t, const BfLagLimits *limits, BfBacklog *b,
			  BfLagOver over)
{
	static uint32 event = 0;
	int64 waited_ms = 0;

	while (over != BF_LAG_WITHIN)
	{
		if (bifang_table_is_wanted_alone(relid, t->row.id))
		{
			refuse(t, b, over, WARNING);
			break;
		}
		if (waited_ms == TELL_MS)
			refuse(t, b, over, WARNING);
		(void) WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH, LOOK_MS,
						 bifang_wait_event(&event, "BifangLag"));
		ResetLatch(MyLatch);
		CHECK_FOR_INTERRUPTS();
		waited_ms += LOOK_MS;
		over = look(t, limits, b);
	}
}

void
bifang_lag_check(Oid relid, const BifangTable *t)
{
	static struct
	{
		int64 table_id;
		int64 looked_at;
		bool warned;
	} last = {0, 0, false};
	BfLagLimits limits;
	BfLagOver over;
	BfBacklog b;
	int64 now;

	bifang_lag_limits(&t->options, &limits);
	if (limits.rows == 0 && limits.bytes == 0 && limits.age == 0)
		return;
	now = GetCurrentTimestamp();
	if (last.table_id == t->row.id && now - last.looked_at < LOOK_MS * 1000 &&
		now >= last.looked_at)
		return;
	if (last.table_id != t->row.id)
		last.warned = false;
	last.table_id = 0;
	over = look(t, &limits, &b);
	if (over != BF_LAG_WITHIN)
		switch (action_now(relid, t))
		{
			case BF_LAG_ERROR: refuse(t, &b, over, ERROR); break;
			case BF_LAG_WAIT: wait_for_lake(relid, t, &limits, &b, over); break;
			default:
				if (!last.warned)
					refuse(t, &b, over, WARNING);
		}
	last.warned = over != BF_LAG_WITHIN;
	last.table_id = t->row.id;
	last.looked_at = GetCurrentTimestamp();
}
