/*
 * pg/catalog/changes/changes.c: see changes.h.
 */
#include "pg/catalog/changes/changes.h"

#include "access/table.h"
#include "access/tableam.h"
#include "access/xact.h"
#include "commands/sequence.h"
#include "common/hashfn.h"
#include "miscadmin.h"
#include "storage/procarray.h"
#include "utils/builtins.h"
#include "utils/hsearch.h"
#include "utils/snapmgr.h"
#include "utils/lsyscache.h"
#include "utils/timestamp.h"

#include "pg/catalog/rows/conflicts.h"
#include "pg/catalog/rows/rows.h"
#include "pg/server/version.h"

enum
{
	CHANGE_TABLE = 1,
	CHANGE_LANE,
	CHANGE_ID,
	CHANGE_STATEMENT,
	CHANGE_LEDGER,
	CHANGE_FIRST,
	CHANGE_END,
	CHANGE_ORDINAL,
	CHANGE_SEQUENCE,
	CHANGE_SNAPSHOT,
	CHANGE_MADE,
	CHANGE_KIND,
	CHANGE_FILE,
	CHANGE_DETAIL,
	CHANGE_NATTS = CHANGE_DETAIL
};

/* The hash is that of hash partitions, which no release changes. */
static BifangSource
source_named(const char *file)
{
	uint64 hash = hash_bytes_extended((const unsigned char *) file, (int) strlen(file), 0);

	return (BifangSource){(int64) hash | PG_INT64_MIN, file};
}

BifangSource
bifang_source_of_file(const BfIceTable *t, const char *path)
{
	size_t n = strlen(t->location.found);

	return source_named(strncmp(path, t->location.found, n) == 0 && path[n] == '/' ? path + n + 1
																				   : path);
}

/* ---- rows ---- */

static Datum
bytes_datum(const void *bytes, size_t n)
{
	return PointerGetDatum(cstring_to_text_with_len(bytes, (int) n));
}

static int64
number_in(const Datum *values, int att)
{
	return DatumGetInt64(values[BIFANG_SLOT(att)]);
}

static BifangChange *
change_of(Relation rel, HeapTuple tuple)
{
	BifangChange *c = palloc(sizeof *c);
	Datum values[CHANGE_NATTS];
	bool nulls[CHANGE_NATTS];

	bifang_rows_read(rel, tuple, CHANGE_NATTS, values, nulls);
	*c = (BifangChange){.table_id = number_in(values, CHANGE_TABLE),
						.lane = number_in(values, CHANGE_LANE),
						.id = number_in(values, CHANGE_ID),
						.statement_id = number_in(values, CHANGE_STATEMENT),
						.kind = DatumGetChar(values[BIFANG_SLOT(CHANGE_KIND)]),
						.source = {number_in(values, CHANGE_LEDGER), NULL},
						.first_entry = number_in(values, CHANGE_FIRST),
						.end_entry = number_in(values, CHANGE_END),
						.first_ordinal = number_in(values, CHANGE_ORDINAL),
						.sequence_number = number_in(values, CHANGE_SEQUENCE),
						.snapshot_id = number_in(values, CHANGE_SNAPSHOT),
						.made_at = number_in(values, CHANGE_MADE)};
	if (!nulls[BIFANG_SLOT(CHANGE_FILE)])
		c->source = source_named(bifang_rows_text(values, nulls, CHANGE_FILE));
	return c;
}

/* The latest command that has made a change, and its transaction. */
static CommandId last_cid;
static TransactionId last_xid = InvalidTransactionId;

static void
note_command(CommandId cid)
{
	last_cid = last_xid == GetTopTransactionId() ? Max(last_cid, cid) : cid;
	last_xid = GetTopTransactionId();
}

bool
bifang_changes_sees_own(Snapshot snap)
{
	return !TransactionIdIsValid(last_xid) || last_xid != GetTopTransactionIdIfAny() ||
		   snap->curcid > last_cid;
}

/* A restore that fails can leave the sequence behind the ids that are in use. */
static int64
new_change_id(const BifangChange *c)
{
	const int64 last = bifang_changes_lane_end(c->table_id, c->lane, SnapshotSelf);
	const AttrNumber column = get_attnum(bifang_rows_relid("deleted"), "change_id");
	int64 id;

	do
		id = bifang_rows_new_id("change_id_seq", "deleted", "deleted_change_idx", column);
	while (id <= last);
	return id;
}

