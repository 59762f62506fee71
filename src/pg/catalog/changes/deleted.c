/*
 * pg/catalog/changes/deleted.c: see deleted.h.
 */
#include "pg/catalog/changes/deleted.h"

#include "access/heapam.h"
#include "access/table.h"
#include "access/xact.h"
#include "utils/builtins.h"
#include "utils/snapmgr.h"

#include "pg/catalog/changes/row_digests.h"
#include "pg/catalog/changes/row_locks.h"
#include "pg/catalog/rows/mapper.h"
#include "pg/server/settings.h"

enum
{
	DELETED_TABLE = 1,
	DELETED_SOURCE,
	DELETED_ROW,
	DELETED_LANE,
	DELETED_CHANGE,
	DELETED_ORDINAL,
	DELETED_BITMAP,
	DELETED_NATTS = DELETED_BITMAP
};

#define WHOLE_FILE (-1)

struct BifangDeleted
{
	Relation rel;
	Relation by_row;
	BifangInserter *inserter; /* NULL: it only reads */
};

static int64
number_of(Relation rel, HeapTuple tuple, int att)
{
	bool isnull;
	Datum value = heap_getattr(tuple, att, RelationGetDescr(rel), &isnull);

	Assert(!isnull);
	return DatumGetInt64(value);
}

static BifangDeleted *
open_with(LOCKMODE mode)
{
	BifangDeleted *d = palloc(sizeof *d);

	d->rel = bifang_rows_open("deleted", mode);
	d->by_row = index_open(bifang_rows_relid("deleted_row_idx"), AccessShareLock);
	d->inserter = mode == RowExclusiveLock ? bifang_inserter_begin(d->rel) : NULL;
	return d;
}

BifangDeleted *
bifang_deleted_open(void)
{
	return open_with(RowExclusiveLock);
}

BifangDeleted *
bifang_deleted_open_to_read(void)
{
	return open_with(AccessShareLock);
}

void
bifang_deleted_close(BifangDeleted *d)
{
	if (d->inserter != NULL)
		bifang_inserter_end(d->inserter);
	index_close(d->by_row, AccessShareLock);
	table_close(d->rel, d->inserter != NULL ? NoLock : AccessShareLock);
}

/* ---- records ---- */

static int64
number_of_stretch(int64 row)
{
	return WHOLE_FILE - 1 - row / BF_DELETE_RANGE_ROWS;
}

/* The record's rows from `low` to `high`. */
static void
visit_record(Relation rel, HeapTuple tuple, int64 low, int64 high, BifangDeletedVisit visit,
			 void *arg)
{
	const int64 number = number_of(rel, tuple, DELETED_ROW);
	const int64 ordinal = number_of(rel, tuple, DELETED_ORDINAL);
	BfDeleteBitmapReader reader;
	BfRowAndSuccessor found;
	const bytea *bytes;
	bool isnull;
	Datum value;

	for (int64 row = low; number == WHOLE_FILE && row <= high; row++)
		visit(arg, row, -1);
	if (number >= low && number <= high)
		visit(arg, number, ordinal);
	if (number >= WHOLE_FILE)
		return;
	value = heap_getattr(tuple, DELETED_BITMAP, RelationGetDescr(rel), &isnull);
	bytes = isnull ? NULL : DatumGetByteaPP(value);
	if (isnull ||
		!bf_delete_bitmap_open(
			&reader,
			(BfView){(const uint8 *) VARDATA_ANY(bytes), (uint32) VARSIZE_ANY_EXHDR(bytes)},
			(BfRowAndSuccessor){(WHOLE_FILE - 1 - number) * BF_DELETE_RANGE_ROWS, ordinal}, low,
			high))
		ereport(ERROR, (errcode(ERRCODE_DATA_CORRUPTED),
						errmsg("a bitmap in \"bifang.deleted\" is damaged"),
						errhint("Restore the database from a backup.")));
	while (bf_delete_bitmap_next(&reader, &found))
		visit(arg, found.row, found.ordinal);
}

