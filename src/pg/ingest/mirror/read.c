/*
 * pg/ingest/mirror/read.c: reads a source's rows under a snapshot, as rows of its mirror.
 */
#include "pg/ingest/mirror/internal.h"

#include "miscadmin.h"
#include "utils/memutils.h"
#include "utils/timestamp.h"

#include "pg/ingest/capture/locks.h"
#include "pg/ingest/mirror/cast.h"
#include "pg/server/progress.h"

/* A chunk holds its table's lock, so its size follows the time and the bytes that the last took. */
#define FIRST_PAGES 8
#define PAGE_ITEMS \
	256 /* a page of large values is read in parts; the last one has all further items */
#define CHUNK_BYTES (4 << 20)
#define CHUNK_MS 200
#define LOCKED_PAUSE_MS 20

typedef struct Reading
{
	BifangRowCast *cast;
	int n_columns;
	bool is_local;
	BifangRowFn take;
	void *arg;
	StringInfoData message;
	BfPgChange change;
	int64 rows;
} Reading;

void
bifang_read_pages(const BifangRun *r, BifangPageRange *f)
{
	const TimestampTz began = GetCurrentTimestamp();

	for (;;)
	{
		bifang_upstream_give_way(r->upstream);
		if (r->upstream->calls->fetch(r->upstream, f))
			return;
		if (r->patience_ms >= 0 &&
			TimestampDifferenceExceeds(began, GetCurrentTimestamp(), r->patience_ms))
			ereport(ERROR, (errcode(ERRCODE_LOCK_NOT_AVAILABLE),
							errmsg("table %s of the source is locked", f->leaf->name)));
		bifang_mirror_pause(LOCKED_PAUSE_MS);
	}
}

static void
take_chunk(void *arg, const char *data, int length)
{
	Reading *r = arg;
	const int64 before = r->rows;
	TransactionId xid;

	for (int offset = 0; bifang_chunk_next(data, length, &offset, &xid, &r->message); r->rows++)
	{
		CHECK_FOR_INTERRUPTS();
		bifang_message_change(&r->message, r->n_columns, r->is_local, &r->change);
		r->take(r->arg, bifang_row_cast(r->cast, r->change.new, NULL));
	}
	bifang_progress_add(r->rows - before, 0);
}

static Reading
reading_of(const BifangRun *r, const BfSourceShape *shape, Relation target, BifangRowFn take,
		   void *arg)
{
	Reading reading = {bifang_row_cast_new(r->set, shape, target), shape->n_columns,
					   bifang_set_is_local(r->set), take, arg};

	initStringInfo(&reading.message);
	reading.change.new = palloc((Size) reading.n_columns * sizeof *reading.change.new);
	return reading;
}

/* Returns the items that the chunk counts as. */
static int64
advance(BifangPageRange *f, int64 items)
{
	const int64 page = ItemPointerGetBlockNumberNoCheck(&f->end);
	const int64 item = f->end.ip_posid;
	const int64 pages = item == 0 ? items / PAGE_ITEMS : 0;

	f->first = f->end;
	if (item + items < PAGE_ITEMS)
		ItemPointerSet(&f->end, (BlockNumber) page, (OffsetNumber) (item + items));
	else
		ItemPointerSet(&f->end, (BlockNumber) Min(page + Max(pages, 1), MaxBlockNumber), 0);
	return pages > 0 ? pages * PAGE_ITEMS : Min(items, PAGE_ITEMS - item);
}

static void
read_leaf(const BifangRun *r, BifangPageRange *f, BifangInbox *rows, Reading *reading)
{
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang chunk", ALLOCSET_DEFAULT_SIZES);
	int64 pages;
	int64 page_bytes;
	int64 most;

	bifang_read_pages(r, f);
	pages = f->leaf_pages;
	page_bytes = Max(f->leaf_bytes / Max(pages, 1), BLCKSZ);
	most = Max((int64) 2 * CHUNK_BYTES * PAGE_ITEMS / page_bytes, 1);
	f->rows = rows;
	for (int64 items = Min(FIRST_PAGES * PAGE_ITEMS, most);
		 ItemPointerGetBlockNumberNoCheck(&f->end) < pages;)
	{
		const TimestampTz began = GetCurrentTimestamp();
		const int64 taken = advance(f, items);
		MemoryContext caller = MemoryContextSwitchTo(cxt);
		int64 load;

		bifang_read_pages(r, f);
		MemoryContextSwitchTo(caller);
		MemoryContextReset(cxt);
		load = Max(bifang_inbox_bytes(rows) / CHUNK_BYTES,
				   TimestampDifferenceMilliseconds(began, GetCurrentTimestamp()) / CHUNK_MS);
		bifang_inbox_visit(rows, f->leaf->relid, take_chunk, reading);
		bifang_inbox_clear(rows);
		bifang_progress_add(0, taken * page_bytes / PAGE_ITEMS);
		items = load == 0 ? Min(2 * items, most) : Max(items / load, 1);
	}
	MemoryContextDelete(cxt);
}

int64
bifang_read_source(const BifangRun *r, const BfSourceShape *shape, const List *leaves,
				   Relation target, BifangRowFn take, void *arg)
{
	Reading reading = reading_of(r, shape, target, take, arg);
	ErrorContextCallback context = {error_context_stack, bifang_hint_at_bad_values,
									(void *) &reading.cast};
	BifangInbox *rows = bifang_inbox_new();
	ListCell *lc;

	error_context_stack = &context;
	foreach (lc, leaves)
		read_leaf(r,
				  &(BifangPageRange){.shape = shape, .leaf = bf_shape_leaf(shape, lfirst_oid(lc))},
				  rows, &reading);
	error_context_stack = context.previous;
	return reading.rows;
}

void
bifang_read_rows(const BifangRun *r, const BfSourceShape *shape, BifangInbox *rows, Relation target,
				 BifangRowFn take, void *arg)
{
	Reading reading = reading_of(r, shape, target, take, arg);

	bifang_inbox_visit(rows, shape->relid, take_chunk, &reading);
}