void
bifang_changes_insert(BifangChange *c, CommandId cid)
{
	Relation append = bifang_rows_open("append", AccessShareLock);
	Relation rel = bifang_rows_open("change", RowExclusiveLock);
	const char *file = c->source.file;
	int64 id = new_change_id(c);
	int64 statement_id = c->statement_id != 0 ? c->statement_id : id;
	Datum values[CHANGE_NATTS] = {
		Int64GetDatum(c->table_id),
		Int64GetDatum(c->lane),
		Int64GetDatum(id),
		Int64GetDatum(statement_id),
		Int64GetDatum(file == NULL ? c->source.key : -1),
		Int64GetDatum(c->first_entry),
		Int64GetDatum(c->end_entry),
		Int64GetDatum(c->first_ordinal),
		Int64GetDatum(0),
		Int64GetDatum(c->snapshot_id),
		TimestampTzGetDatum(GetCurrentTimestamp()),
		CharGetDatum(c->kind),
		file == NULL ? (Datum) 0 : bytes_datum(file, strlen(file)),
		c->detail.ptr == NULL ? (Datum) 0 : bytes_datum(c->detail.ptr, c->detail.len)};
	bool nulls[CHANGE_NATTS] = {[BIFANG_SLOT(CHANGE_FILE)] = file == NULL,
								[BIFANG_SLOT(CHANGE_DETAIL)] = c->detail.ptr == NULL};

	Assert((file != NULL) == (c->source.key < 0) && c->first_entry <= c->end_entry);
	bifang_rows_insert_at(rel, values, nulls, cid);
	bifang_conflicts_write(append, c->table_id);
	note_command(cid);
	c->id = id;
	c->statement_id = statement_id;
	table_close(rel, NoLock);
	table_close(append, AccessShareLock);
}

/* ---- copies ---- */

BifangChange
bifang_change_copy(const BifangChange *c, BifangSource file)
{
	const BifangChange *origin = bifang_change_origin(c);

	Assert(!bifang_lane_has_copies(origin->lane));
	return (BifangChange){.table_id = c->table_id,
						  .lane = bifang_lane_of_copies(origin->lane),
						  .statement_id = origin->id,
						  .kind =
							  c->kind == BIFANG_CHANGE_TRUNCATE ? BIFANG_CHANGE_DELETE : c->kind,
						  .source = file,
						  .first_ordinal = c->id,
						  .origin = origin};
}

typedef struct ById
{
	int64 id;
	BifangChange *change;
} ById;

static HTAB *
index_by_id(const List *changes)
{
	HASHCTL ctl = {
		.keysize = sizeof(int64), .entrysize = sizeof(ById), .hcxt = CurrentMemoryContext};
	HTAB *all = hash_create("bifang changes", list_length(changes), &ctl,
							HASH_ELEM | HASH_BLOBS | HASH_CONTEXT);
	ListCell *lc;

	foreach (lc, changes)
	{
		BifangChange *c = lfirst(lc);

		((ById *) hash_search(all, &c->id, HASH_ENTER, NULL))->change = c;
	}
	return all;
}

/* Gives the copies their origins. Those whose origin is not in the list go to *without instead. */
static List *
link_copies(List *changes, List **without)
{
	HTAB *all = NULL;
	List *linked = NIL;
	ListCell *lc;

	*without = NIL;
	foreach (lc, changes)
	{
		BifangChange *c = lfirst(lc);
		const ById *found;

		if (!bifang_lane_has_copies(c->lane))
		{
			linked = lappend(linked, c);
			continue;
		}
		all = all != NULL ? all : index_by_id(changes);
		found = hash_search(all, &c->statement_id, HASH_FIND, NULL);
		if (found == NULL)
		{
			*without = lappend(*without, c);
			continue;
		}
		c->origin = found->change;
		linked = lappend(linked, c);
		found = hash_search(all, &c->first_ordinal, HASH_FIND, NULL);
		if (found != NULL)
			found->change->copied = true;
	}
	if (all != NULL)
		hash_destroy(all);
	list_free(changes);
	return linked;
}

