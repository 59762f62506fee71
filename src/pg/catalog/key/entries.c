/*
 * pg/catalog/key/entries.c: see entries.h.
 */
#include "pg/catalog/key/entries.h"

#include "access/table.h"
#include "access/tableam.h"
#include "access/xact.h"
#include "commands/sequence.h"
#include "port/pg_bitutils.h"
#include "utils/fmgroids.h"
#include "utils/snapmgr.h"

#include "read/key_index/group.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/server/host.h"
#include "pg/server/version.h"

enum
{
	ENTRY_TABLE = 1,
	ENTRY_LEDGER,
	ENTRY_ENTRY,
	ENTRY_KEY,
	ENTRY_MEMBERS,
	ENTRY_NATTS = ENTRY_MEMBERS
};

typedef struct StateRow
{
	BifangKeyState state;
	int64 table_id;
} StateRow;

#define AT(member) BIFANG_MEMBER(StateRow, member)
static const Size state_columns[] = {AT(table_id), AT(state.generation), AT(state.format),
									 AT(state.moved)};
static const BifangFields state_fields =
	BIFANG_FIELDS("key_index", StateRow, BIFANG_NO_MEMBER, state_columns);

struct BifangKeyEntries
{
	int64 table_id;
	Relation rel;
	Relation by_key;
	BifangInserter *inserter; /* NULL: it only reads */
};

Datum
bifang_key_datum(const BfPkKey *key, BifangKeyDatum *room)
{
	SET_VARSIZE(room, VARHDRSZ + key->len);
	memcpy(room->bytes + VARHDRSZ, key->bytes, key->len);
	return PointerGetDatum(room);
}

BifangKeyEntries *
bifang_key_entries_open(int64 table_id, bool writes)
{
	BifangKeyEntries *e = palloc(sizeof *e);

	e->table_id = table_id;
	e->rel = bifang_rows_open("key_entry", writes ? RowExclusiveLock : AccessShareLock);
	e->by_key = index_open(bifang_rows_relid("key_entry_idx"), AccessShareLock);
	e->inserter = writes ? bifang_inserter_begin(e->rel) : NULL;
	return e;
}

void
bifang_key_entries_close(BifangKeyEntries *e)
{
	if (e->inserter != NULL)
		bifang_inserter_end(e->inserter);
	index_close(e->by_key, AccessShareLock);
	table_close(e->rel, e->inserter != NULL ? NoLock : AccessShareLock);
	pfree(e);
}

bool
bifang_key_entries_can_share(const BifangKeyEntries *e)
{
	return RelationGetDescr(e->rel)->natts >= ENTRY_MEMBERS;
}

/* ---- searching ---- */

/* A row of bifang.key_entry. */
typedef struct Stored
{
	BifangKeyEntry entry;
	BfPkKey key;
	uint64 members; /* 0: the entry is that of `key` alone */
} Stored;

static bool
next_stored(const BifangKeyEntries *e, BifangRows *rows, Stored *out)
{
	HeapTuple tuple = bifang_rows_next(rows);
	Datum values[ENTRY_NATTS];
	bool nulls[ENTRY_NATTS] = {[BIFANG_SLOT(ENTRY_MEMBERS)] = true};
	TransactionId xmin;
	const bytea *key;

	if (tuple == NULL)
		return false;
	xmin = HeapTupleHeaderGetXmin(tuple->t_data);
	bifang_rows_read(e->rel, tuple, bifang_key_entries_can_share(e) ? ENTRY_NATTS : ENTRY_KEY,
					 values, nulls);
	out->entry = (BifangKeyEntry){.ledger_id = DatumGetInt64(values[BIFANG_SLOT(ENTRY_LEDGER)]),
								  .entry = DatumGetInt64(values[BIFANG_SLOT(ENTRY_ENTRY)]),
								  .tid = tuple->t_self,
								  .xmin = xmin,
								  .cmin = TransactionIdIsCurrentTransactionId(xmin)
											  ? HeapTupleHeaderGetCmin(tuple->t_data)
											  : InvalidCommandId};
	key = DatumGetByteaPP(values[BIFANG_SLOT(ENTRY_KEY)]);
	out->key = (BfPkKey){(uint8) Max(Min(VARSIZE_ANY_EXHDR(key), BF_PK_BYTES_MAX), 1)};
	memcpy(out->key.bytes, VARDATA_ANY(key), Min(VARSIZE_ANY_EXHDR(key), BF_PK_BYTES_MAX));
	out->members = nulls[BIFANG_SLOT(ENTRY_MEMBERS)]
					   ? 0
					   : (uint64) DatumGetInt64(values[BIFANG_SLOT(ENTRY_MEMBERS)]);
	return true;
}