static void
note_ordinal(void *arg, int64 row, int64 ordinal)
{
	*(BfRowAndSuccessor *) arg = (BfRowAndSuccessor){row, ordinal};
}

static bool
record_has(const BifangDeleted *d, HeapTuple tuple, int64 row, int64 *ordinal)
{
	BfRowAndSuccessor found = {-1, -1};

	visit_record(d->rel, tuple, row, row, note_ordinal, &found);
	*ordinal = found.ordinal;
	return found.row == row;
}

static BifangRows
records_between(const BifangDeleted *d, int64 table_id, int64 source, int64 low, int64 high,
				Snapshot snap)
{
	ScanKeyData keys[4];

	bifang_rows_key_int8(&keys[0], DELETED_TABLE, table_id);
	bifang_rows_key_int8(&keys[1], DELETED_SOURCE, source);
	bifang_rows_key_between(&keys[2], DELETED_ROW, low, high);
	return bifang_rows_begin_on(d->rel, d->by_row, snap, lengthof(keys), keys);
}

/* The records that may have some rows of one stretch. Most sources have only records of single
 * rows, so one search is for both the stretch and the whole file until it meets another stretch. */
typedef struct Candidates
{
	const BifangDeleted *d;
	int64 table_id;
	int64 source;
	int64 stretch; /* its row_number */
	Snapshot snap;
	bool singles; /* are being read */
	BifangRows rows;
} Candidates;

static Candidates
candidates_of(const BifangDeleted *d, int64 table_id, int64 source, int64 low, int64 high,
			  Snapshot snap)
{
	Assert(low >= 0 && number_of_stretch(low) == number_of_stretch(high));
	return (Candidates){.d = d,
						.table_id = table_id,
						.source = source,
						.stretch = number_of_stretch(low),
						.snap = snap,
						.singles = true,
						.rows = records_between(d, table_id, source, low, high, snap)};
}

static HeapTuple
search_again(Candidates *c, int64 from)
{
	bifang_rows_end(&c->rows);
	c->singles = false;
	c->rows = records_between(c->d, c->table_id, c->source, from, WHOLE_FILE, c->snap);
	return bifang_rows_next(&c->rows);
}

static HeapTuple
next_candidate(Candidates *c)
{
	HeapTuple tuple = bifang_rows_next(&c->rows);
	int64 number;

	if (tuple == NULL && c->singles)
		tuple = search_again(c, c->stretch);
	if (tuple == NULL)
		return NULL;
	number = number_of(c->d->rel, tuple, DELETED_ROW);
	return number > c->stretch && number < WHOLE_FILE ? search_again(c, WHOLE_FILE) : tuple;
}

/* ---- who has taken a row ---- */

static BifangRows
rows_of_change(const BifangDeleted *d, int64 change_id, Snapshot snap)
{
	ScanKeyData key;

	bifang_rows_key_int8(&key, DELETED_CHANGE, change_id);
	return bifang_rows_begin(d->rel, "deleted_change_idx", snap, 1, &key);
}

/* The tuple that tells who has taken the row: this one, or for a copy (changes.h) any of its
 * origin. NULL: `snap` does not show that. `with_file` shows the file that has the row. */
static HeapTuple
tuple_of_taker(const BifangDeleted *d, int64 table_id, HeapTuple tuple, Snapshot with_file,
			   Snapshot snap)
{
	int64 lane = number_of(d->rel, tuple, DELETED_LANE);
	int64 id = number_of(d->rel, tuple, DELETED_CHANGE);
	List *copies;
	BifangRows rows;

	if (!bf_change_lane_has_copies(lane))
		return tuple;
	copies = bifang_changes_of_lane(table_id, lane, id - 1, id, with_file);
	if (copies == NIL)
		return NULL;
	rows = rows_of_change(d, ((const BifangChange *) linitial(copies))->statement_id, snap);
	tuple = heap_copytuple(bifang_rows_next(&rows));
	bifang_rows_end(&rows);
	return tuple;
}

