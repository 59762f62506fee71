/*
 * pg/table/ledger/locks.c: see locks.h.
 *
 * A ledger's holder has ExclusiveLock on its tag. A reservation is ShareLock on a second tag. A
 * writer that has claimed the ledger probes that tag, and lets go at once if it is reserved.
 */
#include "pg/table/ledger/locks.h"

#include "common/hashfn.h"
#include "access/htup_details.h"
#include "catalog/pg_database.h"
#include "miscadmin.h"
#include "utils/syscache.h"
#include "storage/lmgr.h"
#include "storage/lock.h"
#include "storage/proc.h"
#include "utils/resowner.h"

#include "pg/server/changed.h"
#include "pg/server/version.h"

#define LOCK_LEDGER 0xBF01
#define LOCK_TABLE 0xBF02
#define LOCK_UUID 0xBF03
#define LOCK_NUMBERING 0xBF08
#define LOCK_WORKER 0xBF04
#define LOCK_RECOVERY 0xBF05
#define LOCK_RESERVATION 0xBF06
#define LOCK_ROWS 0xBF10
#define LOCK_LANE 0xBF11
#define LOCK_ROW 0xBF12
#define LOCK_ALL_ROWS 0xBF20
#define LOCK_STATEMENT 0xBF13
#define LOCK_KEY 0xBF14
#define LOCK_KEY_GROUPS 0xBF21
#define LOCK_KEY_SETS 0xBF22
#define LOCK_KEY_INDEX 0xBF15
#define LOCK_STAGING 0xBF16
#define LOCK_FEEDS 0xBF17
#define LOCK_FEED_FOLLOWER 0xBF18

/* The groups of a table's keys share this many locks. */
#define KEY_GROUP_LOCKS 16

static const LOCKMODE table_modes[] = {[BIFANG_TABLE_WRITE] = RowExclusiveLock,
									   [BIFANG_TABLE_MAINTAIN] = ShareUpdateExclusiveLock,
									   [BIFANG_TABLE_DROP] = AccessExclusiveLock};

/* Waits for a lock of the transaction. */
static void
acquire(LOCKTAG tag, LOCKMODE mode)
{
	(void) LockAcquire(&tag, mode, false, false);
}

/* The same, but without `wait` it returns false if another transaction is in the way. */
static bool
try_acquire(LOCKTAG tag, LOCKMODE mode, bool wait)
{
	return LockAcquire(&tag, mode, false, !wait) != LOCKACQUIRE_NOT_AVAIL;
}

static void
release(LOCKTAG tag, LOCKMODE mode)
{
	LockRelease(&tag, mode, false);
}

static bool
holds(LOCKTAG tag, LOCKMODE mode)
{
	return bifang_lock_held(&tag, mode);
}

/* Could the lock be had at once? It is not kept. */
static bool
is_free(LOCKTAG tag, LOCKMODE mode, bool of_session)
{
	if (LockAcquire(&tag, mode, of_session, true) == LOCKACQUIRE_NOT_AVAIL)
		return false;
	LockRelease(&tag, mode, of_session);
	return true;
}

static LOCKTAG
tag_of(Oid database, uint64 number, uint16 kind)
{
	LOCKTAG tag;

	SET_LOCKTAG_ADVISORY(tag, database, (uint32) (number >> 32), (uint32) number, kind);
	return tag;
}

static LOCKTAG
ledger_tag(int64 ledger_id)
{
	return tag_of(MyDatabaseId, (uint64) ledger_id, LOCK_LEDGER);
}

static LOCKTAG
table_tag(int64 table_id)
{
	Assert(table_id > 0);
	return tag_of(MyDatabaseId, (uint64) table_id, LOCK_TABLE);
}

bool
bifang_lock_table(int64 table_id, BifangTableLock mode)
{
	LOCKTAG tag = table_tag(table_id);

	bifang_changed_note(table_id);
	if (mode == BIFANG_TABLE_DROP)
		bifang_changed_note(BIFANG_CHANGED_LIST);
	return LockAcquire(&tag, table_modes[mode], false, false) != LOCKACQUIRE_ALREADY_HELD;
}

bool
bifang_try_lock_table(int64 table_id, BifangTableLock mode)
{
	bifang_changed_note(table_id);
	return try_acquire(table_tag(table_id), table_modes[mode], false);
}

void
bifang_unlock_table(int64 table_id, BifangTableLock mode)
{
	release(table_tag(table_id), table_modes[mode]);
}

