/*
 * pg/catalog/rows/rows.c: see rows.h.
 */
#include "pg/catalog/rows/rows.h"

#include "access/heapam.h"
#include "access/table.h"
#include "access/tableam.h"
#include "access/xact.h"
#include "catalog/index.h"
#include "catalog/namespace.h"
#include "catalog/pg_am.h"
#include "catalog/pg_collation.h"
#include "commands/sequence.h"
#include "executor/executor.h"
#include "mb/pg_wchar.h"
#include "miscadmin.h"
#include "storage/bufmgr.h"
#include "storage/lmgr.h"
#include "utils/builtins.h"
#include "utils/fmgroids.h"
#include "utils/lsyscache.h"
#include "utils/snapmgr.h"

#include "pg/catalog/rows/release.h"
#include "pg/server/cache.h"
#include "pg/server/embedded.h"
#include "pg/server/encoding.h"
#include "pg/server/roles.h"
#include "pg/server/version.h"
#include "store/uri.h"

/* Ids of what the extension's tables are called, as long as nothing is said of changes. */
#define RELIDS_MAX 80

typedef struct NamedRelid
{
	const char *name; /* a literal */
	Oid relid;
} NamedRelid;

static NamedRelid relids[RELIDS_MAX];
static int n_relids = 0;

/* Indexes are members by their table. */
Oid
bifang_rows_find(const char *name)
{
	Oid schema = get_namespace_oid("bifang", true);
	Oid relid = OidIsValid(schema) ? get_relname_relid(name, schema) : InvalidOid;
	Oid member = relid;

	if (!OidIsValid(relid))
		return InvalidOid;
	if (get_rel_relkind(relid) == RELKIND_INDEX)
		member = IndexGetRelation(relid, false);
	return bifang_is_member(RelationRelationId, member) ? relid : InvalidOid;
}

/* InvalidOid is remembered too. */
static Oid
known_relid(const char *name)
{
	static uint64 made_at = 0;
	const uint64 before = bifang_cache_version(BIFANG_WATCH_RELATIONS | BIFANG_WATCH_SCHEMAS);
	Oid relid;

	if (made_at != before)
		n_relids = 0;
	made_at = before;
	/* The linker merges equal literals, so their addresses nearly always find the name. */
	for (int i = 0; i < n_relids; i++)
		if (relids[i].name == name)
			return relids[i].relid;
	for (int i = 0; i < n_relids; i++)
		if (relids[i].name[0] == name[0] && strcmp(relids[i].name, name) == 0)
			return relids[i].relid;
	relid = bifang_rows_find(name);
	if (n_relids < RELIDS_MAX)
		relids[n_relids++] = (NamedRelid){name, relid};
	return relid;
}

/* A relation can join the extension without a change of its own, so its absence is checked again.
 */
Oid
bifang_rows_relid(const char *name)
{
	Oid relid = known_relid(name);

	bifang_release_check();
	if (!OidIsValid(relid))
		relid = bifang_rows_find(name);
	if (!OidIsValid(relid))
		ereport(ERROR,
				(errcode(ERRCODE_UNDEFINED_OBJECT), errmsg("\"bifang.%s\" does not exist", name),
				 errhint("Run CREATE EXTENSION bifang_fdw in this database.")));
	return relid;
}

Relation
bifang_rows_open(const char *name, LOCKMODE mode)
{
	return table_open(bifang_rows_relid(name), mode);
}

BifangIndexed
bifang_indexed_open(const char *table, const char *index)
{
	Relation rel = bifang_rows_open(table, AccessShareLock);

	return (BifangIndexed){rel, index_open(bifang_rows_relid(index), AccessShareLock)};
}

void
bifang_indexed_close(BifangIndexed t)
{
	index_close(t.index, AccessShareLock);
	table_close(t.rel, AccessShareLock);
}

void
bifang_rows_key_text(ScanKey key, AttrNumber att, const char *value)
{
	ScanKeyEntryInitialize(key, 0, att, BTEqualStrategyNumber, InvalidOid, DEFAULT_COLLATION_OID,
						   F_TEXTEQ, CStringGetTextDatum(value));
}