/* False: the record does not count; see bifang_deleted_find. `dirty` has just found it. */
static bool
find_taker(const BifangDeleted *d, int64 table_id, HeapTuple tuple, Snapshot seen, Snapshot dirty,
		   BifangTaker *out)
{
	TransactionId xmin;
	bool found;

	tuple = tuple_of_taker(d, table_id, tuple, seen, dirty);
	if (tuple == NULL)
		return false;
	xmin = HeapTupleHeaderGetXmin(tuple->t_data);
	*out = (BifangTaker){.running = dirty->xmin,
						 .own = TransactionIdIsCurrentTransactionId(xmin),
						 .change = {.table_id = table_id,
									.lane = number_of(d->rel, tuple, DELETED_LANE),
									.id = number_of(d->rel, tuple, DELETED_CHANGE)}};
	if (out->own)
		out->cid = HeapTupleHeaderGetCmin(tuple->t_data);
	found = out->own ? out->cid >= seen->curcid : XidInMVCCSnapshot(xmin, seen);
	Assert(found || !TransactionIdIsValid(out->running));
	return found;
}

bool
bifang_deleted_find(BifangDeleted *d, int64 table_id, int64 source, int64 row, Snapshot seen,
					BifangTaker *out)
{
	SnapshotData dirty;
	Candidates records;
	HeapTuple tuple;
	int64 ordinal = -1;
	bool found = false;

	InitDirtySnapshot(dirty);
	records = candidates_of(d, table_id, source, row, row, &dirty);
	while (!found && (tuple = next_candidate(&records)) != NULL)
		found = record_has(d, tuple, row, &ordinal) &&
				find_taker(d, table_id, tuple, seen, &dirty, out);
	bifang_rows_end(&records.rows);
	out->ordinal = ordinal;
	return found;
}

typedef struct Finding
{
	BifangDeletedFound found;
	void *arg;
	BifangTaker taker;
} Finding;

static void
tell_found(void *arg, int64 row, int64 ordinal)
{
	Finding *f = arg;

	f->taker.ordinal = ordinal;
	f->found(f->arg, row, &f->taker);
}

void
bifang_deleted_find_all(BifangDeleted *d, int64 table_id, int64 source, int64 low, int64 high,
						Snapshot seen, BifangDeletedFound found, void *arg)
{
	Finding f = {found, arg};
	SnapshotData dirty;
	Candidates records;
	HeapTuple tuple;

	InitDirtySnapshot(dirty);
	records = candidates_of(d, table_id, source, low, high, &dirty);
	while ((tuple = next_candidate(&records)) != NULL)
		if (find_taker(d, table_id, tuple, seen, &dirty, &f.taker))
			visit_record(d->rel, tuple, low, high, tell_found, &f);
	bifang_rows_end(&records.rows);
}

bool
bifang_deleted_find_any(BifangDeleted *d, int64 table_id, int64 source, Snapshot seen)
{
	SnapshotData dirty;
	BifangTaker taker;
	BifangRows rows;
	HeapTuple tuple;
	bool found = false;

	InitDirtySnapshot(dirty);
	rows = records_between(d, table_id, source, PG_INT64_MIN, PG_INT64_MAX, &dirty);
	while (!found && (tuple = bifang_rows_next(&rows)) != NULL)
		found = find_taker(d, table_id, tuple, seen, &dirty, &taker);
	bifang_rows_end(&rows);
	return found;
}

/* If the snapshot shows the change as published, another engine has rolled it back. */
static bool
is_unpublished(const BifangDeleted *d, int64 table_id, HeapTuple tuple, Snapshot snap)
{
	int64 id = number_of(d->rel, tuple, DELETED_CHANGE);
	List *found =
		bifang_changes_of_lane(table_id, number_of(d->rel, tuple, DELETED_LANE), id - 1, id, snap);

	return found == NIL || ((const BifangChange *) linitial(found))->sequence_number == 0;
}