/* ---- reading ---- */

static BifangRows
by_sequence(Relation rel, int64 table_id, int64 low, int64 high, Snapshot snap)
{
	ScanKeyData keys[3];

	bifang_rows_key_int8(&keys[0], CHANGE_TABLE, table_id);
	bifang_rows_key_between(&keys[1], CHANGE_SEQUENCE, low, high);
	return bifang_rows_begin(rel, "change_sequence_idx", snap, 3, keys);
}

static BifangRows
by_id(Relation rel, const BifangChange *of_lane, int64 low, int64 high, Snapshot snap)
{
	ScanKeyData keys[4];

	bifang_rows_key_int8(&keys[0], CHANGE_TABLE, of_lane->table_id);
	bifang_rows_key_int8(&keys[1], CHANGE_LANE, of_lane->lane);
	bifang_rows_key_between(&keys[2], CHANGE_ID, low, high);
	return bifang_rows_begin(rel, "change_pkey", snap, 4, keys);
}

static List *
append_all(List *changes, Relation rel, BifangRows rows)
{
	HeapTuple tuple;

	while ((tuple = bifang_rows_next(&rows)) != NULL)
		changes = lappend(changes, change_of(rel, tuple));
	bifang_rows_end(&rows);
	return changes;
}

static List *
with_sequences(int64 table_id, int64 low, int64 high, Snapshot snap, bool reads,
			   List **without_origin)
{
	Relation rel = bifang_rows_open("change", AccessShareLock);
	BifangRows rows = by_sequence(rel, table_id, low, high, snap);
	List *changes;

	rows.tell_conflicts = reads;
	changes = append_all(NIL, rel, rows);
	table_close(rel, AccessShareLock);
	return link_copies(changes, without_origin);
}

List *
bifang_changes_pending(int64 table_id, Snapshot snap, bool reads)
{
	return with_sequences(table_id, 0, 0, snap, reads, &(List *){NIL});
}

List *
bifang_changes_pending_awaited(int64 table_id, Snapshot snap, int64 *awaited)
{
	List *copies;
	List *changes = with_sequences(table_id, 0, 0, snap, true, &copies);
	ListCell *lc;

	*awaited = 0;
	foreach (lc, copies)
		*awaited = Max(*awaited, ((const BifangChange *) lfirst(lc))->statement_id);
	list_free_deep(copies);
	return changes;
}

List *
bifang_changes_published(int64 table_id, int64 from, Snapshot snap)
{
	return with_sequences(table_id, Max(from, 1), PG_INT64_MAX, snap, false, &(List *){NIL});
}

/* The branch's snapshot has the number after that of main's. A later commit that leaves main as it
 * is names the same snapshot, so the oldest commit counts. */
List *
bifang_changes_of_snapshot(int64 table_id, int64 snapshot_id, int64 sequence_number, Snapshot snap)
{
	Relation rel = bifang_rows_open("change", AccessShareLock);
	BifangRows rows = by_sequence(rel, table_id, 1, sequence_number + 1, snap);
	int64 found = 0;
	bool is_past = false;
	HeapTuple tuple;

	while (!is_past && (tuple = bifang_rows_previous(&rows)) != NULL)
	{
		BifangChange *c = change_of(rel, tuple);

		CHECK_FOR_INTERRUPTS();
		if (c->snapshot_id == snapshot_id && c->source.file != NULL)
			found = c->sequence_number;
		is_past = found != 0 && c->snapshot_id != snapshot_id;
		pfree(c);
	}
	bifang_rows_end(&rows);
	table_close(rel, AccessShareLock);
	return found == 0 ? NIL : with_sequences(table_id, found, found, snap, false, &(List *){NIL});
}

/* Of the highest of these lanes that has one; NULL = none has. */
static BifangChange *
last_of_lanes(int64 table_id, int64 low, int64 high, Snapshot snap)
{
	Relation rel = bifang_rows_open("change", AccessShareLock);
	ScanKeyData keys[3];
	BifangRows rows;
	HeapTuple tuple;
	BifangChange *c;

	bifang_rows_key_int8(&keys[0], CHANGE_TABLE, table_id);
	bifang_rows_key_between(&keys[1], CHANGE_LANE, low, high);
	rows = bifang_rows_begin(rel, "change_pkey", snap, 3, keys);
	tuple = bifang_rows_previous(&rows);
	c = tuple == NULL ? NULL : change_of(rel, tuple);
	Assert(c == NULL || (c->lane >= low && c->lane <= high));
	bifang_rows_end(&rows);
	table_close(rel, AccessShareLock);
	return c;
}

