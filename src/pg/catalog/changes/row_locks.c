/*
 * pg/catalog/changes/row_locks.c: see row_locks.h.
 */
#include "pg/catalog/changes/row_locks.h"

#include "access/table.h"
#include "access/tableam.h"
#include "access/xact.h"
#include "miscadmin.h"
#include "storage/procarray.h"
#include "utils/snapmgr.h"
#include "utils/xid8.h"

#include "pg/catalog/rows/rows.h"
#include "pg/server/host.h"
#include "pg/server/version.h"

enum
{
	LOCK_TABLE = 1,
	LOCK_SOURCE,
	LOCK_ROW,
	LOCK_HOLDER,
	LOCK_EXCLUSIVE,
	LOCK_NATTS = LOCK_EXCLUSIVE
};

struct BifangRowLocks
{
	Relation rel;
	Relation by_row;
	MemoryContext cxt;
	BifangInserter *inserter; /* NULL before the first lock */
	BifangRowLock own;		  /* the strongest of this transaction on the last row that had one */
};

BifangRowLocks *
bifang_row_locks_open(void)
{
	return BIFANG_NEW(BifangRowLocks, bifang_rows_open("row_lock", RowExclusiveLock),
					  index_open(bifang_rows_relid("row_lock_idx"), AccessShareLock),
					  CurrentMemoryContext);
}

void
bifang_row_locks_close(BifangRowLocks *l)
{
	if (l->inserter != NULL)
		bifang_inserter_end(l->inserter);
	index_close(l->by_row, AccessShareLock);
	table_close(l->rel, l->inserter != NULL ? NoLock : RowExclusiveLock);
}

static BifangRowLock
lock_of(const BifangRowLocks *l, HeapTuple tuple)
{
	Datum values[LOCK_NATTS];
	bool nulls[LOCK_NATTS];

	bifang_rows_read(l->rel, tuple, LOCK_NATTS, values, nulls);
	return (BifangRowLock){DatumGetInt64(values[BIFANG_SLOT(LOCK_TABLE)]),
						   DatumGetInt64(values[BIFANG_SLOT(LOCK_SOURCE)]),
						   DatumGetInt64(values[BIFANG_SLOT(LOCK_ROW)]),
						   DatumGetFullTransactionId(values[BIFANG_SLOT(LOCK_HOLDER)]),
						   DatumGetBool(values[BIFANG_SLOT(LOCK_EXCLUSIVE)])};
}

/* Does the lock's holder still run? A copied lock can be so old that its 32-bit id was reused. */
static bool
counts(const BifangRowLock *lock)
{
	const uint64 age = U64FromFullTransactionId(ReadNextFullTransactionId()) -
					   U64FromFullTransactionId(lock->holder);

	return age <= PG_INT32_MAX && TransactionIdIsInProgress(XidFromFullTransactionId(lock->holder));
}

static bool
covers(const BifangRowLock *own, const BifangRowLock *wanted)
{
	return own->table_id == wanted->table_id && own->source == wanted->source &&
		   own->row == wanted->row && own->exclusive >= wanted->exclusive &&
		   TransactionIdIsCurrentTransactionId(XidFromFullTransactionId(own->holder));
}

/* A dirty snapshot would hide the transaction's own locks, whose tuples it has deleted. */
List *
bifang_row_locks_of_others(BifangRowLocks *l, int64 table_id, int64 source, int64 low, int64 high)
{
	List *found = NIL;
	SnapshotData not_dead;
	ScanKeyData keys[4];
	BifangRows rows;
	HeapTuple tuple;

	InitNonVacuumableSnapshot(not_dead, GlobalVisTestFor(l->rel));
	bifang_rows_key_int8(&keys[0], LOCK_TABLE, table_id);
	bifang_rows_key_int8(&keys[1], LOCK_SOURCE, source);
	bifang_rows_key_between(&keys[2], LOCK_ROW, low, high);
	rows = bifang_rows_begin_on(l->rel, l->by_row, &not_dead, lengthof(keys), keys);
	while ((tuple = bifang_rows_next(&rows)) != NULL)
	{
		const BifangRowLock held = lock_of(l, tuple);

		if (!counts(&held))
			continue;
		if (!TransactionIdIsCurrentTransactionId(XidFromFullTransactionId(held.holder)))
			found = lappend(found, bifang_copy_bytes(&held, sizeof held));
		else if (!covers(&l->own, &held))
			l->own = held;
	}
	bifang_rows_end(&rows);
	return found;
}