BifangRowFate
bifang_deleted_fate(BifangDeleted *d, int64 table_id, int64 source, int64 row, Snapshot snap,
					TransactionId *running)
{
	BifangRowFate fate = BIFANG_ROW_THERE;
	SnapshotData dirty;
	Candidates records;
	HeapTuple tuple;
	int64 ordinal;

	InitDirtySnapshot(dirty);
	records = candidates_of(d, table_id, source, row, row, running != NULL ? &dirty : snap);
	while (fate == BIFANG_ROW_THERE && (tuple = next_candidate(&records)) != NULL)
	{
		if (!record_has(d, tuple, row, &ordinal))
			continue;
		tuple = tuple_of_taker(d, table_id, tuple, snap, running != NULL ? &dirty : snap);
		if (tuple == NULL)
			continue;
		if (running != NULL && TransactionIdIsValid(dirty.xmin))
			*running = dirty.xmin;
		else if (is_unpublished(d, table_id, tuple, snap))
			fate = TransactionIdIsCurrentTransactionId(HeapTupleHeaderGetXmin(tuple->t_data))
					   ? BIFANG_ROW_OWN
					   : BIFANG_ROW_GONE;
	}
	bifang_rows_end(&records.rows);
	return fate;
}

/* ---- taking rows ---- */

static void
insert_record(BifangDeleted *d, const BifangChange *c, int64 number, int64 ordinal, BfView bitmap,
			  CommandId cid)
{
	text *bytes = bitmap.ptr == NULL
					  ? NULL
					  : cstring_to_text_with_len((const char *) bitmap.ptr, (int) bitmap.len);
	Datum values[DELETED_NATTS] = {Int64GetDatum(c->table_id), Int64GetDatum(c->source.key),
								   Int64GetDatum(number),	   Int64GetDatum(c->lane),
								   Int64GetDatum(c->id),	   Int64GetDatum(ordinal),
								   PointerGetDatum(bytes)};
	bool nulls[DELETED_NATTS] = {[BIFANG_SLOT(DELETED_BITMAP)] = bytes == NULL};

	bifang_inserter_put(d->inserter, values, nulls, cid);
	if (bytes != NULL)
		pfree(bytes);
}

void
bifang_deleted_insert(BifangDeleted *d, const BifangChange *c, const BfRowAndSuccessor *rows, int n,
					  CommandId cid)
{
	const bool bitmaps = bifang_enable_delete_bitmaps;
	uint8 room[BF_DELETE_BITMAP_BYTES_MAX];

	Assert(rows->row >= 0 &&
		   c->kind == (rows->ordinal < 0 ? BIFANG_CHANGE_DELETE : BIFANG_CHANGE_BEFORE));
	for (int done = 0, end = 0; done < n;)
	{
		const BfRowAndSuccessor *first = &rows[done];
		BfView bitmap = {NULL, 0};

		while (end < n && number_of_stretch(rows[end].row) == number_of_stretch(first->row))
			end++;
		if (bitmaps && end - done >= BF_DELETE_BITMAP_ROWS_MIN)
			done += bf_delete_bitmap_write(first, end - done, room, &bitmap);
		else
			done++;
		insert_record(d, c, bitmap.ptr != NULL ? number_of_stretch(first->row) : first->row,
					  first->ordinal, bitmap, cid);
	}
}

void
bifang_deleted_insert_file(BifangDeleted *d, const BifangChange *c, CommandId cid)
{
	Assert(bf_change_drops_file(c));
	insert_record(d, c, WHOLE_FILE, -1, (BfView){NULL, 0}, cid);
}

/* ---- the rows of changes ---- */

