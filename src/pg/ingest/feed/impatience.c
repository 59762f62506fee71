/*
 * pg/ingest/feed/impatience.c: see impatience.h.
 */
#include "pg/ingest/feed/impatience.h"

#include "storage/proc.h"
#include "utils/guc.h"

#include "pg/catalog/restoring.h"
#include "pg/server/attempt.h"
#include "pg/server/sql.h"

/* Long enough for a server's short locks, and for short queries of a mirror that must be altered.
 */
#define WORKER_QUEUE_MS 100

typedef struct Impatient
{
	void (*work)(void *arg);
	void *arg;
} Impatient;

/* If its wait closes a cycle, it finds that at once. If the application's wait does, it has left
 * the queue before the application looks for a deadlock. */
static void
work_impatiently(void *arg)
{
	const Impatient *i = arg;
	int level = NewGUCNestLevel();

	bifang_capture_set("lock_timeout",
					   psprintf("%d", Max(Min(WORKER_QUEUE_MS, DeadlockTimeout / 2), 1)));
	bifang_capture_set("deadlock_timeout", "1");
	i->work(i->arg);
	AtEOXact_GUC(true, level);
}

bool
bifang_ingest_or_give_way(void (*work)(void *arg), void *arg)
{
	ErrorData *error = bifang_attempt(work_impatiently, &(Impatient){work, arg});

	if (error != NULL && error->sqlerrcode != ERRCODE_LOCK_NOT_AVAILABLE &&
		error->sqlerrcode != ERRCODE_T_R_DEADLOCK_DETECTED)
		ReThrowError(error);
	return error == NULL;
}

bool
bifang_awaits_rows_of_dump(Oid relid)
{
	const BifangRestoring *r = bifang_restoring_find(relid);

	return r != NULL && r->loader != 0;
}