TransactionId
bifang_row_locks_blocker(BifangRowLocks *l, const BifangRowLock *wanted)
{
	List *others =
		bifang_row_locks_of_others(l, wanted->table_id, wanted->source, wanted->row, wanted->row);
	TransactionId rival = InvalidTransactionId;

	for (int i = 0; i < list_length(others) && !TransactionIdIsValid(rival); i++)
	{
		const BifangRowLock *held = list_nth(others, i);

		if (held->exclusive || wanted->exclusive)
			rival = XidFromFullTransactionId(held->holder);
	}
	list_free_deep(others);
	return rival;
}

static ItemPointerData
insert(BifangRowLocks *l, const BifangRowLock *lock, FullTransactionId holder, CommandId cid)
{
	Datum values[LOCK_NATTS] = {Int64GetDatum(lock->table_id), Int64GetDatum(lock->source),
								Int64GetDatum(lock->row), FullTransactionIdGetDatum(holder),
								BoolGetDatum(lock->exclusive)};
	bool nulls[LOCK_NATTS] = {false};

	if (l->inserter == NULL)
	{
		MemoryContext caller = MemoryContextSwitchTo(l->cxt);

		l->inserter = bifang_inserter_begin(l->rel);
		MemoryContextSwitchTo(caller);
	}
	return bifang_inserter_put(l->inserter, values, nulls, cid);
}

/* A second tuple for a lock would slow every later search. A command cannot delete its own tuple,
 * so the delete is the next command's. */
void
bifang_row_locks_take(BifangRowLocks *l, const BifangRowLock *wanted)
{
	const CommandId cid = GetCurrentCommandId(true);
	ItemPointerData tid;

	if (covers(&l->own, wanted))
		return;
	tid = insert(l, wanted, GetCurrentFullTransactionId(), cid);
	if (bifang_heap_delete(l->rel, &tid, cid + 1, true) != TM_Ok)
		elog(ERROR, "could not delete the tuple of a row lock");
}

List *
bifang_row_locks_held(BifangRowLocks *l, int64 table_id)
{
	List *held = NIL;
	SnapshotData dirty;
	ScanKeyData key;
	BifangRows rows;
	HeapTuple tuple;

	InitDirtySnapshot(dirty);
	bifang_rows_key_int8(&key, LOCK_TABLE, table_id);
	rows = bifang_rows_begin_on(l->rel, l->by_row, &dirty, 1, &key);
	while ((tuple = bifang_rows_next(&rows)) != NULL)
	{
		const BifangRowLock lock = lock_of(l, tuple);
		const TransactionId writer = HeapTupleHeaderGetXmin(tuple->t_data);

		CHECK_FOR_INTERRUPTS();
		if (counts(&lock))
			held = lappend(held, bifang_copy_bytes(&lock, sizeof lock));
		else if (writer != XidFromFullTransactionId(lock.holder) &&
				 !TransactionIdIsCurrentTransactionId(writer))
			bifang_rows_delete(l->rel, &tuple->t_self);
	}
	bifang_rows_end(&rows);
	return held;
}

void
bifang_row_locks_copy(BifangRowLocks *l, const BifangRowLock *at_new_place)
{
	(void) insert(l, at_new_place, at_new_place->holder, GetCurrentCommandId(true));
}

void
bifang_row_locks_drop(int64 table_id)
{
	bifang_rows_delete_of("row_lock", "row_lock_idx", table_id);
}
