/*
 * pg/server/stashes.h: the caches that all backends share.
 *
 * Each is a segment of dynamic shared memory. The first
 * backend that wants one makes it, of the size that a setting may say; it lasts until the server
 * stops or starts over after a crash.
 */
#ifndef BIFANG_PG_SERVER_STASHES_H
#define BIFANG_PG_SERVER_STASHES_H

#include "postgres.h"

#include "base/stash.h"

typedef enum BifangStashKind
{
	BIFANG_STASH_PREDICATES,
	BIFANG_STASH_LEASES, /* only for bifang_share_leases */
	BIFANG_STASH_AGGREGATES,
	BIFANG_STASH_KINDS
} BifangStashKind;

/* Mapped until the process ends. NULL: it is switched off, or the system has no memory for it,
 * which is logged. */
extern BfStash *bifang_stash(BifangStashKind kind);
/* Lets this process share temporary credentials (net/lease.h) with all others, so that a new
 * session or worker need not log in again. Call it before such a login is used. */
extern void bifang_share_leases(void);
/* Overwrites the caches that may have values of rows. False: one was in use; call it again. */
extern bool bifang_stashes_wipe(void);

#endif
