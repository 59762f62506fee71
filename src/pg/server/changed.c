/*
 * pg/server/changed.c: see changed.h.
 */
#include "pg/server/changed.h"

#include "access/xact.h"
#include "common/hashfn.h"
#include "miscadmin.h"
#include "nodes/bitmapset.h"
#include "utils/memutils.h"

#include "pg/server/shared.h"

static Bitmapset *noted = NULL; /* places of counters; in TopTransactionContext */
static bool wrote = false;

/* The tables of a database have consecutive numbers, and so get different counters. */
static int
place_of(Oid database, int64 table_id)
{
	const uint64 n = bifang_shared_bytes(BIFANG_SHARED_CHANGED) / sizeof(pg_atomic_uint32);

	return (int) ((murmurhash32(database) + (uint64) table_id) % n);
}

void
bifang_changed_note(int64 table_id)
{
	MemoryContext caller;

	if (bifang_shared(BIFANG_SHARED_CHANGED) == NULL)
		return;
	caller = MemoryContextSwitchTo(TopTransactionContext);
	noted = bms_add_member(noted, place_of(MyDatabaseId, table_id));
	MemoryContextSwitchTo(caller);
}

void
bifang_changed_notify(int64 table_id)
{
	pg_atomic_uint32 *counters = bifang_shared(BIFANG_SHARED_CHANGED);

	if (counters != NULL)
		(void) pg_atomic_fetch_add_u32(&counters[place_of(MyDatabaseId, table_id)], 1);
}

uint32
bifang_changed_count(Oid database, int64 table_id)
{
	pg_atomic_uint32 *counters = bifang_shared(BIFANG_SHARED_CHANGED);

	return pg_atomic_read_u32(&counters[place_of(database, table_id)]);
}

static void
raise_counters(void)
{
	pg_atomic_uint32 *counters = bifang_shared(BIFANG_SHARED_CHANGED);

	for (int at = bms_next_member(noted, -1); at >= 0; at = bms_next_member(noted, at))
		(void) pg_atomic_fetch_add_u32(&counters[at], 1);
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
