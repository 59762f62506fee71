/*
 * pg/server/shared.c: see shared.h.
 */
#include "pg/server/shared.h"

#include "miscadmin.h"
#include "storage/lwlock.h"
#include "storage/shmem.h"

/* After an update, backends with the old library and with the new one run side by side. So a name
 * changes with the meaning of its counters, and the first also with the form of a stash's content.
 */
static const struct
{
	const char *name;
	int n;			 /* of pg_atomic_uint32 */
	int n_preloaded; /* 0: the same */
} kinds[BIFANG_SHARED_KINDS] = {
	[BIFANG_SHARED_ONCE] = {"bifang said once", 256, 4096},
	[BIFANG_SHARED_STASHES] = {"bifang caches, form 3", 8},
	[BIFANG_SHARED_THREADS] = {"bifang threads", 1},
	[BIFANG_SHARED_CHANGED] = {"bifang changed tables", 1024, 65536},
	[BIFANG_SHARED_ACTIVITY] = {"bifang activity", 32 * BIFANG_SHARED_ACTIVITY_BYTES / 4,
								1024 * BIFANG_SHARED_ACTIVITY_BYTES / 4},
	[BIFANG_SHARED_LOADS] = {"bifang loaded keys", 1},
	[BIFANG_SHARED_OUTAGES] = {"bifang outages", 192},
};

static bool preloaded = false;
static pg_atomic_uint32 *attached[BIFANG_SHARED_KINDS];

Size
bifang_shared_bytes(BifangSharedKind kind)
{
	return (Size) Max(kinds[kind].n, preloaded ? kinds[kind].n_preloaded : 0) *
		   sizeof(pg_atomic_uint32);
}

static void
attach(BifangSharedKind kind)
{
	pg_atomic_uint32 *counters;
	bool found;

	LWLockAcquire(AddinShmemInitLock, LW_EXCLUSIVE);
	counters = ShmemInitStruct(kinds[kind].name, bifang_shared_bytes(kind), &found);
	for (Size i = 0; i < bifang_shared_bytes(kind) / sizeof *counters && !found; i++)
		pg_atomic_init_u32(&counters[i], 0);
	LWLockRelease(AddinShmemInitLock);
	attached[kind] = counters;
}

/* A subtransaction is impossible in parallel mode, and the error leaves only our lock behind. */
static void
try_to_attach(BifangSharedKind kind)
{
	MemoryContext cxt = CurrentMemoryContext;
	uint32 holdoff = InterruptHoldoffCount;

	PG_TRY();
	{
		attach(kind);
	}
	PG_CATCH();
	{
		MemoryContextSwitchTo(cxt);
		FlushErrorState();
		InterruptHoldoffCount = holdoff;
		if (LWLockHeldByMe(AddinShmemInitLock))
		{
			HOLD_INTERRUPTS();
			LWLockRelease(AddinShmemInitLock);
		}
		HOLD_INTERRUPTS();
		ereport(LOG, (errcode(ERRCODE_OUT_OF_MEMORY),
					  errmsg("no shared memory is left for \"%s\"", kinds[kind].name),
					  errhint("Add bifang_fdw to shared_preload_libraries.")));
		RESUME_INTERRUPTS();
	}
	PG_END_TRY();
}

void *
bifang_shared(BifangSharedKind kind)
{
	static bool tried[BIFANG_SHARED_KINDS];

	if (attached[kind] == NULL && !tried[kind])
	{
		tried[kind] = true;
		try_to_attach(kind);
	}
	return attached[kind];
}

void
bifang_shared_request(void)
{
	preloaded = true;
	for (BifangSharedKind kind = 0; kind < BIFANG_SHARED_KINDS; kind++)
		RequestAddinShmemSpace(CACHELINEALIGN(bifang_shared_bytes(kind)));
}

void
bifang_shared_attach_all(void)
{
	for (BifangSharedKind kind = 0; kind < BIFANG_SHARED_KINDS; kind++)
		attach(kind);
}
