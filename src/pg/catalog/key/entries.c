/*
 * pg/catalog/key/entries.c: see entries.h.
 */
#include "pg/catalog/key/entries.h"

#include "access/table.h"
#include "access/tableam.h"
#include "access/xact.h"
#include "commands/sequence.h"
#include "utils/fmgroids.h"
#include "utils/snapmgr.h"

#include "pg/catalog/rows/mapper.h"
#include "pg/server/host.h"
#include "pg/server/version.h"

enum
{
	ENTRY_TABLE = 1,
	ENTRY_LEDGER,
	ENTRY_ENTRY,
	ENTRY_KEY,
	ENTRY_NATTS = ENTRY_KEY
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

static BifangKeyEntry
entry_of(const BifangKeyEntries *e, HeapTuple tuple)
{
	Datum values[ENTRY_NATTS];
	bool nulls[ENTRY_NATTS];
	const TransactionId xmin = HeapTupleHeaderGetXmin(tuple->t_data);

	bifang_rows_read(e->rel, tuple, ENTRY_NATTS, values, nulls);
	return (BifangKeyEntry){.ledger_id = DatumGetInt64(values[BIFANG_SLOT(ENTRY_LEDGER)]),
							.entry = DatumGetInt64(values[BIFANG_SLOT(ENTRY_ENTRY)]),
							.tid = tuple->t_self,
							.xmin = xmin,
							.cmin = TransactionIdIsCurrentTransactionId(xmin)
										? HeapTupleHeaderGetCmin(tuple->t_data)
										: InvalidCommandId};
}

List *
bifang_key_entries_find(BifangKeyEntries *e, const BfPkKey *key, Snapshot snap)
{
	SnapshotData dirty;
	BifangKeyDatum room;
	ScanKeyData keys[2];
	BifangRows rows;
	HeapTuple tuple;
	List *found = NIL;

	InitDirtySnapshot(dirty);
	bifang_rows_key_int8(&keys[0], ENTRY_TABLE, e->table_id);
	ScanKeyInit(&keys[1], ENTRY_KEY, BTEqualStrategyNumber, F_BYTEAEQ,
				bifang_key_datum(key, &room));
	rows = bifang_rows_begin_on(e->rel, e->by_key, snap != NULL ? snap : &dirty, 2, keys);
	while ((tuple = bifang_rows_next(&rows)) != NULL)
	{
		BifangKeyEntry *entry = palloc(sizeof *entry);

		*entry = entry_of(e, tuple);
		entry->running = snap != NULL ? InvalidTransactionId : dirty.xmin;
		found = lappend(found, entry);
	}
	bifang_rows_end(&rows);
	return found;
}

static bool
is_shown(BifangKeyEntry entry, Snapshot snap)
{
	return entry.cmin != InvalidCommandId ? entry.cmin < snap->curcid
										  : !XidInMVCCSnapshot(entry.xmin, snap);
}

bool
bifang_key_entries_next(BifangKeyEntries *e, BfPkKey *key, Snapshot snap, Snapshot except)
{
	BifangKeyDatum room;
	ScanKeyData keys[2];
	BifangRows rows;
	HeapTuple tuple;
	bool isnull;

	bifang_rows_key_int8(&keys[0], ENTRY_TABLE, e->table_id);
	ScanKeyInit(&keys[1], ENTRY_KEY, BTGreaterEqualStrategyNumber, F_BYTEAGE,
				bifang_key_datum(key, &room));
	rows = bifang_rows_begin_on(e->rel, e->by_key, snap, 2, keys);
	do
		tuple = bifang_rows_next(&rows);
	while (tuple != NULL && except != NULL && is_shown(entry_of(e, tuple), except));
	if (tuple != NULL)
	{
		const bytea *found =
			DatumGetByteaPP(heap_getattr(tuple, ENTRY_KEY, e->rel->rd_att, &isnull));

		key->len = (uint8) Min(VARSIZE_ANY_EXHDR(found), BF_PK_BYTES_MAX);
		memcpy(key->bytes, VARDATA_ANY(found), key->len);
	}
	bifang_rows_end(&rows);
	return tuple != NULL;
}

ItemPointerData
bifang_key_entries_put(BifangKeyEntries *e, const BfPkKey *key, int64 ledger_id, int64 entry,
					   CommandId cid)
{
	BifangKeyDatum room;
	Datum values[ENTRY_NATTS] = {Int64GetDatum(e->table_id), Int64GetDatum(ledger_id),
								 Int64GetDatum(entry), bifang_key_datum(key, &room)};
	bool nulls[ENTRY_NATTS] = {false};

	return bifang_inserter_put(e->inserter, values, nulls, cid);
}

/* The delete gets the next command's id, because a command cannot delete what it has inserted. The
 * next command therefore still sees the entry, which is harmless. */
void
bifang_key_entries_remove(BifangKeyEntries *e, ItemPointer tid)
{
	Assert(e->inserter != NULL);
	(void) bifang_heap_delete(e->rel, tid, GetCurrentCommandId(true) + 1, false);
}

void
bifang_key_entries_prune(int64 table_id, const BfCoverage *covered, Snapshot snap)
{
	BifangKeyEntries *e = bifang_key_entries_open(table_id, true);
	ScanKeyData key;
	BifangRows rows;
	HeapTuple tuple;

	bifang_rows_key_int8(&key, ENTRY_TABLE, table_id);
	rows = bifang_rows_begin_on(e->rel, e->by_key, snap, 1, &key);
	while ((tuple = bifang_rows_next(&rows)) != NULL)
	{
		BifangKeyEntry entry = entry_of(e, tuple);

		if (covered == NULL ||
			bf_rangeset_contains(bf_coverage_of(covered, entry.ledger_id), entry.entry))
			bifang_key_entries_remove(e, &entry.tid);
	}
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
