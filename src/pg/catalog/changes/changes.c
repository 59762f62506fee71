/*
 * pg/catalog/changes/changes.c: see changes.h.
 */
#include "pg/catalog/changes/changes.h"

#include "access/table.h"
#include "access/xact.h"
#include "common/hashfn.h"
#include "storage/procarray.h"
#include "utils/hsearch.h"
#include "utils/snapmgr.h"
#include "utils/lsyscache.h"
#include "utils/timestamp.h"

#include "pg/catalog/rows/conflicts.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/server/lists.h"

enum
{
	CHANGE_ID = 3,
	CHANGE_SEQUENCE = 9,
	CHANGE_SNAPSHOT,
	CHANGE_DETAIL = 14
};

#define AT(member) BIFANG_MEMBER(BifangChange, member)
static const Size columns[] = {AT(table_id),
							   AT(lane),
							   AT(id),
							   AT(statement_id),
							   AT(source.key),
							   AT(first_entry),
							   AT(end_entry),
							   AT(first_ordinal),
							   AT(sequence_number),
							   AT(snapshot_id),
							   AT(made_at),
							   AT(kind),
							   AT(source.file) | BIFANG_AS_TEXT,
							   AT(detail) | BIFANG_AS_VIEW};
static const BifangFields fields = BIFANG_FIELDS("change", BifangChange, BIFANG_NO_MEMBER, columns);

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
	const char *root = bf_location_root(&t->location);
	size_t n = strlen(root);

	return source_named(strncmp(path, root, n) == 0 && path[n] == '/' ? path + n + 1 : path);
}

/* ---- rows ---- */

/* NULL: there are no more. */
static BifangChange *
next_change(BifangCursor *rows)
{
	BifangChange *c = bifang_cursor_next(rows, NULL) ? bifang_cursor_row(rows) : NULL;

	if (c != NULL && c->source.file != NULL)
		c->source = source_named(c->source.file);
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
	BifangChange row = *c;

	Assert((c->source.file != NULL) == (c->source.key < 0) && c->first_entry <= c->end_entry);
	row.id = new_change_id(c);
	row.statement_id = c->statement_id != 0 ? c->statement_id : row.id;
	row.source.key = c->source.file == NULL ? c->source.key : -1;
	row.sequence_number = 0;
	row.made_at = GetCurrentTimestamp();
	(void) bifang_fields_insert_at(&fields, &row, cid);
	bifang_conflicts_write(append, c->table_id);
	note_command(cid);
	c->id = row.id;
	c->statement_id = row.statement_id;
	table_close(append, AccessShareLock);
}

/* ---- copies ---- */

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

	bifang_foreach (BifangChange, c, changes)
		((ById *) hash_search(all, &c->id, HASH_ENTER, NULL))->change = c;
	return all;
}