bool
bifang_table_has_waiters(int64 table_id)
{
	LOCKTAG tag = table_tag(table_id);

	return LockHasWaiters(&tag, table_modes[BIFANG_TABLE_MAINTAIN], false);
}

/* Trying a weak lock would not tell: newer servers let who holds one pass those that wait for it.
 */
bool
bifang_table_is_wanted_alone(Oid relid, int64 table_id)
{
	LOCKTAG tags[2] = {table_tag(table_id)};
	LockData *all = GetLockStatusData();
	bool wanted = false;

	SET_LOCKTAG_RELATION(tags[1], MyDatabaseId, relid);
	for (int i = 0; i < all->nelements; i++)
		for (int k = 0; k < (int) lengthof(tags); k++)
			wanted |= all->locks[i].waitLockMode >= ExclusiveLock &&
					  memcmp(&all->locks[i].locktag, &tags[k], sizeof tags[k]) == 0;
	pfree(all->locks);
	pfree(all);
	return wanted;
}

static LOCKTAG
numbering_tag(int64 table_id)
{
	Assert(table_id > 0);
	return tag_of(MyDatabaseId, (uint64) table_id, LOCK_NUMBERING);
}

void
bifang_numbering_begin(int64 table_id)
{
	acquire(numbering_tag(table_id), RowExclusiveLock);
}

void
bifang_numbering_end(int64 table_id)
{
	release(numbering_tag(table_id), RowExclusiveLock);
}

bool
bifang_numbering_is_idle(int64 table_id)
{
	return is_free(numbering_tag(table_id), ShareLock, false);
}

static LOCKTAG
reservation_tag(int64 ledger_id)
{
	return tag_of(MyDatabaseId, (uint64) ledger_id, LOCK_RESERVATION);
}

/* For the holder of the ledger. Whoever reserves it later waits for the holder. */
static bool
is_reserved_by_others(int64 ledger_id)
{
	return !is_free(reservation_tag(ledger_id), RowExclusiveLock, false);
}

bool
bifang_claim_ledger(int64 ledger_id)
{
	if (!try_acquire(ledger_tag(ledger_id), ExclusiveLock, false))
		return false;
	if (!is_reserved_by_others(ledger_id))
		return true;
	release(ledger_tag(ledger_id), ExclusiveLock);
	return false;
}

bool
bifang_lock_ledger(int64 ledger_id, bool wait)
{
	/* Once its writer has ended, others have a reserved ledger for moments only. */
	wait = wait || holds(reservation_tag(ledger_id), ShareLock);
	return try_acquire(ledger_tag(ledger_id), ExclusiveLock, wait);
}

void
bifang_unlock_ledger(int64 ledger_id)
{
	release(ledger_tag(ledger_id), ExclusiveLock);
}

void
bifang_reserve_ledger(int64 ledger_id)
{
	acquire(reservation_tag(ledger_id), ShareLock);
}

void
bifang_release_ledger(int64 ledger_id)
{
	release(reservation_tag(ledger_id), ShareLock);
}

/* Pairs that share a tag are only in each other's way more than they have to be. */
static LOCKTAG
pair_tag(int64 a, int64 b, uint16 kind)
{
	return tag_of(MyDatabaseId, (uint64) a << 32 | (uint32) b, kind);
}

void
bifang_lock_staging(int64 table_id)
{
	acquire(pair_tag(0, table_id, LOCK_STAGING), RowExclusiveLock);
}

static void
add_writers(BifangWriters *w, const VirtualTransactionId *holders, int n)
{
	w->ids = repalloc(w->ids, sizeof *w->ids * (Size) (w->n + n));
	for (int i = 0; i < n; i++)
	{
		w->has_unknown |= VirtualTransactionIdIsRecoveredPreparedXact(holders[i]);
		memcpy(&w->ids[w->n++], &holders[i], sizeof *w->ids);
	}
}

/* The staging lock is asked last, since its holder may give up the other one meanwhile. */
BifangWriters
bifang_table_file_writers(int64 table_id)
{
	LOCKTAG table = table_tag(table_id);
	LOCKTAG staging = pair_tag(0, table_id, LOCK_STAGING);
	BifangWriters w = {.ids = palloc(0)};
	VirtualTransactionId *holders;
	VirtualTransactionId own;
	int n;

	holders = GetLockConflicts(&table, table_modes[BIFANG_TABLE_MAINTAIN], &n);
	add_writers(&w, holders, n);
	holders = GetLockConflicts(&staging, ShareLock, &n);
	add_writers(&w, holders, n);
	GET_VXID_FROM_PGPROC(own, *MyProc);
	add_writers(&w, &own, bifang_lock_held(&staging, RowExclusiveLock) ? 1 : 0);
	return w;
}

