/*
 * pg/server/shared.h: the few counters that all backends of a cluster share.
 *
 * A preloaded library reserves their space. Otherwise they come out of the memory that the server
 * keeps spare, which a full lock table can use up, so every user must be able to do without them.
 */
#ifndef BIFANG_PG_SERVER_SHARED_H
#define BIFANG_PG_SERVER_SHARED_H

#include "postgres.h"

#include "port/atomics.h"

typedef enum BifangSharedKind
{
	BIFANG_SHARED_ONCE,		/* once.c */
	BIFANG_SHARED_STASHES,	/* stashes.c */
	BIFANG_SHARED_THREADS,	/* threads.c */
	BIFANG_SHARED_CHANGED,	/* changed.c */
	BIFANG_SHARED_ACTIVITY, /* activity.c */
	BIFANG_SHARED_LOADS,	/* scan/source/key_index.c */
	BIFANG_SHARED_KINDS
} BifangSharedKind;

#define BIFANG_SHARED_ACTIVITY_BYTES 192 /* for each server */

/* For a preloaded library: reserves the larger sizes, before the server makes its shared memory. */
extern void bifang_shared_request(void);
/* Called once that memory exists, also when the server starts over after a crash. */
extern void bifang_shared_attach_all(void);
/* The counters of that kind, which begin at 0. NULL: there is no memory for them, which is logged
 * once in each backend. Raises no error. */
extern void *bifang_shared(BifangSharedKind kind);
extern Size bifang_shared_bytes(BifangSharedKind kind);

#endif
