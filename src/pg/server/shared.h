/*
 * pg/server/shared.h: the few counters that all backends of a cluster share.
 *
 * Only a preloaded library has them. Without preloading, files are read without threads and shared
 * caches.
 */
#ifndef BIFANG_PG_SERVER_SHARED_H
#define BIFANG_PG_SERVER_SHARED_H

#include "postgres.h"

#include "port/atomics.h"

typedef enum BifangSharedKind
{
	BIFANG_SHARED_ONCE,		/* warnings that were given already (once.c) */
	BIFANG_SHARED_STASHES,	/* state of the shared-memory caches (stashes.c) */
	BIFANG_SHARED_THREADS,	/* number of running scan threads (threads.c) */
	BIFANG_SHARED_CHANGED,	/* change counters of tables (changed.c) */
	BIFANG_SHARED_ACTIVITY, /* activity counters of foreign servers (activity.c) */
	BIFANG_SHARED_LOADS,	/* count of indexed direct loads (scan/source/key_index.c) */
	BIFANG_SHARED_OUTAGES,	/* brokers that do not answer (scan/source/kafka/outage.c) */
	BIFANG_SHARED_KEEPER,	/* the processes that keep leases (table/owner/keeping.h) */
	BIFANG_SHARED_EPOCH,	/* a random number for each start (storage/local_cache.c) */
	BIFANG_SHARED_KINDS
} BifangSharedKind;

#define BIFANG_SHARED_ACTIVITY_BYTES 192 /* size of one foreign server's activity counters */

/* Reserves shared memory for all counters. Called before the server creates it. */
extern void bifang_shared_request(void);
/*
 * Attaches to all counters. Called once shared memory exists, also when the server restarts after a
 * crash.
 */
extern void bifang_shared_attach_all(void);
/* Returns the shared counters of a kind, which begin at 0. NULL: the library is not preloaded. */
extern void *bifang_shared(BifangSharedKind kind);
extern Size bifang_shared_bytes(BifangSharedKind kind);

#endif
