/*
 * pg/server/host.c: see host.h.
 */
#include "pg/server/host.h"

#include <locale.h>
#include <time.h>
#include <unistd.h>

#include "access/xact.h"
#include "lib/ilist.h"
#include "miscadmin.h"
#include "storage/lock.h"
#include "utils/memutils.h"
#include "utils/timestamp.h"

#include "base/notices.h"
#include "pg/server/error.h"
#include "pg/server/host_internal.h"

/* NULL in the backend itself. */
static _Thread_local const atomic_bool *thread_cancelled;

/* The backend changes the locale of the process for moments, as when it checks lc_numeric. A thread
 * that followed it would read "1.5" as 1. */
static locale_t c_locale;
static bool interrupts_deferred;

/* How often the watched lock's queue is looked at. */
#define WATCH_MS 50

static struct
{
	LOCKTAG lock;
	bool *gave_way; /* NULL: no lock is watched */
	TimestampTz looked_at;
} watch;

void
bifang_host_init(void)
{
	c_locale = newlocale(LC_ALL_MASK, "C", (locale_t) 0);
	if (c_locale == (locale_t) 0)
		ereport(ERROR,
				(errcode(ERRCODE_OUT_OF_MEMORY), errmsg("could not create locale \"C\": %m")));
}

void
bifang_host_on_thread(const atomic_bool *cancelled)
{
	thread_cancelled = cancelled;
	uselocale(c_locale);
}

void
bifang_host_defer_interrupts(bool deferred)
{
	interrupts_deferred = deferred;
}

bool
bifang_host_is_on_thread(void)
{
	return thread_cancelled != NULL;
}

static int64_t
host_now_us(const BfHost *h)
{
	struct timespec ts;

	(void) h;
	clock_gettime(CLOCK_REALTIME, &ts);
	return (int64_t) ts.tv_sec * 1000000 + ts.tv_nsec / 1000;
}

static BfStatus
host_random(const BfHost *h, void *buf, size_t len, BfError *err)
{
	(void) h;
	if (thread_cancelled != NULL ? getentropy(buf, len) != 0 : !pg_strong_random(buf, len))
		return bf_error(err, BF_ERR_HOST, "could not generate random bytes");
	return BF_OK;
}

void
bifang_host_watch_lock(const LOCKTAG *lock, bool *gave_way)
{
	watch.gave_way = lock != NULL ? gave_way : NULL;
	if (lock != NULL)
		watch.lock = *lock;
}

static void
cancel_for_waiters(void)
{
	const TimestampTz now = GetCurrentTimestamp();

	if (now >= watch.looked_at && !TimestampDifferenceExceeds(watch.looked_at, now, WATCH_MS))
		return;
	watch.looked_at = now;
	if (!LockHasWaiters(&watch.lock, ShareUpdateExclusiveLock, false))
		return;
	*watch.gave_way = true;
	QueryCancelPending = true;
	InterruptPending = true;
}

/* A cancel and a termination stop the core and are raised by its caller. Other interrupts, such as
 * barriers, recovery conflicts and the check of the client's connection, are served here, because
 * most of them let the work go on. Where interrupts are held off, nothing stops. */
bool
bifang_host_cancelled(const BfHost *h)
{
	(void) h;
	if (thread_cancelled != NULL)
		return atomic_load_explicit(thread_cancelled, memory_order_relaxed);
	if (unlikely(watch.gave_way != NULL) && INTERRUPTS_CAN_BE_PROCESSED())
		cancel_for_waiters();
	if (likely(!InterruptPending) || !INTERRUPTS_CAN_BE_PROCESSED())
		return false;
	if (!QueryCancelPending && !ProcDiePending && !interrupts_deferred && IsTransactionState())
		bifang_serve_interrupts();
	return QueryCancelPending || ProcDiePending;
}

static BfHost host = {
	.mem_alloc = bifang_host_alloc,
	.mem_free = bifang_host_free,
	.open = bifang_host_open,
	.close = bifang_host_close,
	.file_size = bifang_host_file_size,
	.data_end = bifang_host_data_end,
	.read_at = bifang_host_read_at,
	.write_at = bifang_host_write_at,
	.truncate = bifang_host_truncate,
	.sync = bifang_host_sync,
	.copy_range = bifang_host_copy_range,
	.stat = bifang_host_stat,
	.list = bifang_host_list,
	.mkdirs = bifang_host_mkdirs,
	.rename = bifang_host_rename,
	.rename_new = bifang_host_rename_new,
	.unlink = bifang_host_unlink,
	.rmdir = bifang_host_rmdir,
	.sync_dir = bifang_host_sync_dir,
	.now_us = host_now_us,
	.random = host_random,
	.cancelled = bifang_host_cancelled,
};

