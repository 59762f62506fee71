/*
 * pg/catalog/changes/changes.c: see changes.h.
 */
#include "pg/catalog/changes/changes.h"

#include "access/detoast.h"
#include "access/table.h"
#include "access/xact.h"
#include "common/hashfn.h"
#include "storage/procarray.h"
#include "utils/builtins.h"
#include "utils/hsearch.h"
#include "utils/snapmgr.h"
#include "utils/lsyscache.h"
#include "utils/timestamp.h"

#include "scan/change_pack.h"
#include "pg/catalog/changes/row_digests.h"
#include "pg/catalog/rows/conflicts.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/lists.h"

enum
{
	CHANGE_SEQUENCE = 9,
	CHANGE_SNAPSHOT,
	CHANGE_DETAIL = 14,
	CHANGE_EARLIER
};

/* No packed change has an id that is further below that of its row. This bounds the search for it.
 */
#define PACK_IDS_MAX 4096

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
							   AT(detail) | BIFANG_AS_VIEW,
							   BIFANG_NO_MEMBER};
static const BifangFields fields = {
	"change", sizeof(BifangChange), BIFANG_NO_MEMBER, lengthof(columns), columns, .n_new = 1};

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

/* The column `earlier` is missing until the extension is updated from 0.6. */
static bool
has_packs(Relation rel)
{
	return RelationGetDescr(rel)->natts >= CHANGE_EARLIER;
}

static BfView
view_of(Datum value)
{
	const bytea *bytes = value != 0 ? DatumGetByteaPP(value) : NULL;

	return bytes == NULL
			   ? (BfView){NULL, 0}
			   : (BfView){(const uint8_t *) VARDATA_ANY(bytes), (uint32) VARSIZE_ANY_EXHDR(bytes)};
}

/* Reads the changes of each row: first those of its pack, and then its own. */
typedef struct Reader
{
	BifangCursor rows;
	BifangChange own; /* of the current row */
	bool has_own;	  /* `own` is still to come */
	BfChangeUnpacker pack;
	BifangChange current; /* a packed one borrows from the row */
} Reader;

static void
open_reader(Reader *r, const BifangLookup *lookup)
{
	memset(r, 0, sizeof *r);
	bifang_cursor_open(&r->rows, &fields, lookup);
}

static bool
next_row(Reader *r)
{
	BfView pack = {NULL, 0};

	r->has_own = bifang_cursor_next(&r->rows, &r->own);
	if (r->has_own && has_packs(r->rows.rel))
		pack = view_of(bifang_cursor_value(&r->rows, CHANGE_EARLIER));
	r->pack =
		(BfChangeUnpacker){pack.ptr != NULL ? bf_cursor(pack.ptr, pack.len, 0) : (BfCursor){0}};
	return r->has_own;
}

static bool
next_in_row(Reader *r)
{
	if (!r->has_own)
		return false;
	r->current = r->own;
	if (r->pack.bytes.pos != r->pack.bytes.end)
		BIFANG_CALL(bf_change_unpack, &r->pack, &r->current);
	else
		r->has_own = false;
	return true;
}

static bool
next_change(Reader *r)
{
	return next_in_row(r) || (next_row(r) && next_in_row(r));
}