static const struct
{
	uint16 kind;
	LOCKMODE mode;
} rows_locks[] = {[BIFANG_ROWS_CHANGE] = {LOCK_ROWS, RowExclusiveLock},
				  [BIFANG_ROWS_MOVE] = {LOCK_ROWS, ShareLock},
				  [BIFANG_ROWS_STATEMENT] = {LOCK_STATEMENT, RowExclusiveLock},
				  [BIFANG_ROWS_MOVE_UNCHANGED] = {LOCK_STATEMENT, ShareLock}};

/* Only its owner can release a lock. That of a move may be taken in a subtransaction, from which it
 * passes to the transaction and not to the statement's portal. */
static ResourceOwner
owner_of(BifangRowsLock mode)
{
	return mode == BIFANG_ROWS_MOVE || mode == BIFANG_ROWS_MOVE_UNCHANGED
			   ? CurTransactionResourceOwner
			   : CurrentResourceOwner;
}

bool
bifang_lock_rows(int64 table_id, BifangRowsLock mode, bool wait)
{
	ResourceOwner caller = CurrentResourceOwner;
	bool is_locked;

	bifang_changed_note(table_id);
	CurrentResourceOwner = owner_of(mode);
	is_locked =
		try_acquire(pair_tag(0, table_id, rows_locks[mode].kind), rows_locks[mode].mode, wait);
	CurrentResourceOwner = caller;
	return is_locked;
}

void
bifang_unlock_rows(int64 table_id, BifangRowsLock mode)
{
	ResourceOwner caller = CurrentResourceOwner;

	CurrentResourceOwner = owner_of(mode);
	release(pair_tag(0, table_id, rows_locks[mode].kind), rows_locks[mode].mode);
	CurrentResourceOwner = caller;
}

bool
bifang_rows_are_locked(int64 table_id, BifangRowsLock mode)
{
	return holds(pair_tag(0, table_id, rows_locks[mode].kind), rows_locks[mode].mode);
}

void
bifang_outlast_rows_holders(int64 table_id, BifangRowsLock mode)
{
	WaitForLockers(pair_tag(0, table_id, rows_locks[mode].kind), rows_locks[mode].mode, false);
}

uint64 *
bifang_rows_holders(int64 table_id, BifangRowsLock mode, int *n)
{
	LOCKTAG tag = pair_tag(0, table_id, rows_locks[mode].kind);
	VirtualTransactionId *holders = GetLockConflicts(&tag, rows_locks[mode].mode, n);
	uint64 *numbers = palloc(sizeof *numbers * (Size) *n);

	StaticAssertStmt(sizeof *holders == sizeof *numbers, "a virtual transaction id has 64 bits");
	memcpy(numbers, holders, sizeof *numbers * (Size) *n);
	pfree(holders);
	return numbers;
}

bool
bifang_table_is_in_use(int64 table_id)
{
	const LOCKTAG tags[] = {table_tag(table_id), pair_tag(0, table_id, LOCK_ROWS)};
	int n = 0;

	for (int i = 0; i < (int) lengthof(tags) && n == 0; i++)
		pfree(GetLockConflicts(&tags[i], AccessExclusiveLock, &n));
	return n > 0;
}

bool
bifang_claim_lane(int64 table_id, int64 lane)
{
	return try_acquire(pair_tag(lane, table_id, LOCK_LANE), ExclusiveLock, false);
}

void
bifang_release_lane(int64 table_id, int64 lane)
{
	release(pair_tag(lane, table_id, LOCK_LANE), ExclusiveLock);
}

void
bifang_latch_row(int64 table_id, int64 source, int64 row)
{
	acquire(pair_tag(0, table_id, LOCK_ALL_ROWS), RowExclusiveLock);
	acquire(pair_tag(source, row, LOCK_ROW), ExclusiveLock);
}

void
bifang_unlatch_row(int64 table_id, int64 source, int64 row)
{
	release(pair_tag(source, row, LOCK_ROW), ExclusiveLock);
	release(pair_tag(0, table_id, LOCK_ALL_ROWS), RowExclusiveLock);
}

void
bifang_latch_all_rows(int64 table_id)
{
	acquire(pair_tag(0, table_id, LOCK_ALL_ROWS), ExclusiveLock);
}

void
bifang_unlatch_all_rows(int64 table_id)
{
	release(pair_tag(0, table_id, LOCK_ALL_ROWS), ExclusiveLock);
}

