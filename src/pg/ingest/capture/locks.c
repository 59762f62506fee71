/*
 * pg/ingest/capture/locks.c: see locks.h.
 */
#include "pg/ingest/capture/locks.h"

#include "access/transam.h"
#include "access/xact.h"
#include "miscadmin.h"
#include "storage/latch.h"
#include "storage/lock.h"
#include "storage/proc.h"
#include "storage/procarray.h"
#include "utils/snapmgr.h"

#include "pg/server/lists.h"
#include "pg/server/version.h"

#define LOCK_SET 0xBF30
#define LOOK_MS 2
#define STANDBY_PATIENCE_MS 500

/* ---- sets ---- */

static LOCKTAG
tag_of(Oid id, BifangSetLock lock)
{
	LOCKTAG tag;

	SET_LOCKTAG_ADVISORY(tag, MyDatabaseId, (uint32) lock, id, LOCK_SET);
	return tag;
}

bool
bifang_set_lock(Oid id, BifangSetLock lock, bool wait)
{
	const LOCKTAG tag = tag_of(id, lock);

	return LockAcquire(&tag, ExclusiveLock, false, !wait) != LOCKACQUIRE_NOT_AVAIL;
}

void
bifang_set_unlock(Oid id, BifangSetLock lock)
{
	const LOCKTAG tag = tag_of(id, lock);

	LockRelease(&tag, ExclusiveLock, false);
}

bool
bifang_set_claim(Oid id, BifangSetLock lock)
{
	const LOCKTAG tag = tag_of(id, lock);

	return LockAcquire(&tag, ExclusiveLock, true, true) != LOCKACQUIRE_NOT_AVAIL;
}

void
bifang_set_release(Oid id, BifangSetLock lock)
{
	const LOCKTAG tag = tag_of(id, lock);

	LockRelease(&tag, ExclusiveLock, true);
}

bool
bifang_set_is_locked(Oid id, BifangSetLock lock)
{
	const LOCKTAG tag = tag_of(id, lock);

	if (LockAcquire(&tag, ShareLock, true, true) == LOCKACQUIRE_NOT_AVAIL)
		return true;
	LockRelease(&tag, ShareLock, true);
	return false;
}

bool
bifang_set_lock_has_waiters(Oid id, BifangSetLock lock)
{
	const LOCKTAG tag = tag_of(id, lock);

	return LockHasWaiters(&tag, ExclusiveLock, true);
}

static bool
holds(Oid relid, LOCKMODE mode)
{
	LOCKTAG tag;

	SET_LOCKTAG_RELATION(tag, MyDatabaseId, relid);
	return bifang_lock_held(&tag, mode);
}

bool
bifang_table_is_altered(Oid relid)
{
	return holds(relid, AccessExclusiveLock);
}

bool
bifang_leaf_is_written_and_altered(Oid leaf, Oid root)
{
	return holds(leaf, RowExclusiveLock) &&
		   (bifang_table_is_altered(leaf) || bifang_table_is_altered(root));
}

void
bifang_mirror_pause(int ms)
{
	static uint32 event = 0;

	(void) WaitLatch(MyLatch, WL_LATCH_SET | WL_TIMEOUT | WL_EXIT_ON_PM_DEATH, ms,
					 bifang_wait_event(&event, "BifangMirror"));
	ResetLatch(MyLatch);
	CHECK_FOR_INTERRUPTS();
}

/* ---- commits ---- */

/* From its commit record until the commit log has it, a transaction delays checkpoints. */
static void
await_commit_log(void)
{
	int n;
	VirtualTransactionId *committing = GetVirtualXIDsDelayingChkpt(&n, DELAY_CHKPT_START);

	while (n > 0 && HaveVirtualXIDsDelayingChkpt(committing, n, DELAY_CHKPT_START))
		bifang_mirror_pause(LOOK_MS);
}

/* A snapshot lists only the running transactions below its xmax. */
static List *
unseen_commits(void)
{
	TransactionId next = ReadNextTransactionId();
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	List *xids = NIL;

	for (uint32 i = 0; i < snap->xcnt; i++)
		if (TransactionIdDidCommit(snap->xip[i]))
			xids = lappend_oid(xids, snap->xip[i]);
	for (TransactionId xid = snap->xmax; TransactionIdPrecedes(xid, next); xid++)
		if (TransactionIdIsNormal(xid) && TransactionIdDidCommit(xid))
			xids = lappend_oid(xids, xid);
	UnregisterSnapshot(snap);
	return xids;
}

static bool
is_seen(TransactionId xid)
{
	return !XidInMVCCSnapshot(xid, GetLatestSnapshot());
}

bool
bifang_await_commits(bool wait)
{
	int64 waited_ms = 0;

	await_commit_log();
	bifang_foreach_oid (xid, unseen_commits())
		for (; !is_seen(xid); waited_ms += LOOK_MS)
		{
			if (!wait && waited_ms >= STANDBY_PATIENCE_MS)
				return false;
			bifang_mirror_pause(LOOK_MS);
		}
	return true;
}

void
bifang_ingest_check_isolation(const char *function)
{
	/* Such a transaction would go on with one end of the topic and see the mark of another. */
	if (IsolationUsesXactSnapshot())
		ereport(ERROR, (errcode(ERRCODE_FEATURE_NOT_SUPPORTED),
						errmsg("%s runs in READ COMMITTED only", function)));
}