/* Returns a palloc'd copy of a change that a reader has, without its detail. */
static BifangChange *
keep_change(const Reader *r, const BifangChange *c)
{
	BifangChange *copy = bifang_copy_bytes(c, sizeof *c);

	copy->detail = (BfView){NULL, 0};
	if (c->source.file != NULL)
		copy->source = source_named(c->id == r->own.id ? c->source.file : pstrdup(c->source.file));
	return copy;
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

/* Opens a reader of the rows that may have a lane's changes with these ids. */
static void
open_lane(Reader *r, int64 table_id, int64 lane, int64 low, int64 high, Snapshot snap)
{
	open_reader(r, &(BifangLookup){BY_ID(table_id, lane, low,
										 Min(high, PG_INT64_MAX - PACK_IDS_MAX) + PACK_IDS_MAX),
								   snap});
}

static List *
read_all(const BifangLookup *lookup, bool reads)
{
	List *changes = NIL;
	Reader r;

	open_reader(&r, lookup);
	r.rows.rows.tell_conflicts = reads;
	while (next_change(&r))
		changes = lappend(changes, keep_change(&r, &r.current));
	bifang_cursor_close(&r.rows);
	return changes;
}

/* Returns the own change of the look-up's first row, which is that row's last. */
static BifangChange *
read_first(const BifangLookup *lookup)
{
	BifangChange *c;
	Reader r;

	open_reader(&r, lookup);
	c = next_row(&r) ? keep_change(&r, &r.own) : NULL;
	bifang_cursor_close(&r.rows);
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
	Reader r;

	open_reader(
		&r, &(BifangLookup){BY_SEQUENCE(table_id, 1, sequence_number + 1), snap, .backward = true});
	while (!is_past && next_change(&r))
	{
		if (r.current.snapshot_id == snapshot_id && r.current.source.file != NULL)
			found = r.current.sequence_number;
		is_past = found != 0 && r.current.snapshot_id != snapshot_id;
	}
	bifang_cursor_close(&r.rows);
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
	BifangChange last = {0};
	BifangChange *c;
	Reader r;

	open_lane(&r, table_id, lane, id, id, snap);
	while (last.id < id && next_change(&r) && r.current.id <= id)
		last = r.current;
	c = last.id != 0 ? keep_change(&r, &last) : NULL;
	bifang_cursor_close(&r.rows);
	return c != NULL
			   ? c
			   : read_first(&(BifangLookup){BY_ID(table_id, lane, 0, id), snap, .backward = true});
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
	List *changes = NIL;
	Reader r;

	open_lane(&r, table_id, lane, after + 1, up_to, snap);
	while (r.current.id < up_to && next_change(&r))
		if (r.current.id > after && r.current.id <= up_to)
			changes = lappend(changes, keep_change(&r, &r.current));
	bifang_cursor_close(&r.rows);
	return changes;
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

/* Opens a reader of the changes from `c` up to the id `high`, and advances it to `c`. */
static void
open_at(Reader *r, const BifangChange *c, int64 high, Snapshot snap)
{
	open_lane(r, c->table_id, c->lane, c->id, high, snap);
	while (r->current.id != c->id)
		if (!next_change(r) || r->current.id > c->id)
			refuse_missing(c);
}

BfView
bifang_changes_detail(const BifangChange *c, Snapshot snap)
{
	BfView detail;
	Reader r;

	open_at(&r, c, c->id, snap);
	if (c->id == r.own.id)
	{
		const Datum value = bifang_cursor_value(&r.rows, CHANGE_DETAIL);

		detail = view_of(value != 0 ? PointerGetDatum(DatumGetByteaPCopy(value)) : 0);
	}
	else if ((detail = r.current.detail).ptr != NULL)
		detail.ptr = bifang_copy_bytes(detail.ptr, detail.len);
	bifang_cursor_close(&r.rows);
	return detail;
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
	const BifangChange *c;
	int64 statement_id;
	Reader r;

	open_at(&r, before, PG_INT64_MAX, snap);
	statement_id = r.current.statement_id;
	c = &r.current;
	do
	{
		if (!next_change(&r))
			refuse_missing(before);
	} while (c->kind != BIFANG_CHANGE_AFTER || c->statement_id != statement_id ||
			 ordinal >= c->first_ordinal + c->end_entry - c->first_entry);
	bifang_cursor_close(&r.rows);
	*ledger_id = c->source.key;
	if (known->change_id != c->id)
		read_successors(c, snap, known);
	ordinal -= c->first_ordinal;
	if (ordinal < 0 || (known->entries != NULL && known->entries[ordinal] < 0))
		refuse_missing(c);
	*entry = c->first_entry + (known->entries != NULL ? known->entries[ordinal] : ordinal);
}

/* ---- their way out ---- */

typedef struct Publisher
{
	Relation rel;
	BifangInserter *inserter;
	int64 sequence_number;
	int64 snapshot_id;
	HeapTuple held; /* a copy of the last row that was read and is not written yet; NULL: none */
	BifangChange of_held;
	int64 first_id; /* of `pack`, or else of the held row */
	BfChangePack pack;
} Publisher;

static void
write_held(Publisher *p)
{
	int atts[] = {CHANGE_SEQUENCE, CHANGE_SNAPSHOT, CHANGE_EARLIER};
	Datum values[] = {Int64GetDatum(p->sequence_number), Int64GetDatum(p->snapshot_id), 0};
	bool nulls[] = {false, false, p->pack.len == 0};
	HeapTuple tuple;

	if (p->held == NULL)
		return;
	if (p->pack.len > 0)
		values[2] = PointerGetDatum(
			cstring_to_text_with_len((const char *) p->pack.bytes, (int) p->pack.len));
	tuple = heap_modify_tuple_by_cols(p->held, RelationGetDescr(p->rel), has_packs(p->rel) ? 3 : 2,
									  atts, values, nulls);
	bifang_inserter_replace(p->inserter, &p->held->t_self, tuple);
	heap_freetuple(tuple);
	heap_freetuple(p->held);
	p->held = NULL;
	p->pack.len = 0;
}

/* Moves the held change into the pack of the row with that id, if it may. Pending changes are found
 * by their rows, copies are not in the order of their ids, and a dump finds digests by the row. */
static bool
pack_held(Publisher *p, int64 id)
{
	BifangChange *c = &p->of_held;
	bool isnull;
	Datum detail;

	if (p->held == NULL || !has_packs(p->rel) || p->sequence_number == 0 ||
		bf_change_lane_has_copies(c->lane) || id - p->first_id > PACK_IDS_MAX ||
		(c->source.file != NULL && bifang_row_digests_find(NULL, c->id, SnapshotSelf, NULL)))
		return false;
	detail = heap_getattr(p->held, CHANGE_DETAIL, RelationGetDescr(p->rel), &isnull);
	if (!isnull && toast_raw_datum_size(detail) > BF_CHANGE_PACK_BYTES)
		return false;
	c->detail = view_of(isnull ? 0 : detail);
	if (!bf_change_pack_add(&p->pack, c))
		return false;
	bifang_rows_delete(p->rel, &p->held->t_self);
	heap_freetuple(p->held);
	return true;
}

/* A packed change that is withdrawn gets a row again. */
static void
unpack_current(const Publisher *p, const Reader *r)
{
	BifangChange row = r->current;

	row.sequence_number = p->sequence_number;
	row.snapshot_id = p->snapshot_id;
	bifang_fields_insert(&fields, &row);
}

/* Publishes the changes of one lane, from the i-th on, and returns the number of the next change. A
 * pack ends at a row that is not in the list, so the ids of a lane's rows and packs never overlap.
 */
static int
publish_lane(Publisher *p, const List *changes, int i, Snapshot snap)
{
	const BifangChange *first = list_nth(changes, i);
	const BifangChange *c;
	Reader r;

	open_lane(&r, first->table_id, first->lane, first->id, PG_INT64_MAX, snap);
	while (i < list_length(changes) && (c = list_nth(changes, i))->lane == first->lane)
	{
		if (!next_change(&r) || r.current.id > c->id)
			refuse_missing(c);
		if (r.current.id != c->id || r.current.id != r.own.id || !pack_held(p, c->id))
		{
			write_held(p);
			p->first_id = c->id;
		}
		if (r.current.id != c->id)
			continue;
		i++;
		if (r.current.id != r.own.id)
			unpack_current(p, &r);
		else
		{
			p->held = heap_copytuple(r.rows.tuple);
			p->of_held = r.own;
		}
	}
	write_held(p);
	bifang_cursor_close(&r.rows);
	return i;
}

static int
compare_places(const ListCell *a, const ListCell *b)
{
	const BifangChange *x = lfirst(a);
	const BifangChange *y = lfirst(b);

	return x->lane != y->lane ? (x->lane > y->lane) - (x->lane < y->lane)
							  : (x->id > y->id) - (x->id < y->id);
}

void
bifang_changes_publish(const List *changes, int64 sequence_number, int64 snapshot_id, Snapshot snap)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang published changes");
	Relation rel = bifang_rows_open("change", RowExclusiveLock);
	Publisher *p =
		BIFANG_NEW(Publisher, rel, bifang_inserter_begin(rel), sequence_number, snapshot_id);
	List *sorted = list_copy(changes);

	Assert(sequence_number >= 0);
	list_sort(sorted, compare_places);
	for (int i = 0; i < list_length(sorted);)
		i = publish_lane(p, sorted, i, snap);
	bifang_inserter_end(p->inserter);
	table_close(rel, NoLock);
	bifang_scratch_end(scratch);
}

void
bifang_changes_delete(int64 table_id, int64 low, int64 high, bool known_to_all,
					  BifangChangeGoes goes)
{
	TransactionId horizon;
	Reader r;

	open_reader(&r, &(BifangLookup){BY_SEQUENCE(table_id, low, high), .lock = RowExclusiveLock});
	horizon = GetOldestNonRemovableTransactionId(r.rows.rel);
	while (next_row(&r))
	{
		if (known_to_all &&
			!TransactionIdPrecedes(HeapTupleHeaderGetXmin(r.rows.tuple->t_data), horizon))
			continue;
		while (next_in_row(&r))
			goes(r.current.id, r.rows.snap);
		bifang_cursor_delete(&r.rows);
	}
	bifang_cursor_close(&r.rows);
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
		Reader r;

		goes(c->id, snap);
		open_at(&r, c, c->id, snap);
		bifang_rows_delete(rel, &r.rows.tuple->t_self);
		bifang_cursor_close(&r.rows);
	}
	UnregisterSnapshot(snap);
	table_close(rel, NoLock);
	CommandCounterIncrement();
}