/* Gives the copies their origins. Those whose origin is not in the list go to *without instead. */
static List *
link_copies(List *changes, List **without)
{
	HTAB *all = NULL;
	List *linked = NIL;

	*without = NIL;
	bifang_foreach (BifangChange, c, changes)
	{
		const ById *found;

		if (!bf_change_lane_has_copies(c->lane))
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

#define BY_SEQUENCE(table_id, low, high)               \
	"change_sequence_idx",                             \
	{                                                  \
		BIFANG_IS(table_id), BIFANG_BETWEEN(low, high) \
	}
#define BY_ID(table_id, lane, low, high)                                \
	"change_pkey",                                                      \
	{                                                                   \
		BIFANG_IS(table_id), BIFANG_IS(lane), BIFANG_BETWEEN(low, high) \
	}

static List *
read_all(const BifangLookup *lookup, bool reads)
{
	List *changes = NIL;
	BifangCursor rows;
	BifangChange *c;

	bifang_cursor_open(&rows, &fields, lookup);
	rows.rows.tell_conflicts = reads;
	while ((c = next_change(&rows)) != NULL)
		changes = lappend(changes, c);
	bifang_cursor_close(&rows);
	return changes;
}

static BifangChange *
read_first(const BifangLookup *lookup)
{
	BifangCursor rows;
	BifangChange *c;

	bifang_cursor_open(&rows, &fields, lookup);
	c = next_change(&rows);
	bifang_cursor_close(&rows);
	return c;
}

static List *
with_sequences(int64 table_id, int64 low, int64 high, Snapshot snap, bool reads,
			   List **without_origin)
{
	return link_copies(read_all(&(BifangLookup){BY_SEQUENCE(table_id, low, high), snap}, reads),
					   without_origin);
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

	*awaited = 0;
	bifang_foreach (const BifangChange, copy, copies)
		*awaited = Max(*awaited, copy->statement_id);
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
	int64 found = 0;
	bool is_past = false;
	BifangCursor rows;
	BifangChange *c;

	bifang_cursor_open(
		&rows, &fields,
		&(BifangLookup){BY_SEQUENCE(table_id, 1, sequence_number + 1), snap, .backward = true});
	while (!is_past && (c = next_change(&rows)) != NULL)
	{
		if (c->snapshot_id == snapshot_id && c->source.file != NULL)
			found = c->sequence_number;
		is_past = found != 0 && c->snapshot_id != snapshot_id;
		pfree(c);
	}
	bifang_cursor_close(&rows);
	return found == 0 ? NIL : with_sequences(table_id, found, found, snap, false, &(List *){NIL});
}

/* Of the highest of these lanes that has one; NULL = none has. */
static BifangChange *
last_of_lanes(int64 table_id, int64 low, int64 high, Snapshot snap)
{
	BifangChange *c = read_first(&(BifangLookup){
		"change_pkey", {BIFANG_IS(table_id), BIFANG_BETWEEN(low, high)}, snap, .backward = true});

	Assert(c == NULL || (c->lane >= low && c->lane <= high));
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
	return read_first(&(BifangLookup){BY_ID(table_id, lane, 0, id), snap, .backward = true});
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
	return read_all(&(BifangLookup){BY_ID(table_id, lane, after + 1, up_to), snap}, false);
}

List *
bifang_changes_between(int64 table_id, Snapshot then, Snapshot now)
{
	List *changes = NIL;

	bifang_foreach (const BifangChange, last, bifang_changes_last(table_id, now))
	{
		int64 seen = bifang_changes_lane_end(table_id, last->lane, then);

		if (seen < last->id)
			changes = list_concat(
				changes, bifang_changes_of_lane(table_id, last->lane, seen, last->id, now));
	}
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
tuple_of(const BifangChange *c, Snapshot snap)
{
	BifangCursor rows;
	HeapTuple tuple;

	bifang_cursor_open(&rows, &fields,
					   &(BifangLookup){BY_ID(c->table_id, c->lane, c->id, c->id), snap});
	if (!bifang_cursor_next(&rows, NULL))
		refuse_missing(c);
	tuple = heap_copytuple(rows.tuple);
	bifang_cursor_close(&rows);
	return tuple;
}

BfView
bifang_changes_detail(const BifangChange *c, Snapshot snap)
{
	Relation rel = bifang_rows_open("change", AccessShareLock);
	bool isnull;
	Datum value = heap_getattr(tuple_of(c, snap), CHANGE_DETAIL, RelationGetDescr(rel), &isnull);
	bytea *bytes = isnull ? NULL : DatumGetByteaPP(value);

	table_close(rel, AccessShareLock);
	return isnull
			   ? (BfView){NULL, 0}
			   : (BfView){(const uint8_t *) VARDATA_ANY(bytes), (uint32) VARSIZE_ANY_EXHDR(bytes)};
}

/* The change of a load may have millions of entries, which a concurrent UPDATE follows one by one.
 */
static void
read_successors(const BifangChange *after, Snapshot snap, BifangSuccessors *known)
{
	const BfView order = bifang_changes_detail(after, snap);
	const Size bytes = (Size) (after->end_entry - after->first_entry) * sizeof(int32);

	if (known->entries != NULL)
		pfree(known->entries);
	known->change_id = after->id;
	known->entries =
		order.ptr == NULL ? NULL : memset(MemoryContextAlloc(known->cxt, bytes), -1, bytes);
	for (uint32 i = 0; order.ptr != NULL && i < order.len / sizeof(int32); i++)
		if (bf_load32le(order.ptr + i * sizeof(int32)) < bytes / sizeof(int32))
			known->entries[bf_load32le(order.ptr + i * sizeof(int32))] = (int32) i;
}

void
bifang_changes_successor(const BifangChange *before, int64 ordinal, Snapshot snap,
						 BifangSuccessors *known, int64 *ledger_id, int64 *entry)
{
	const BifangChange *c = bifang_changes_up_to(before->table_id, before->lane, before->id, snap);
	int64 statement_id;
	BifangCursor rows;

	if (c == NULL || c->id != before->id)
		refuse_missing(before);
	statement_id = c->statement_id;
	bifang_cursor_open(&rows, &fields,
					   &(BifangLookup){BY_ID(c->table_id, c->lane, c->id + 1, PG_INT64_MAX), snap});
	do
	{
		c = next_change(&rows);
		if (c == NULL)
			refuse_missing(before);
	} while (c->kind != BIFANG_CHANGE_AFTER || c->statement_id != statement_id ||
			 ordinal >= c->first_ordinal + c->end_entry - c->first_entry);
	bifang_cursor_close(&rows);
	*ledger_id = c->source.key;
	if (known->change_id != c->id)
		read_successors(c, snap, known);
	ordinal -= c->first_ordinal;
	if (ordinal < 0 || (known->entries != NULL && known->entries[ordinal] < 0))
		refuse_missing(c);
	*entry = c->first_entry + (known->entries != NULL ? known->entries[ordinal] : ordinal);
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

	Assert(sequence_number >= 0);
	bifang_foreach (BifangChange, change, changes)
	{
		HeapTuple old = tuple_of(change, snap);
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
	TransactionId horizon;
	BifangCursor rows;

	bifang_cursor_open(&rows, &fields,
					   &(BifangLookup){BY_SEQUENCE(table_id, low, high), .lock = RowExclusiveLock});
	horizon = GetOldestNonRemovableTransactionId(rows.rel);
	while (bifang_cursor_next(&rows, NULL))
	{
		if (known_to_all &&
			!TransactionIdPrecedes(HeapTupleHeaderGetXmin(rows.tuple->t_data), horizon))
			continue;
		goes(DatumGetInt64(bifang_cursor_value(&rows, CHANGE_ID)), rows.snap);
		bifang_cursor_delete(&rows);
	}
	bifang_cursor_close(&rows);
	CommandCounterIncrement();
}

void
bifang_changes_delete_void(int64 table_id, BifangChangeGoes goes)
{
	SnapshotData dirty;
	List *copies;
	Relation rel;
	Snapshot snap;

	InitDirtySnapshot(dirty);
	list_free_deep(with_sequences(table_id, 0, 0, &dirty, false, &copies));
	if (copies == NIL)
		return;
	rel = bifang_rows_open("change", RowExclusiveLock);
	snap = RegisterSnapshot(GetLatestSnapshot());
	bifang_foreach (const BifangChange, c, copies)
	{
		goes(c->id, snap);
		bifang_rows_delete(rel, &tuple_of(c, snap)->t_self);
	}
	UnregisterSnapshot(snap);
	table_close(rel, NoLock);
	CommandCounterIncrement();
}