/* Returns the keys of the group of `key` that the row has. */
static uint64
keys_in_group(const Stored *s, const BfPkKey *key)
{
	if (!bf_pk_share_group(&s->key, key))
		return 0;
	return s->members != 0 ? s->members : bf_pk_group_bit(&s->key);
}

static bool
is_shown(const BifangKeyEntry *entry, Snapshot snap)
{
	return snap != NULL &&
		   (entry->cmin != InvalidCommandId ? entry->cmin < snap->curcid
											: !XidInMVCCSnapshot(entry->xmin, snap));
}

/* A scan of the entries from a key to the end of its group. It must not be copied. */
typedef struct GroupScan
{
	BifangKeyDatum from;
	BifangKeyDatum end;
	BifangRows rows;
} GroupScan;

static void
begin_group(GroupScan *g, const BifangKeyEntries *e, const BfPkKey *from, Snapshot snap)
{
	const BfPkKey end = bf_pk_group_end(from);
	ScanKeyData keys[3];

	bifang_rows_key_int8(&keys[0], ENTRY_TABLE, e->table_id);
	ScanKeyInit(&keys[1], ENTRY_KEY, BTGreaterEqualStrategyNumber, F_BYTEAGE,
				bifang_key_datum(from, &g->from));
	ScanKeyInit(&keys[2], ENTRY_KEY, BTLessEqualStrategyNumber, F_BYTEALE,
				bifang_key_datum(&end, &g->end));
	g->rows = bifang_rows_begin_on(e->rel, e->by_key, snap, lengthof(keys), keys);
}

/* One search finds the key's own entries and the shared ones, unless it meets another key between
 * them. */
List *
bifang_key_entries_find(BifangKeyEntries *e, const BfPkKey *key, Snapshot snap, Snapshot except)
{
	const BfPkKey end = bf_pk_group_end(key);
	const uint64 bit = bf_pk_group_bit(key);
	SnapshotData dirty;
	GroupScan g;
	Stored s;
	List *found = NIL;

	InitDirtySnapshot(dirty);
	begin_group(&g, e, key, snap != NULL ? snap : &dirty);
	while (next_stored(e, &g.rows, &s))
	{
		if ((keys_in_group(&s, key) & bit) != 0 && !is_shown(&s.entry, except))
		{
			s.entry.entry += pg_popcount64(s.members & (bit - 1));
			s.entry.running = snap != NULL ? InvalidTransactionId : dirty.xmin;
			if (s.members != 0)
				ItemPointerSetInvalid(&s.entry.tid);
			found = lappend(found, bifang_copy_bytes(&s.entry, sizeof s.entry));
		}
		if (bf_pk_compare(&s.key, key) > 0 && bf_pk_compare(&s.key, &end) < 0)
		{
			bifang_rows_end(&g.rows);
			begin_group(&g, e, &end, snap != NULL ? snap : &dirty);
		}
	}
	bifang_rows_end(&g.rows);
	return found;
}

uint64
bifang_key_entries_of_group(BifangKeyEntries *e, const BfPkKey *key)
{
	SnapshotData dirty;
	GroupScan g;
	Stored s;
	uint64 found = 0;

	InitDirtySnapshot(dirty);
	begin_group(&g, e, key, &dirty);
	while (next_stored(e, &g.rows, &s))
		found |= keys_in_group(&s, key);
	bifang_rows_end(&g.rows);
	return found;
}

bool
bifang_key_entries_next(BifangKeyEntries *e, BfPkKey *key, Snapshot snap, Snapshot except)
{
	BifangKeyDatum room;
	ScanKeyData keys[2];
	BifangRows rows;
	Stored s;
	bool found;

	bifang_rows_key_int8(&keys[0], ENTRY_TABLE, e->table_id);
	ScanKeyInit(&keys[1], ENTRY_KEY, BTGreaterEqualStrategyNumber, F_BYTEAGE,
				bifang_key_datum(key, &room));
	rows = bifang_rows_begin_on(e->rel, e->by_key, snap, 2, keys);
	do
		found = next_stored(e, &rows, &s);
	while (found && is_shown(&s.entry, except));
	bifang_rows_end(&rows);
	if (!found)
		return false;
	s.key = bf_pk_group_key(&s.key, 0);
	if (bf_pk_compare(&s.key, key) > 0)
		*key = s.key;
	return true;
}

