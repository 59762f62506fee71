/*
 * pg/server/shared.c: see shared.h.
 */
#include "pg/server/shared.h"

#include "storage/lwlock.h"
#include "storage/shmem.h"

static const struct
{
	const char *name;
	int n; /* of pg_atomic_uint32 */
} kinds[BIFANG_SHARED_KINDS] = {
	[BIFANG_SHARED_ONCE] = {"bifang said once", 4096},
	[BIFANG_SHARED_STASHES] = {"bifang caches", 6},
	[BIFANG_SHARED_THREADS] = {"bifang threads", 1},
	[BIFANG_SHARED_CHANGED] = {"bifang changed tables", 2 + 2 * 65536},
	[BIFANG_SHARED_ACTIVITY] = {"bifang activity", 1024 * BIFANG_SHARED_ACTIVITY_BYTES / 4},
	[BIFANG_SHARED_LOADS] = {"bifang loaded keys", 1},
	[BIFANG_SHARED_OUTAGES] = {"bifang outages", 192},
	[BIFANG_SHARED_KEEPER] = {"bifang lease keeper", 8},
	[BIFANG_SHARED_EPOCH] = {"bifang local cache", 64},
};

static pg_atomic_uint32 *attached[BIFANG_SHARED_KINDS];

Size
bifang_shared_bytes(BifangSharedKind kind)
{
	return (Size) kinds[kind].n * sizeof(pg_atomic_uint32);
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

void *
bifang_shared(BifangSharedKind kind)
{
	return attached[kind];
}

void
bifang_shared_request(void)
{
	for (BifangSharedKind kind = 0; kind < BIFANG_SHARED_KINDS; kind++)
		RequestAddinShmemSpace(CACHELINEALIGN(bifang_shared_bytes(kind)));
}

void
bifang_shared_attach_all(void)
{
	for (BifangSharedKind kind = 0; kind < BIFANG_SHARED_KINDS; kind++)
		attach(kind);
}
