/*
 * pg/catalog/changes/row_digests.c: see row_digests.h.
 */
#include "pg/catalog/changes/row_digests.h"

#include "access/table.h"
#include "access/tableam.h"
#include "access/xact.h"
#include "fmgr.h"
#include "utils/memutils.h"

#include "pg/catalog/rows/mapper.h"
#include "pg/server/host.h"
#include "pg/server/version.h"

/* A lock's tuple has so few digests that it is not toasted, since its own command deletes it. */
#define LOCK_DIGESTS_MAX 32

#define COLUMN_DIGESTS 2

typedef struct Row
{
	int64 change_id;
	BfView digests;
} Row;

#define AT(member) BIFANG_MEMBER(Row, member)
static const Size columns[] = {AT(change_id), AT(digests) | BIFANG_AS_VIEW};
static const BifangFields fields = BIFANG_FIELDS("row_mark", Row, BIFANG_NO_MEMBER, columns);

static ItemPointerData
insert(int64 id, const BfDigestRecord *r, CommandId cid)
{
	BfArena *a = bifang_arena(CurrentMemoryContext, "row digests", BIFANG_ARENA_MAX_METADATA);
	ItemPointerData tid;
	BfBuffer *bytes = BIFANG_RESULT(BfBuffer *, bf_buffer_new, a, MaxAllocSize);

	BIFANG_CALL(bf_digest_record_write, r, bytes);
	tid = bifang_fields_insert_at(&fields, &(Row){id, {bytes->data, (uint32) bytes->len}}, cid);
	bifang_arena_free(a);
	return tid;
}

void
bifang_row_digests_insert(int64 change_id, const BfDigestRecord *r, CommandId cid)
{
	(void) insert(change_id, r, cid);
}

static void
read_record(BfArena *a, const BifangCursor *c, BfDigestRecord *out)
{
	bytea *bytes = DatumGetByteaPCopy(bifang_cursor_value(c, COLUMN_DIGESTS));
	BfError err = {0};

	if (bf_digest_record_read(a, (BfView){(uint8 *) VARDATA(bytes), VARSIZE(bytes) - VARHDRSZ}, out,
							  &err) != BF_OK)
	{
		bf_error_object(&err, "bifang.row_mark");
		bifang_report(&err);
	}
	pfree(bytes);
}

bool
bifang_row_digests_find(BfArena *a, int64 change_id, Snapshot snap, BfDigestRecord *out)
{
	BifangCursor c;
	bool found;

	bifang_cursor_open(&c, &fields, &(BifangLookup){"row_mark_idx", {BIFANG_IS(change_id)}, snap});
	found = bifang_cursor_next(&c, NULL);
	if (found && out != NULL)
		read_record(a, &c, out);
	bifang_cursor_close(&c);
	return found;
}

void
bifang_row_digests_delete(int64 change_id)
{
	bifang_rows_delete_of("row_mark", "row_mark_idx", change_id);
}

/* ---- locks ---- */

static int64
id_of_locks(int64 table_id, bool exclusive)
{
	return -1 - 2 * table_id - exclusive;
}

void
bifang_row_digests_lock(int64 table_id, bool exclusive, const BfDigestRecord *r)
{
	Relation rel = bifang_rows_open("row_mark", RowExclusiveLock);
	const CommandId cid = GetCurrentCommandId(true);
	BfDigestRecord part = *r;

	part.covered = "";
	for (int64 done = 0; done < r->digests.n; done += part.digests.n)
	{
		ItemPointerData tid;

		part.digests =
			(BfDigestedRows){r->digests.all + done, Min(r->digests.n - done, LOCK_DIGESTS_MAX)};
		tid = insert(id_of_locks(table_id, exclusive), &part, cid);
		if (bifang_heap_delete(rel, &tid, cid + 1, true) != TM_Ok)
			elog(ERROR, "could not delete the marks of locked rows");
	}
	table_close(rel, NoLock);
}

List *
bifang_row_digests_of_locks(BfArena *a, int64 table_id, bool exclusive)
{
	const int64 id = id_of_locks(table_id, exclusive);
	List *records = NIL;
	BifangCursor c;

	bifang_cursor_open(
		&c, &fields,
		&(BifangLookup){"row_mark_idx", {BIFANG_IS(id)}, .sees = BIFANG_SEES_UNCOMMITTED});
	while (bifang_cursor_next(&c, NULL))
	{
		records = lappend(records, palloc(sizeof(BfDigestRecord)));
		read_record(a, &c, llast(records));
	}
	bifang_cursor_close(&c);
	return records;
}