static LOCKTAG
key_group_tag(int64 table_id, uint32 group)
{
	return pair_tag(group % KEY_GROUP_LOCKS, table_id, LOCK_KEY_GROUPS);
}

void
bifang_latch_key(int64 table_id, uint32 group, uint32 hash)
{
	acquire(key_group_tag(table_id, group), RowExclusiveLock);
	acquire(pair_tag(hash, table_id, LOCK_KEY), ExclusiveLock);
}

void
bifang_unlatch_key(int64 table_id, uint32 group, uint32 hash)
{
	release(pair_tag(hash, table_id, LOCK_KEY), ExclusiveLock);
	release(key_group_tag(table_id, group), RowExclusiveLock);
}

bool
bifang_latch_key_group(int64 table_id, uint32 group, bool wait)
{
	return try_acquire(key_group_tag(table_id, group), ExclusiveLock, wait);
}

void
bifang_unlatch_key_group(int64 table_id, uint32 group)
{
	release(key_group_tag(table_id, group), ExclusiveLock);
}

void
bifang_await_key_latches(int64 table_id)
{
	for (uint32 group = 0; group < KEY_GROUP_LOCKS; group++)
	{
		acquire(key_group_tag(table_id, group), ShareLock);
		release(key_group_tag(table_id, group), ShareLock);
	}
}

void
bifang_latch_key_set(int64 table_id, bool take)
{
	if (take)
		acquire(pair_tag(0, table_id, LOCK_KEY_SETS), ExclusiveLock);
	else
		release(pair_tag(0, table_id, LOCK_KEY_SETS), ExclusiveLock);
}

bool
bifang_lock_key_index(int64 table_id, bool wait)
{
	return try_acquire(pair_tag(0, table_id, LOCK_KEY_INDEX), ExclusiveLock, wait);
}

void
bifang_unlock_key_index(int64 table_id)
{
	release(pair_tag(0, table_id, LOCK_KEY_INDEX), ExclusiveLock);
}

bool
bifang_lock_feeds(int64 table_id, bool wait)
{
	return try_acquire(pair_tag(0, table_id, LOCK_FEEDS), ExclusiveLock, wait);
}

bool
bifang_claim_feed_follower(Oid serverid)
{
	LOCKTAG tag = tag_of(MyDatabaseId, serverid, LOCK_FEED_FOLLOWER);

	return LockAcquire(&tag, ExclusiveLock, true, true) != LOCKACQUIRE_NOT_AVAIL;
}

bool
bifang_has_feed_follower(Oid serverid)
{
	return !is_free(tag_of(MyDatabaseId, serverid, LOCK_FEED_FOLLOWER), ShareLock, true);
}

void
bifang_lock_uuid(const char *uuid)
{
	uint64 hash = hash_bytes_extended((const unsigned char *) uuid, (int) strlen(uuid), 0);

	acquire(tag_of(MyDatabaseId, hash, LOCK_UUID), ExclusiveLock);
}

static LOCKTAG
recovery_tag(void)
{
	return tag_of(InvalidOid, 0, LOCK_RECOVERY);
}

void
bifang_recovery_begin(void)
{
	acquire(recovery_tag(), ExclusiveLock);
}

void
bifang_recovery_end(void)
{
	release(recovery_tag(), ExclusiveLock);
}

bool
bifang_claim_worker(void)
{
	LOCKTAG tag = tag_of(InvalidOid, 0, LOCK_WORKER);

	return LockAcquire(&tag, ExclusiveLock, true, true) != LOCKACQUIRE_NOT_AVAIL;
}

void
bifang_release_worker(void)
{
	LOCKTAG tag = tag_of(InvalidOid, 0, LOCK_WORKER);

	LockRelease(&tag, ExclusiveLock, true);
}

bool
bifang_ledger_is_locked(int64 ledger_id)
{
	return holds(ledger_tag(ledger_id), ExclusiveLock);
}

bool
bifang_table_is_locked(int64 table_id, BifangTableLock mode)
{
	return holds(table_tag(table_id), table_modes[mode]);
}

bool
bifang_maintenance_runs(void)
{
	HeapTuple tuple = SearchSysCache1(DATABASEOID, ObjectIdGetDatum(MyDatabaseId));
	const FormData_pg_database *form = (Form_pg_database) GETSTRUCT(tuple);
	const bool is_minded = form->datallowconn && !form->datistemplate;

	ReleaseSysCache(tuple);
	return is_minded && !is_free(tag_of(InvalidOid, 0, LOCK_WORKER), ShareLock, true);
}
