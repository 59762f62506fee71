/*
 * pg/server/changed.c: see changed.h.
 */
#include "pg/server/changed.h"

#include <signal.h>

#include "access/xact.h"
#include "common/hashfn.h"
#include "miscadmin.h"
#include "nodes/bitmapset.h"
#include "utils/memutils.h"

#include "pg/server/settings.h"
#include "pg/server/shared.h"

#define ALARMS_PER_FLUSH 16
/* The most that one transaction adds, so that it cannot take a counter all the way around. */
#define BYTES_MAX ((int64) 1 << 30)

typedef struct Counters
{
	pg_atomic_uint32 changes;
	pg_atomic_uint32 bytes;
} Counters;

typedef struct Shared
{
	pg_atomic_uint32 scheduler; /* its process id, or 0 */
	pg_atomic_uint32 alarms;
	Counters tables[];
} Shared;

static Bitmapset *noted = NULL; /* places of counters; in TopTransactionContext */
static bool wrote = false;

static Shared *
shared(void)
{
	return bifang_shared(BIFANG_SHARED_CHANGED);
}

/* The tables of a database have consecutive numbers, and so get different counters. */
static int
place_of(Oid database, int64 table_id)
{
	const uint64 n =
		(bifang_shared_bytes(BIFANG_SHARED_CHANGED) - sizeof(Shared)) / sizeof(Counters);

	return (int) ((murmurhash32(database) + (uint64) table_id) % n);
}

static Counters *
counters_of(Oid database, int64 table_id)
{
	return &shared()->tables[place_of(database, table_id)];
}

void
bifang_changed_note(int64 table_id)
{
	MemoryContext caller;

	if (shared() == NULL)
		return;
	caller = MemoryContextSwitchTo(TopTransactionContext);
	noted = bms_add_member(noted, place_of(MyDatabaseId, table_id));
	MemoryContextSwitchTo(caller);
}

void
bifang_changed_notify(int64 table_id)
{
	if (shared() != NULL)
		(void) pg_atomic_fetch_add_u32(&counters_of(MyDatabaseId, table_id)->changes, 1);
}

uint32
bifang_changed_count(Oid database, int64 table_id)
{
	return pg_atomic_read_u32(&counters_of(database, table_id)->changes);
}

static void
raise_counters(void)
{
	for (int at = bms_next_member(noted, -1); at >= 0; at = bms_next_member(noted, at))
		(void) pg_atomic_fetch_add_u32(&shared()->tables[at].changes, 1);
}

void
bifang_changed_before_commit(void)
{
	wrote = TransactionIdIsValid(GetTopTransactionIdIfAny());
}

void
bifang_changed_end(bool kept)
{
	if (noted != NULL && wrote && kept)
		raise_counters();
	noted = NULL;
	wrote = false;
}

void
bifang_changed_add_bytes(int64 table_id, int64 bytes)
{
	const int64 step = Min((int64) bifang_worker_commit_kb * 1024 / ALARMS_PER_FLUSH, BYTES_MAX);
	uint32 before;

	if (shared() == NULL || bytes <= 0)
		return;
	before = pg_atomic_fetch_add_u32(&counters_of(MyDatabaseId, table_id)->bytes,
									 (int32) Min(bytes, BYTES_MAX));
	if (before % step + bytes < step)
		return;
	(void) pg_atomic_fetch_add_u32(&shared()->alarms, 1);
	bifang_changed_wake_scheduler();
}

uint32
bifang_changed_bytes(Oid database, int64 table_id)
{
	return pg_atomic_read_u32(&counters_of(database, table_id)->bytes);
}

uint32
bifang_changed_alarms(void)
{
	return pg_atomic_read_u32(&shared()->alarms);
}

void
bifang_changed_set_scheduler(int pid)
{
	pg_atomic_write_u32(&shared()->scheduler, (uint32) pid);
}

void
bifang_changed_wake_scheduler(void)
{
	const pid_t pid = (pid_t) pg_atomic_read_u32(&shared()->scheduler);

	if (pid != 0)
		(void) kill(pid, SIGUSR1);
}