BfHost *
bifang_host_to_extend(void)
{
	return &host;
}

const BfHost *
bifang_host(void)
{
	return &host;
}

/* The callback that a memory context holds for an arena. It lives in the context; all are listed,
 * so that an arena freed by hand finds its own. */
typedef struct ArenaHolder
{
	MemoryContextCallback callback;
	dlist_node node;
	BfArena *arena; /* NULL: freed before */
} ArenaHolder;

static dlist_head holders = DLIST_STATIC_INIT(holders);

static void
holder_free(void *arg)
{
	ArenaHolder *holder = arg;
	BfArena *a = holder->arena;

	if (a == NULL)
		return;
	holder->arena = NULL;
	dlist_delete(&holder->node);
	bf_arena_free(a);
}

BfArena *
bifang_arena(MemoryContext cxt, const char *name, size_t bytes_max)
{
	return bifang_arena_of_host(&host, cxt, name, bytes_max);
}

BfArena *
bifang_arena_of_host(const BfHost *h, MemoryContext cxt, const char *name, size_t bytes_max)
{
	ArenaHolder *holder = MemoryContextAllocZero(cxt, sizeof *holder);

	holder->arena = bf_arena_new(h, name, bytes_max);
	if (holder->arena == NULL)
		ereport(ERROR, (errcode(ERRCODE_OUT_OF_MEMORY), errmsg("out of memory")));
	dlist_push_head(&holders, &holder->node);
	holder->callback.func = holder_free;
	holder->callback.arg = holder;
	MemoryContextRegisterResetCallback(cxt, &holder->callback);
	return holder->arena;
}

void
bifang_arena_free(BfArena *a)
{
	dlist_iter iter;

	if (a == NULL)
		return;
	dlist_foreach(iter, &holders)
	{
		ArenaHolder *holder = dlist_container(ArenaHolder, node, iter.cur);

		if (holder->arena == a)
		{
			holder_free(holder);
			return;
		}
	}
	Assert(false); /* not made by bifang_arena, or freed before */
}

void *
bifang_copy_bytes(const void *from, Size bytes)
{
	return memcpy(palloc(bytes), from, bytes);
}

char *
bifang_arena_last_text(BfArena *a, const BfBuffer *text)
{
	char *copy = pnstrdup(text->len > 0 ? (const char *) text->data : "", text->len);

	bifang_arena_free(a);
	return copy;
}

static BifangScratch
enter(MemoryContext cxt)
{
	return (BifangScratch){cxt, MemoryContextSwitchTo(cxt)};
}

BifangScratch
bifang_scratch_begin(const char *name)
{
	return enter(AllocSetContextCreateInternal(CurrentMemoryContext, name, ALLOCSET_DEFAULT_SIZES));
}

BifangScratch
bifang_scratch_begin_small(const char *name)
{
	return enter(AllocSetContextCreateInternal(CurrentMemoryContext, name, ALLOCSET_SMALL_SIZES));
}

void
bifang_scratch_end(BifangScratch scratch)
{
	MemoryContextSwitchTo(scratch.caller);
	MemoryContextDelete(scratch.cxt);
}

BfRefusal *
bifang_refusal(void)
{
	static BfRefusal refusal;

	if (refusal.arena == NULL)
		refusal.arena = bifang_arena(TopMemoryContext, "refusal", BIFANG_ARENA_MAX_METADATA);
	bf_arena_reset(refusal.arena);
	refusal.message = NULL;
	return &refusal;
}

static BfNotices notices;

BfNotices *
bifang_notices(void)
{
	if (notices.arena == NULL)
		notices.arena = bifang_arena(TopMemoryContext, "notices", BIFANG_ARENA_MAX_METADATA);
	bf_arena_reset(notices.arena);
	notices = (BfNotices){notices.arena};
	return &notices;
}

void
bifang_send_notices(int elevel)
{
	if (notices.has_failed)
		ereport(ERROR, (errcode(ERRCODE_OUT_OF_MEMORY), errmsg("out of memory")));
	for (const BfNotice *n = notices.first; n != NULL; n = n->next)
		ereport(elevel,
				(errmsg("%s", n->message), n->detail != NULL ? errdetail("%s", n->detail) : 0,
				 n->hint != NULL ? errhint("%s", n->hint) : 0));
}