/* ---- writing ---- */

static ItemPointerData
put_stored(BifangKeyEntries *e, const Stored *s, CommandId cid)
{
	BifangKeyDatum room;
	Datum values[ENTRY_NATTS] = {Int64GetDatum(e->table_id), Int64GetDatum(s->entry.ledger_id),
								 Int64GetDatum(s->entry.entry), bifang_key_datum(&s->key, &room),
								 Int64GetDatum((int64) s->members)};
	bool nulls[ENTRY_NATTS] = {[BIFANG_SLOT(ENTRY_MEMBERS)] = s->members == 0};

	return bifang_inserter_put(e->inserter, values, nulls, cid);
}

ItemPointerData
bifang_key_entries_put(BifangKeyEntries *e, const BfPkKey *key, int64 ledger_id, int64 entry,
					   CommandId cid)
{
	return put_stored(e, &(Stored){{ledger_id, entry}, *key}, cid);
}

ItemPointerData
bifang_key_entries_put_shared(BifangKeyEntries *e, const BfPkKey *key, uint64 members,
							  int64 ledger_id, int64 first_entry, CommandId cid)
{
	Assert(members != 0 && bifang_key_entries_can_share(e));
	return put_stored(e, &(Stored){{ledger_id, first_entry}, bf_pk_group_end(key), members}, cid);
}

/* The delete gets the next command's id, because a command cannot delete what it has inserted. The
 * next command therefore still sees the entry, which is harmless. */
void
bifang_key_entries_remove(BifangKeyEntries *e, ItemPointer tid)
{
	Assert(e->inserter != NULL);
	if (ItemPointerIsValid(tid))
		(void) bifang_heap_delete(e->rel, tid, GetCurrentCommandId(true) + 1, false);
}

static bool
is_covered(const Stored *s, const BfCoverage *covered)
{
	const BfRangeSet *entries = bf_coverage_of(covered, s->entry.ledger_id);

	for (int i = 0; i < Max(pg_popcount64(s->members), 1); i++)
		if (!bf_rangeset_contains(entries, s->entry.entry + i))
			return false;
	return true;
}

void
bifang_key_entries_prune(int64 table_id, const BfCoverage *covered, Snapshot snap)
{
	BifangKeyEntries *e = bifang_key_entries_open(table_id, true);
	ScanKeyData key;
	BifangRows rows;
	Stored s;

	bifang_rows_key_int8(&key, ENTRY_TABLE, table_id);
	rows = bifang_rows_begin_on(e->rel, e->by_key, snap, 1, &key);
	while (next_stored(e, &rows, &s))
		if (covered == NULL || is_covered(&s, covered))
			bifang_key_entries_remove(e, &s.entry.tid);
	bifang_rows_end(&rows);
	bifang_key_entries_close(e);
}

/* The entries must be gone for the next command, since nothing else says that their rows are. */
void
bifang_key_entries_drop(int64 table_id)
{
	bifang_key_entries_prune(table_id, NULL, SnapshotSelf);
	CommandCounterIncrement();
	(void) GetCurrentCommandId(true);
	bifang_rows_delete_of("key_index", "key_index_pkey", table_id);
	CommandCounterIncrement();
}

/* ---- the state ---- */

bool
bifang_key_state_find(int64 table_id, Snapshot snap, BifangKeyState *out)
{
	StateRow row = {0};
	const bool found = bifang_fields_find(
		&state_fields, &(BifangLookup){"key_index_pkey", {BIFANG_IS(table_id)}, snap}, &row);

	*out = row.state;
	return found;
}

void
bifang_key_state_set(const BifangKey *key, const BfCoverage *moved)
{
	const StateRow row = {{nextval_internal(bifang_rows_relid("key_run_id_seq"), false),
						   key->format, BIFANG_TEXT(bf_coverage_format, moved)},
						  key->table_id};

	CommandCounterIncrement();
	bifang_rows_delete_of("key_index", "key_index_pkey", key->table_id);
	bifang_fields_insert(&state_fields, &row);
	CommandCounterIncrement();
}
