/*
 * pg/catalog/changes/row_digests.c: see row_digests.h.
 */
#include "pg/catalog/changes/row_digests.h"

#include "access/table.h"
#include "access/tableam.h"
#include "access/xact.h"
#include "fmgr.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "pg/catalog/rows/rows.h"
#include "pg/server/host.h"
#include "pg/server/version.h"

/* So few are not toasted, which a tuple that its own command deletes must not be. */
#define LOCK_MARKS_MAX 32

enum
{
	MARK_CHANGE = 1,
	MARK_BYTES,
	MARK_NATTS = MARK_BYTES
};

static ItemPointerData
insert(Relation rel, int64 id, const BfDigestRecord *r, CommandId cid)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "marks", BIFANG_ARENA_MAX_METADATA);
	BifangInserter *in = bifang_inserter_begin(rel);
	bool nulls[MARK_NATTS] = {false};
	ItemPointerData tid;
	BfBuffer *bytes;
	BfError err = {0};

	BIFANG_CHECK(bf_buffer_new(a, MaxAllocSize, &bytes, &err), &err);
	BIFANG_CHECK(bf_buffer_append(bytes, (char[VARHDRSZ]){0}, VARHDRSZ, &err), &err);
	BIFANG_CHECK(bf_digest_record_write(r, bytes, &err), &err);
	SET_VARSIZE(bytes->data, bytes->len);
	tid = bifang_inserter_put(in, (Datum[]){Int64GetDatum(id), PointerGetDatum(bytes->data)}, nulls,
							  cid);
	bifang_inserter_end(in);
	bifang_arena_free(a);
	return tid;
}

void
bifang_marks_insert(int64 change_id, const BfDigestRecord *r, CommandId cid)
{
	Relation rel;

	if (!bifang_rows_exist("row_mark"))
		return;
	rel = bifang_rows_open("row_mark", RowExclusiveLock);
	(void) insert(rel, change_id, r, cid);
	table_close(rel, NoLock);
}

static void
read_record(BfArena *a, Relation rel, HeapTuple tuple, BfDigestRecord *out)
{
	Datum values[MARK_NATTS];
	bool nulls[MARK_NATTS];
	BfError err = {0};
	bytea *bytes;

	bifang_rows_read(rel, tuple, MARK_NATTS, values, nulls);
	bytes = DatumGetByteaPCopy(values[BIFANG_SLOT(MARK_BYTES)]);
	if (bf_digest_record_read(a, (BfView){(uint8 *) VARDATA(bytes), VARSIZE(bytes) - VARHDRSZ}, out,
							  &err) != BF_OK)
	{
		bf_error_object(&err, "bifang.row_mark");
		bifang_report(&err);
	}
	pfree(bytes);
}

bool
bifang_marks_find(BfArena *a, int64 change_id, Snapshot snap, BfDigestRecord *out)
{
	ScanKeyData key;
	BifangRows rows;
	HeapTuple tuple;
	Relation rel;

	if (!bifang_rows_exist("row_mark"))
		return false;
	rel = bifang_rows_open("row_mark", AccessShareLock);
	bifang_rows_key_int8(&key, MARK_CHANGE, change_id);
	rows = bifang_rows_begin(rel, "row_mark_idx", snap, 1, &key);
	tuple = bifang_rows_next(&rows);
	if (tuple != NULL && out != NULL)
		read_record(a, rel, tuple, out);
	bifang_rows_end(&rows);
	table_close(rel, AccessShareLock);
	return tuple != NULL;
}

void
bifang_marks_delete(int64 change_id)
{
	if (bifang_rows_exist("row_mark"))
		bifang_rows_delete_of("row_mark", "row_mark_idx", change_id);
}

/* ---- locks ---- */

static int64
id_of_locks(int64 table_id, bool exclusive)
{
	return -1 - 2 * table_id - exclusive;
}

void
bifang_marks_lock(int64 table_id, bool exclusive, const BfDigestRecord *r)
{
	Relation rel = bifang_rows_open("row_mark", RowExclusiveLock);
	const CommandId cid = GetCurrentCommandId(true);
	BfDigestRecord part = *r;

	part.covered = "";
	for (int64 done = 0; done < r->digests.n; done += part.digests.n)
	{
		TM_FailureData failure;
		ItemPointerData tid;

		part.digests =
			(BfDigestedRows){r->digests.all + done, Min(r->digests.n - done, LOCK_MARKS_MAX)};
		tid = insert(rel, id_of_locks(table_id, exclusive), &part, cid);
		if (table_tuple_delete(rel, &tid, cid + 1, InvalidSnapshot, InvalidSnapshot, true, &failure,
							   false) != TM_Ok)
			elog(ERROR, "could not delete the marks of locked rows");
	}
	table_close(rel, NoLock);
}

List *
bifang_marks_of_locks(BfArena *a, int64 table_id, bool exclusive)
{
	Relation rel = bifang_rows_open("row_mark", AccessShareLock);
	List *records = NIL;
	SnapshotData dirty;
	ScanKeyData key;
	BifangRows rows;
	HeapTuple tuple;

	InitDirtySnapshot(dirty);
	bifang_rows_key_int8(&key, MARK_CHANGE, id_of_locks(table_id, exclusive));
	rows = bifang_rows_begin(rel, "row_mark_idx", &dirty, 1, &key);
	while ((tuple = bifang_rows_next(&rows)) != NULL)
	{
		records = lappend(records, palloc(sizeof(BfDigestRecord)));
		read_record(a, rel, tuple, llast(records));
	}
	bifang_rows_end(&rows);
	table_close(rel, AccessShareLock);
	return records;
}
