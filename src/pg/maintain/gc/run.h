/*
 * pg/maintain/gc/run.h: the state and the failures of one run of garbage removal, in one
 * transaction.
 *
 * A run does not end at a failure. It goes on with the work that does not depend on the failed
 * part, and skips a server that has once failed to answer.
 */
#ifndef BIFANG_PG_MAINTAIN_GC_RUN_H
#define BIFANG_PG_MAINTAIN_GC_RUN_H

#include "postgres.h"

#include "utils/hsearch.h"

#include "base/status.h"
#include "pg/catalog/work/queue.h"

typedef struct BifangGarbageRun
{
	MemoryContext cxt;
	FullTransactionId horizon; /* the oldest transaction that any snapshot still needs */
	HTAB *named;			   /* the referenced files; NULL until something is to be removed */
	List *strays;			   /* queued files that belong to no table yet (file_queue.c) */
	List *silent;			   /* servers that have not answered */
	ErrorData *failure;		   /* the first outage, or else the first failure; NULL = none */
	int64 removed;
	bool removed_objects; /* objects of a table in a store were removed */
} BifangGarbageRun;

/* Begins a round of garbage removal, whose state lives in the current memory context. */
extern BifangGarbageRun bifang_garbage_run(void);
/* Returns the set of the files that the catalog's rows reference (named.c). */
extern HTAB *bifang_garbage_referenced(BifangGarbageRun *run);

/* True if no snapshot of this cluster can still reach the queued path. */
extern bool bifang_garbage_is_invisible(const BifangGarbageRun *run, const BifangGarbage *g);
/* Has the path been queued for bifang.garbage_grace? Every queued path waits for this, so that
 * backups of that age can be restored. */
extern bool bifang_garbage_has_waited(const BifangGarbage *g);
/* Locks rows of the queue (BifangGarbage *), and returns those whose paths may be removed now.
 * Moves the beginning of the recovery window (pg/catalog/work/window.h) past them. */
extern List *bifang_garbage_take(List *due);

/*
 * Notes a failure and reports it at `elevel`. A cancel, a lack of memory or a store's outage is
 * raised as an error instead.
 */
extern void bifang_garbage_failed(BifangGarbageRun *run, int elevel, const BfError *err);
/* Calls `work`, which needs the store of `path` on that server. False: it has failed, with a
 * warning, or was not tried. */
extern bool bifang_garbage_try_in_store(BifangGarbageRun *run, Oid serverid, const char *path,
										void (*work)(void *arg), void *arg);

#endif