void
bifang_rows_key_int8(ScanKey key, AttrNumber att, int64 value)
{
	ScanKeyEntryInitialize(key, 0, att, BTEqualStrategyNumber, InvalidOid, InvalidOid, F_INT8EQ,
						   Int64GetDatum(value));
}

void
bifang_rows_key_between(ScanKey keys, AttrNumber att, int64 low, int64 high)
{
	ScanKeyInit(&keys[0], att, BTGreaterEqualStrategyNumber, F_INT8GE, Int64GetDatum(low));
	ScanKeyInit(&keys[1], att, BTLessEqualStrategyNumber, F_INT8LE, Int64GetDatum(high));
}

void
bifang_rows_read(Relation rel, HeapTuple tuple, int natts, Datum *values, bool *nulls)
{
	if (RelationGetDescr(rel)->natts != natts)
		ereport(ERROR, (errcode(ERRCODE_OBJECT_NOT_IN_PREREQUISITE_STATE),
						errmsg("\"bifang.%s\" has %d columns, not %d", RelationGetRelationName(rel),
							   RelationGetDescr(rel)->natts, natts),
						errhint("The library and the extension have different versions. Run ALTER "
								"EXTENSION bifang_fdw UPDATE.")));
	heap_deform_tuple(tuple, RelationGetDescr(rel), values, nulls);
}

BifangRows
bifang_rows_begin_on(Relation rel, Relation index, Snapshot snap, int n_keys, ScanKey keys)
{
	BifangRows r = {.index = index};

	Assert(snap != NULL);
	if (IsolationIsSerializable() && IsMVCCSnapshot(snap))
	{
		r.shown_by = snap;
		snap = SnapshotAny;
	}
	r.scan = index == NULL ? systable_beginscan(rel, InvalidOid, false, snap, n_keys, keys)
						   : systable_beginscan_ordered(rel, index, snap, n_keys, keys);
	return r;
}

BifangRows
bifang_rows_begin(Relation rel, const char *index, Snapshot snap, int n_keys, ScanKey keys)
{
	Relation opened = index == NULL ? NULL : index_open(bifang_rows_relid(index), AccessShareLock);
	BifangRows r = bifang_rows_begin_on(rel, opened, snap, n_keys, keys);

	r.close_index = opened != NULL;
	return r;
}

/* Reading all versions and testing them here returns the rows of an ordinary scan under shown_by:
 *
 * 1. SnapshotAny returns every version that exists, including each member of a HOT chain.
 * 2. A version that the snapshot shows exists. The snapshot is registered or active, which keeps
 *    pruning and VACUUM from it, and an index entry is killed only when nobody can see its row.
 * 3. The test is the table access method's own, which an ordinary scan applies too. The server's
 *    foreign key checks call it in the same way.
 * 4. No column of a version is read before the test, so a dead row's TOAST data is not touched.
 *
 * The only difference is that no predicate lock is taken. conflicts.h says what replaces them. */
static bool
is_shown(const BifangRows *r, HeapTuple tuple)
{
	Buffer buffer;

	if (table_tuple_satisfies_snapshot(r->scan->heap_rel, r->scan->slot, r->shown_by))
		return true;
	if (!r->tell_conflicts)
		return false;
	Assert(TTS_IS_BUFFERTUPLE(r->scan->slot));
	buffer = ((BufferHeapTupleTableSlot *) r->scan->slot)->buffer;
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	HeapCheckForSerializableConflictOut(false, r->scan->heap_rel, tuple, buffer, r->shown_by);
	LockBuffer(buffer, BUFFER_LOCK_UNLOCK);
	return false;
}

static HeapTuple
step(BifangRows *r, ScanDirection direction)
{
	HeapTuple tuple;

	do
	{
		CHECK_FOR_INTERRUPTS();
		tuple = r->index == NULL ? systable_getnext(r->scan)
								 : systable_getnext_ordered(r->scan, direction);
	} while (HeapTupleIsValid(tuple) && r->shown_by != NULL && !is_shown(r, tuple));
	return tuple;
}