List *
bifang_changes_last(int64 table_id, Snapshot snap)
{
	List *changes = NIL;
	BifangChange *c;

	for (int64 lane = PG_INT64_MAX;
		 lane >= 0 && (c = last_of_lanes(table_id, 0, lane, snap)) != NULL; lane = c->lane - 1)
		changes = lcons(c, changes);
	return changes;
}

BifangChange *
bifang_changes_up_to(int64 table_id, int64 lane, int64 id, Snapshot snap)
{
	Relation rel = bifang_rows_open("change", AccessShareLock);
	BifangRows rows = by_id(rel, &(BifangChange){.table_id = table_id, .lane = lane}, 0, id, snap);
	BifangChange *c;
	HeapTuple tuple;

	tuple = bifang_rows_previous(&rows);
	c = tuple != NULL ? change_of(rel, tuple) : NULL;
	bifang_rows_end(&rows);
	table_close(rel, AccessShareLock);
	return c;
}

int64
bifang_changes_lane_end(int64 table_id, int64 lane, Snapshot snap)
{
	const BifangChange *c = last_of_lanes(table_id, lane, lane, snap);

	return c == NULL ? 0 : c->id;
}

List *
bifang_changes_of_lane(int64 table_id, int64 lane, int64 after, int64 up_to, Snapshot snap)
{
	Relation rel = bifang_rows_open("change", AccessShareLock);
	const BifangChange of_lane = {.table_id = table_id, .lane = lane};
	List *changes = append_all(NIL, rel, by_id(rel, &of_lane, after + 1, up_to, snap));

	table_close(rel, AccessShareLock);
	return changes;
}

List *
bifang_changes_between(int64 table_id, Snapshot then, Snapshot now)
{
	Relation rel = bifang_rows_open("change", AccessShareLock);
	List *changes = NIL;
	ListCell *lc;

	foreach (lc, bifang_changes_last(table_id, now))
	{
		const BifangChange *last = lfirst(lc);
		int64 seen = bifang_changes_lane_end(table_id, last->lane, then);

		if (seen < last->id)
			changes = append_all(changes, rel, by_id(rel, last, seen + 1, last->id, now));
	}
	table_close(rel, AccessShareLock);
	return changes;
}

BIFANG_NORETURN static void
refuse_missing(const BifangChange *c)
{
	ereport(ERROR,
			(errcode(ERRCODE_DATA_CORRUPTED),
			 errmsg("\"bifang.change\" lacks rows that belong to change " INT64_FORMAT, c->id)));
}

/* A copy. */
static HeapTuple
tuple_of(Relation rel, const BifangChange *c, Snapshot snap)
{
	BifangRows rows = by_id(rel, c, c->id, c->id, snap);
	HeapTuple tuple = heap_copytuple(bifang_rows_next(&rows));

	if (tuple == NULL)
		refuse_missing(c);
	bifang_rows_end(&rows);
	return tuple;
}

BfView
bifang_changes_detail(const BifangChange *c, Snapshot snap)
{
	Relation rel = bifang_rows_open("change", AccessShareLock);
	bool isnull;
	Datum value =
		heap_getattr(tuple_of(rel, c, snap), CHANGE_DETAIL, RelationGetDescr(rel), &isnull);
	bytea *bytes = isnull ? NULL : DatumGetByteaPP(value);

	table_close(rel, AccessShareLock);
	return isnull
			   ? (BfView){NULL, 0}
			   : (BfView){(const uint8_t *) VARDATA_ANY(bytes), (uint32) VARSIZE_ANY_EXHDR(bytes)};
}

