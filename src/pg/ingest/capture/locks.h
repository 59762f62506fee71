/*
 * pg/ingest/capture/locks.h: what mirrors wait for, and the locks of a set (objsubid 0xBF30).
 *
 * Order: ALTER, COPY, STREAM, the mirrors' tables. A source is locked only for one chunk of a copy,
 * and nothing is waited for meanwhile.
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_LOCKS_H
#define BIFANG_PG_INGEST_CAPTURE_LOCKS_H

#include "postgres.h"

typedef enum BifangSetLock
{
	BIFANG_SET_ALTER,	 /* held to change or drop the set; background work gives way to it */
	BIFANG_SET_COPY,	 /* held to copy the mirrors in the state COPYING */
	BIFANG_SET_STREAM,	 /* held to read the slot, or to change the set's rows */
	BIFANG_SET_FOLLOWER, /* held by the set's follower */
	BIFANG_SET_RENEWAL	 /* held to make a new slot, which waits for the copier's transaction */
} BifangSetLock;

/* Takes the lock until the transaction ends. False: `wait` is false, and another process has it. */
extern bool bifang_set_lock(Oid id, BifangSetLock lock, bool wait);
extern void bifang_set_unlock(Oid id, BifangSetLock lock);
/* Takes the lock for the session, without waiting. */
extern bool bifang_set_claim(Oid id, BifangSetLock lock);
extern void bifang_set_release(Oid id, BifangSetLock lock);
/* Does another process have the lock? */
extern bool bifang_set_is_locked(Oid id, BifangSetLock lock);
/* Does somebody wait for the lock that this process has claimed? */
extern bool bifang_set_is_wanted(Oid id, BifangSetLock lock);

/* Has this transaction made or altered the table? */
extern bool bifang_table_is_altered(Oid relid);
/* Has this transaction written rows of the leaf, and altered it or its root too? It may have
 * dropped them. */
extern bool bifang_leaf_is_written_and_altered(Oid leaf, Oid root);

/* Sleeps, and serves interrupts. It may return early. */
extern void bifang_mirror_pause(int ms);

/* A transaction is in the WAL a moment before snapshots see it. Returns when snapshots see all
 * commits that were in the WAL at the call. These transactions take no more locks, and open ones
 * are not waited for. False: `wait` is false, and a synchronous standby keeps a commit waiting. */
extern bool bifang_await_commits(bool wait);

/* Raises unless the transaction is READ COMMITTED. */
extern void bifang_ingest_check_isolation(const char *function);

#endif