HeapTuple
bifang_rows_next(BifangRows *r)
{
	return step(r, ForwardScanDirection);
}

HeapTuple
bifang_rows_previous(BifangRows *r)
{
	Assert(r->index != NULL);
	return step(r, BackwardScanDirection);
}

void
bifang_rows_end(BifangRows *r)
{
	if (r->index == NULL)
		systable_endscan(r->scan);
	else
		systable_endscan_ordered(r->scan);
	if (r->close_index)
		index_close(r->index, AccessShareLock);
}

/* Plain B-trees are filled directly. A table with any other index, such as one on an expression,
 * a partial one or an exclusion constraint, has all its indexes maintained by the executor. */
struct BifangInserter
{
	Relation rel;
	EState *estate; /* NULL: all indexes are plain */
	ResultRelInfo *result;
	TupleTableSlot *slot;
	int n_indexes;
	Relation indexes[FLEXIBLE_ARRAY_MEMBER];
};

static bool
is_plain(Relation index)
{
	const FormData_pg_index *form = index->rd_index;

	return index->rd_rel->relam == BTREE_AM_OID && form->indisready && form->indimmediate &&
		   !form->indisexclusion &&
		   heap_attisnull(index->rd_indextuple, Anum_pg_index_indexprs, NULL) &&
		   heap_attisnull(index->rd_indextuple, Anum_pg_index_indpred, NULL);
}

static void
begin_executor(BifangInserter *in)
{
	MemoryContext old;

	in->estate = CreateExecutorState();
	old = MemoryContextSwitchTo(in->estate->es_query_cxt);
	in->result = makeNode(ResultRelInfo);
	InitResultRelInfo(in->result, in->rel, 0, NULL, 0);
	ExecOpenIndices(in->result, false);
	in->slot = MakeSingleTupleTableSlot(RelationGetDescr(in->rel), &TTSOpsHeapTuple);
	MemoryContextSwitchTo(old);
}

BifangInserter *
bifang_inserter_begin(Relation rel)
{
	List *oids = RelationGetIndexList(rel);
	BifangInserter *in = palloc0(sizeof *in + sizeof *in->indexes * (Size) list_length(oids));
	bool plain = true;
	ListCell *lc;

	Assert(CheckRelationLockedByMe(rel, RowExclusiveLock, true));
	in->rel = rel;
	foreach (lc, oids)
	{
		Relation index = index_open(lfirst_oid(lc), RowExclusiveLock);

		plain &= is_plain(index);
		in->indexes[in->n_indexes++] = index;
	}
	list_free(oids);
	if (!plain)
		begin_executor(in);
	return in;
}

/* An index's functions may need an active snapshot, and rows are also written at COMMIT. */
static void
index_by_executor(BifangInserter *in, HeapTuple tuple, BifangIndexesDue due)
{
	bool needs_snapshot = !ActiveSnapshotSet();

	if (needs_snapshot)
		PushActiveSnapshot(GetTransactionSnapshot());
	ExecStoreHeapTuple(tuple, in->slot, false);
	in->slot->tts_tableOid = RelationGetRelid(in->rel);
	list_free(bifang_insert_index_tuples(in->result, in->slot, in->estate, due));
	ExecClearTuple(in->slot);
	ResetPerTupleExprContext(in->estate);
	if (needs_snapshot)
		PopActiveSnapshot();
}

static void
index_tuple(BifangInserter *in, HeapTuple tuple, BifangIndexesDue due)
{
	if (in->estate != NULL && due != BIFANG_INDEXES_NONE)
		index_by_executor(in, tuple, due);
	if (in->estate != NULL || due != BIFANG_INDEXES_ALL)
		return;
	for (int i = 0; i < in->n_indexes; i++)
	{
		Relation index = in->indexes[i];
		Datum keys[INDEX_MAX_KEYS];
		bool key_nulls[INDEX_MAX_KEYS];

		for (int k = 0; k < index->rd_index->indnatts; k++)
			keys[k] = heap_getattr(tuple, index->rd_index->indkey.values[k],
								   RelationGetDescr(in->rel), &key_nulls[k]);
		index_insert(index, keys, key_nulls, &tuple->t_self, in->rel,
					 index->rd_index->indisunique ? UNIQUE_CHECK_YES : UNIQUE_CHECK_NO, false,
					 NULL);
	}
}