static void
visit_rows(Relation rel, HeapTuple tuple, BifangDeletedVisit visit, void *arg)
{
	if (number_of(rel, tuple, DELETED_ROW) != WHOLE_FILE)
		visit_record(rel, tuple, 0, PG_INT64_MAX, visit, arg);
}

void
bifang_deleted_visit(BifangDeleted *d, int64 change_id, Snapshot snap, BifangDeletedVisit visit,
					 void *arg)
{
	BifangRows rows = rows_of_change(d, change_id, snap);
	HeapTuple tuple;

	while ((tuple = bifang_rows_next(&rows)) != NULL)
		visit_rows(d->rel, tuple, visit, arg);
	bifang_rows_end(&rows);
}

typedef struct Reading
{
	BfRows *out;
	int64 n;
	BfError err;
} Reading;

static void
add_row(void *arg, int64 row, int64 ordinal)
{
	Reading *r = arg;

	r->n++;
	if (r->out != NULL)
		BIFANG_CHECK(bf_rows_add(r->out, (uint64) row, &r->err), &r->err);
}

/* Returns how many, at most `most`; `out` may be NULL. */
static int64
read_change(Relation rel, Relation index, int64 id, int64 most, Snapshot snap, BfRows *out)
{
	Reading r = {out, 0};
	ScanKeyData key;
	BifangRows rows;
	HeapTuple tuple;

	bifang_rows_key_int8(&key, DELETED_CHANGE, id);
	rows = bifang_rows_begin_on(rel, index, snap, 1, &key);
	while (r.n < most && (tuple = bifang_rows_next(&rows)) != NULL)
		visit_rows(rel, tuple, add_row, &r);
	bifang_rows_end(&rows);
	return Min(r.n, most);
}

static int64
read_rows(const List *changes, char kind, int64 most, Snapshot snap, BfRows *out)
{
	const BifangIndexed deleted = bifang_indexed_open("deleted", "deleted_change_idx");
	int64 n = 0;

	for (int i = 0; i < list_length(changes) && n < most; i++)
	{
		const BifangChange *c = list_nth(changes, i);

		if (c->kind != BIFANG_CHANGE_AFTER && (kind == 0 || c->kind == kind))
			n += read_change(deleted.rel, deleted.index, c->id, most - n, snap, out);
	}
	bifang_indexed_close(deleted);
	return n;
}

void
bifang_deleted_rows_of_ids(const int64 *ids, int64 n, Snapshot snap, BfRows *out)
{
	const BifangIndexed deleted = bifang_indexed_open("deleted", "deleted_change_idx");

	for (int64 i = 0; i < n; i++)
		(void) read_change(deleted.rel, deleted.index, ids[i], PG_INT64_MAX, snap, out);
	bifang_indexed_close(deleted);
}

void
bifang_deleted_rows(const List *changes, char kind, Snapshot snap, BfRows *out)
{
	(void) read_rows(changes, kind, PG_INT64_MAX, snap, out);
}

int64
bifang_deleted_count(const List *changes, int64 most, Snapshot snap)
{
	return read_rows(changes, 0, most, snap, NULL);
}

/* ---- their way out ---- */

static void
delete_rows(int64 change_id, Snapshot snap)
{
	static const BifangFields records = {"deleted"};

	bifang_fields_delete_all(&records,
							 &(BifangLookup){"deleted_change_idx", {BIFANG_IS(change_id)}, snap});
	bifang_row_digests_delete(change_id);
}

void
bifang_deleted_forget(int64 table_id, int64 before)
{
	bifang_changes_delete(table_id, 1, before - 1, true, delete_rows);
}

void
bifang_deleted_drop(int64 table_id)
{
	bifang_changes_delete(table_id, 0, PG_INT64_MAX, false, delete_rows);
	bifang_row_locks_drop(table_id);
}

void
bifang_deleted_forget_void(int64 table_id)
{
	bifang_changes_delete_void(table_id, delete_rows);
}