static int64
entry_of_ordinal(const BifangChange *after, int64 ordinal, Snapshot snap)
{
	BfView order = bifang_changes_detail(after, snap);

	Assert(ordinal >= after->first_ordinal);
	if (order.ptr == NULL)
		return after->first_entry + ordinal - after->first_ordinal;
	for (uint32 i = 0; i < order.len / sizeof(int32); i++)
		if (bf_load32le(order.ptr + i * sizeof(int32)) == ordinal - after->first_ordinal)
			return after->first_entry + i;
	refuse_missing(after);
}

void
bifang_changes_successor(const BifangChange *before, int64 ordinal, Snapshot snap, int64 *ledger_id,
						 int64 *entry)
{
	Relation rel = bifang_rows_open("change", AccessShareLock);
	int64 statement_id = change_of(rel, tuple_of(rel, before, snap))->statement_id;
	BifangRows rows = by_id(rel, before, before->id + 1, PG_INT64_MAX, snap);
	const BifangChange *c;

	do
	{
		HeapTuple tuple = bifang_rows_next(&rows);

		if (tuple == NULL)
			refuse_missing(before);
		c = change_of(rel, tuple);
	} while (c->kind != BIFANG_CHANGE_AFTER || c->statement_id != statement_id ||
			 ordinal >= c->first_ordinal + c->end_entry - c->first_entry);
	bifang_rows_end(&rows);
	table_close(rel, AccessShareLock);
	*ledger_id = c->source.key;
	*entry = entry_of_ordinal(c, ordinal, snap);
}

/* ---- their way out ---- */

void
bifang_changes_publish(const List *changes, int64 sequence_number, int64 snapshot_id, Snapshot snap)
{
	Relation rel = bifang_rows_open("change", RowExclusiveLock);
	BifangInserter *in = bifang_inserter_begin(rel);
	int atts[] = {CHANGE_SEQUENCE, CHANGE_SNAPSHOT};
	Datum values[] = {Int64GetDatum(sequence_number), Int64GetDatum(snapshot_id)};
	bool nulls[] = {false, false};
	ListCell *lc;

	Assert(sequence_number >= 0);
	foreach (lc, changes)
	{
		HeapTuple old = tuple_of(rel, lfirst(lc), snap);
		HeapTuple tuple = heap_modify_tuple_by_cols(old, RelationGetDescr(rel), lengthof(atts),
													atts, values, nulls);

		bifang_inserter_replace(in, &old->t_self, tuple);
		heap_freetuple(tuple);
		heap_freetuple(old);
	}
	bifang_inserter_end(in);
	table_close(rel, NoLock);
}

void
bifang_changes_delete(int64 table_id, int64 low, int64 high, bool known_to_all,
					  BifangChangeGoes goes)
{
	Relation rel = bifang_rows_open("change", RowExclusiveLock);
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	TransactionId horizon = GetOldestNonRemovableTransactionId(rel);
	BifangRows rows = by_sequence(rel, table_id, low, high, snap);
	HeapTuple tuple;

	while ((tuple = bifang_rows_next(&rows)) != NULL)
	{
		bool isnull;

		if (known_to_all && !TransactionIdPrecedes(HeapTupleHeaderGetXmin(tuple->t_data), horizon))
			continue;
		goes(DatumGetInt64(heap_getattr(tuple, CHANGE_ID, RelationGetDescr(rel), &isnull)), snap);
		bifang_rows_delete(rel, &tuple->t_self);
	}
	bifang_rows_end(&rows);
	UnregisterSnapshot(snap);
	table_close(rel, NoLock);
	CommandCounterIncrement();
}

void
bifang_changes_delete_void(int64 table_id, BifangChangeGoes goes)
{
	SnapshotData dirty;
	List *copies;
	Relation rel;
	Snapshot snap;
	ListCell *lc;

	InitDirtySnapshot(dirty);
	list_free_deep(with_sequences(table_id, 0, 0, &dirty, false, &copies));
	if (copies == NIL)
		return;
	rel = bifang_rows_open("change", RowExclusiveLock);
	snap = RegisterSnapshot(GetLatestSnapshot());
	foreach (lc, copies)
	{
		const BifangChange *c = lfirst(lc);

		goes(c->id, snap);
		bifang_rows_delete(rel, &tuple_of(rel, c, snap)->t_self);
	}
	UnregisterSnapshot(snap);
	table_close(rel, NoLock);
	CommandCounterIncrement();
}