ItemPointerData
bifang_inserter_put_tuple(BifangInserter *in, HeapTuple tuple, CommandId cid)
{
	ItemPointerData tid;

	Assert(cid <= GetCurrentCommandId(false));
	heap_insert(in->rel, tuple, cid, 0, NULL);
	index_tuple(in, tuple, BIFANG_INDEXES_ALL);
	tid = tuple->t_self;
	heap_freetuple(tuple);
	return tid;
}

void
bifang_inserter_replace(BifangInserter *in, ItemPointer old, HeapTuple tuple)
{
	TupleTableSlot *slot = MakeSingleTupleTableSlot(RelationGetDescr(in->rel), &TTSOpsHeapTuple);
	ItemPointerData place = *old;
	BifangIndexesDue due;

	simple_table_tuple_update(in->rel, &place, ExecStoreHeapTuple(tuple, slot, false),
							  InvalidSnapshot, &due);
	tuple->t_self = slot->tts_tid;
	ExecDropSingleTupleTableSlot(slot);
	index_tuple(in, tuple, due);
}

ItemPointerData
bifang_inserter_put(BifangInserter *in, Datum *values, bool *nulls, CommandId cid)
{
	return bifang_inserter_put_tuple(in, heap_form_tuple(RelationGetDescr(in->rel), values, nulls),
									 cid);
}

void
bifang_inserter_put_tuples(BifangInserter *in, HeapTuple *tuples, int n, CommandId cid)
{
	TupleTableSlot **slots;

	Assert(n > 0 && cid <= GetCurrentCommandId(false));
	if (n == 1)
	{
		bifang_inserter_put_tuple(in, tuples[0], cid);
		return;
	}
	slots = palloc(sizeof *slots * (Size) n);
	for (int i = 0; i < n; i++)
		slots[i] = ExecStoreHeapTuple(
			tuples[i], MakeSingleTupleTableSlot(RelationGetDescr(in->rel), &TTSOpsHeapTuple), true);
	heap_multi_insert(in->rel, slots, n, cid, 0, NULL);
	for (int i = 0; i < n; i++)
	{
		tuples[i]->t_self = slots[i]->tts_tid;
		index_tuple(in, tuples[i], BIFANG_INDEXES_ALL);
		ExecDropSingleTupleTableSlot(slots[i]);
	}
	pfree(slots);
}

void
bifang_inserter_end(BifangInserter *in)
{
	if (in->estate != NULL)
	{
		ExecDropSingleTupleTableSlot(in->slot);
		ExecCloseIndices(in->result);
		FreeExecutorState(in->estate);
	}
	for (int i = 0; i < in->n_indexes; i++)
		index_close(in->indexes[i], NoLock);
	pfree(in);
}

void
bifang_rows_insert_at(Relation rel, Datum *values, bool *nulls, CommandId cid)
{
	BifangInserter *in = bifang_inserter_begin(rel);

	bifang_inserter_put(in, values, nulls, cid);
	bifang_inserter_end(in);
}

void
bifang_rows_insert(Relation rel, Datum *values, bool *nulls)
{
	bifang_rows_insert_at(rel, values, nulls, GetCurrentCommandId(true));
}

void
bifang_rows_update(Relation rel, ItemPointer old, HeapTuple tuple)
{
	BifangInserter *in = bifang_inserter_begin(rel);

	bifang_inserter_replace(in, old, tuple);
	bifang_inserter_end(in);
}

void
bifang_rows_delete(Relation rel, ItemPointer row)
{
	simple_table_tuple_delete(rel, row, InvalidSnapshot);
}

