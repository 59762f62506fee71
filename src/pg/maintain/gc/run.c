/*
 * pg/maintain/gc/run.c: see run.h.
 */
#include "pg/maintain/gc/run.h"

#include "access/table.h"
#include "access/xlog.h"
#include "miscadmin.h"
#include "storage/procarray.h"
#include "utils/timestamp.h"

#include "pg/catalog/log/ledgers.h"
#include "pg/catalog/rows/rows.h"
#include "pg/catalog/work/window.h"
#include "pg/maintain/gc/internal.h"
#include "pg/server/attempt.h"
#include "pg/server/encoding.h"
#include "pg/server/error.h"
#include "pg/server/lists.h"
#include "pg/server/settings.h"
#include "pg/table/owner/lease.h"
#include "pg/table/owner/witness.h"

/* The horizon of this database's ordinary tables. That of system catalogs would also wait for the
 * logical replication slots of every database, which read no files of ours. */
static FullTransactionId
oldest_visible_horizon(void)
{
	Relation queue = bifang_rows_open("garbage", AccessShareLock);
	TransactionId horizon = GetOldestNonRemovableTransactionId(queue);
	FullTransactionId next = ReadNextFullTransactionId();
	uint32 epoch = EpochFromFullTransactionId(next);

	table_close(queue, AccessShareLock);
	if (horizon > XidFromFullTransactionId(next))
		epoch--;
	return FullTransactionIdFromEpochAndXid(epoch, horizon);
}

BifangGarbageRun
bifang_garbage_run(void)
{
	return (BifangGarbageRun){.cxt = CurrentMemoryContext, .horizon = oldest_visible_horizon()};
}

HTAB *
bifang_garbage_referenced(BifangGarbageRun *run)
{
	MemoryContext old = MemoryContextSwitchTo(run->cxt);

	if (run->named == NULL)
		run->named = bifang_named(bifang_catalog_all_ledgers(NULL), false);
	MemoryContextSwitchTo(old);
	return run->named;
}

bool
bifang_garbage_is_invisible(const BifangGarbageRun *run, const BifangGarbage *g)
{
	return FullTransactionIdPrecedes(g->xid, run->horizon);
}

/* The time of the oldest state that has to stay readable. */
static TimestampTz
grace_begin(void)
{
	return GetCurrentTimestamp() - (TimestampTz) bifang_garbage_grace_s * USECS_PER_SEC;
}

bool
bifang_garbage_has_waited(const BifangGarbage *g)
{
	return g->queued_at <= grace_begin();
}

/* A transaction that queued a path may have been committed with synchronous_commit off: were its
 * files gone and its commit lost, committed rows would be missing. Its record stands before those
 * of our row locks, so WAL is written out up to there. */
List *
bifang_garbage_take(List *due)
{
	List *taken = NIL;
	List *paths = NIL;

	bifang_foreach (const BifangGarbage, g, due)
		paths = lappend(paths, g->path);
	if (due == NIL || bifang_lease_is_contested(paths))
		return NIL;
	bifang_foreach (BifangGarbage, g, due)
	{
		CHECK_FOR_INTERRUPTS();
		if (bifang_catalog_lock_garbage(g))
			taken = lappend(taken, g);
	}
	if (taken == NIL)
		return NIL;
	/* Commit markers are taken apart from all other rows, and remove nothing. */
	if (!bifang_witness_is_queued(linitial(taken)))
		bifang_recovery_window_advance(grace_begin());
	XLogFlush(XactLastRecEnd);
	return taken;
}

static bool
is_outage(const ErrorData *error)
{
	return ERRCODE_TO_CATEGORY(error->sqlerrcode) == ERRCODE_CONNECTION_EXCEPTION;
}

static void
note_failure(BifangGarbageRun *run, const ErrorData *error)
{
	if (run->failure != NULL && (is_outage(run->failure) || !is_outage(error)))
		return;
	run->failure = MemoryContextAllocZero(run->cxt, sizeof *run->failure);
	run->failure->sqlerrcode = error->sqlerrcode;
	run->failure->message = MemoryContextStrdup(run->cxt, error->message);
}

static void
report(void *err)
{
	bifang_report(err);
}

void
bifang_garbage_failed(BifangGarbageRun *run, int elevel, const BfError *err)
{
	if (err->code == BF_ERR_CANCEL || err->code == BF_ERR_NOMEM ||
		(err->code == BF_ERR_IO && err->sys_errno == ENOTCONN))
		bifang_report(err);
	bifang_warn(elevel, err);
	if (run->failure == NULL)
		note_failure(run, bifang_attempt(report, unconstify(BfError *, err)));
}

bool
bifang_garbage_try_in_store(BifangGarbageRun *run, Oid serverid, const char *path,
							void (*work)(void *arg), void *arg)
{
	const int64 removed = run->removed;
	const ErrorData *error;

	if (list_member_oid(run->silent, serverid))
		return false;
	error = bifang_attempt(work, arg);
	if (error == NULL)
		return true;
	run->removed = removed;
	note_failure(run, error);
	if (is_outage(error))
	{
		MemoryContext old = MemoryContextSwitchTo(run->cxt);

		run->silent = lappend_oid(run->silent, serverid);
		MemoryContextSwitchTo(old);
	}
	ereport(WARNING,
			(errcode(error->sqlerrcode),
			 errmsg("garbage of \"%s\" stays for a later run", bifang_shown(path)),
			 errdetail("%s", error->message),
			 is_outage(error) ? errhint("This run skips the server's other tables too.") : 0));
	return false;
}
