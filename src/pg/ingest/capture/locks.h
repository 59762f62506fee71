/*
 * pg/ingest/capture/locks.h: the advisory locks of a set of mirrors (objsubid 0xBF30), and the
 * functions with which mirrors wait.
 *
 * Order: ALTER, COPY, STREAM, the mirrors' tables. A source is locked only for one chunk of a copy,
 * and nothing is waited for meanwhile.
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_LOCKS_H
#define BIFANG_PG_INGEST_CAPTURE_LOCKS_H

#include "postgres.h"

typedef enum BifangSetLock
{
	BIFANG_SET_ALTER,	 /* held to change or drop the mirror set; workers yield to it */
	BIFANG_SET_COPY,	 /* held to copy the mirrors in the state COPYING */
	BIFANG_SET_STREAM,	 /* held to read the slot, or to update the mirrors' stored state */
	BIFANG_SET_FOLLOWER, /* held by the background worker that applies the changes */
	/* held to create a new slot, which waits for the transaction of a background table copy */
	BIFANG_SET_RENEWAL,
	BIFANG_SET_TURN,   /* held to move single mirrors together; its id is InvalidOid */
	BIFANG_SET_AWAITED /* held by a query that waits for this set's round, or its single mirrors */
} BifangSetLock;

/*
 * Takes an advisory lock of a mirror set until the transaction ends. Without `wait`, returns false
 * if another process has it.
 */
extern bool bifang_set_lock(Oid id, BifangSetLock lock, bool wait);
extern void bifang_set_unlock(Oid id, BifangSetLock lock);
/* Takes a mirror set's lock for the session. Returns false at once if another process has it. */
extern bool bifang_set_claim(Oid id, BifangSetLock lock);
extern void bifang_set_release(Oid id, BifangSetLock lock);
/* Does another process hold this advisory lock of the mirror set? */
extern bool bifang_set_is_locked(Oid id, BifangSetLock lock);
/* True if another process waits for a mirror set's lock that this one holds for the session. */
extern bool bifang_set_lock_has_waiters(Oid id, BifangSetLock lock);

/* True if this transaction may have created or altered the table: it has AccessExclusiveLock. */
extern bool bifang_table_is_altered(Oid relid);
/*
 * True if this transaction has written rows of the leaf, and has also altered or dropped the leaf
 * or its root, judging by the locks that it holds.
 */
extern bool bifang_leaf_is_written_and_altered(Oid leaf, Oid root);

/* Sleeps, and serves interrupts. It may return early. */
extern void bifang_mirror_pause(int ms);

/*
 * Waits until new snapshots see all commits that were in the WAL at the call. A commit is in the
 * WAL a moment before it is visible. Such transactions take no more locks, and open ones are not
 * waited for. Returns false if `wait` is false and a synchronous standby keeps a commit waiting.
 */
extern bool bifang_await_commits(bool wait);

/* Raises unless the transaction is READ COMMITTED. */
extern void bifang_ingest_check_isolation(const char *function);

#endif