void
bifang_rows_delete_of(const char *table, const char *index, int64 id)
{
	Relation rel = bifang_rows_open(table, RowExclusiveLock);
	ScanKeyData key;
	BifangRows rows;
	HeapTuple tuple;

	bifang_rows_key_int8(&key, 1, id);
	rows = bifang_rows_begin(rel, index, SnapshotSelf, 1, &key);
	while ((tuple = bifang_rows_next(&rows)) != NULL)
		bifang_rows_delete(rel, &tuple->t_self);
	bifang_rows_end(&rows);
	table_close(rel, NoLock);
}

static bool
lock_row(Relation rel, HeapTuple tuple, LockTupleMode mode, LockWaitPolicy wait)
{
	HeapTupleData target = *tuple;
	TM_FailureData failure;
	Buffer buffer;
	TM_Result result = heap_lock_tuple(rel, &target, GetCurrentCommandId(true), mode, wait, false,
									   &buffer, &failure);

	Assert(result != TM_Invisible);
	ReleaseBuffer(buffer);
	return result == TM_Ok || result == TM_BeingModified;
}

bool
bifang_rows_lock(Relation rel, HeapTuple tuple)
{
	Assert(CheckRelationLockedByMe(rel, RowExclusiveLock, true));
	return lock_row(rel, tuple, LockTupleExclusive, LockWaitBlock);
}

bool
bifang_rows_try_lock(Relation rel, HeapTuple tuple)
{
	return lock_row(rel, tuple, LockTupleExclusive, LockWaitSkip);
}

bool
bifang_rows_is_own(HeapTuple tuple)
{
	return TransactionIdIsCurrentTransactionId(HeapTupleHeaderGetXmin(tuple->t_data));
}

bool
bifang_rows_share(Relation rel, HeapTuple tuple)
{
	return lock_row(rel, tuple, LockTupleKeyShare, LockWaitBlock);
}

void
bifang_rows_refuse(void)
{
	ereport(ERROR, (errcode(ERRCODE_T_R_SERIALIZATION_FAILURE),
					errmsg("could not serialize access due to concurrent update"),
					errhint("The lake table changed after this transaction took its snapshot; "
							"run the transaction again.")));
}

const char *
bifang_rows_stored_path(const char *path)
{
	size_t n = strlen(DataDir);

	Assert(path[0] == '/' || bf_is_uri(path));
	if (bifang_is_embedded(path) && bifang_embedded_stored_path(path) != NULL)
		return bifang_embedded_stored_path(path);
	return strncmp(path, DataDir, n) == 0 && path[n] == '/' ? path + n + 1 : path;
}

char *
bifang_rows_full_path(char *stored)
{
	char *embedded;

	if (stored == NULL)
		return NULL;
	stored = bifang_to_utf8(stored);
	embedded = bifang_embedded_full_path(stored);
	if (embedded != NULL)
		return embedded;
	return stored[0] == '/' || bf_is_uri(stored) ? stored : psprintf("%s/%s", DataDir, stored);
}

Datum
bifang_rows_path_datum(const char *path)
{
	const char *text = bifang_from_utf8(path);

	if (text == NULL)
		ereport(ERROR, (errcode(ERRCODE_UNTRANSLATABLE_CHARACTER),
						errmsg("path \"%s\" has a character that encoding \"%s\" lacks",
							   bifang_shown(path), GetDatabaseEncodingName())));
	return CStringGetTextDatum(text);
}

bool
bifang_rows_has_id(const char *table, const char *index, AttrNumber att, int64 id)
{
	Relation rel = bifang_rows_open(table, AccessShareLock);
	ScanKeyData key;
	BifangRows rows;
	bool found;

	bifang_rows_key_int8(&key, att, id);
	rows = bifang_rows_begin(rel, index, SnapshotSelf, 1, &key);
	found = HeapTupleIsValid(bifang_rows_next(&rows));
	bifang_rows_end(&rows);
	table_close(rel, AccessShareLock);
	return found;
}

int64
bifang_rows_new_id(const char *sequence, const char *table, const char *index, AttrNumber att)
{
	int64 id;

	do
	{
		CHECK_FOR_INTERRUPTS();
		id = nextval_internal(bifang_rows_relid(sequence), false);
	} while (bifang_rows_has_id(table, index, att, id));
	return id;
}
