/*
 * pg/ingest/mirror/read.c: reads a source's rows under a snapshot, as rows of its mirror.
 */
#include "pg/ingest/mirror/internal.h"

#include "mirror/copy_pace.h"
#include "miscadmin.h"
#include "utils/memutils.h"
#include "utils/timestamp.h"

#include "pg/ingest/capture/locks.h"
#include "pg/ingest/mirror/cast.h"
#include "pg/server/host.h"
#include "pg/server/progress.h"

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
		/* The host cancels a job for whose lock somebody waits. */
		if (bifang_host()->cancelled(bifang_host()))
			CHECK_FOR_INTERRUPTS();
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

static bool
has_read_enough(const BifangSourceCursor *at)
{
	return at->bytes_min > 0 && at->bytes >= at->bytes_min &&
		   (at->bytes >= at->bytes_max || GetCurrentTimestamp() >= at->until);
}

/* Moves the cursor within its leaf, or to the next one. */
static void
read_leaf(const BifangRun *r, BifangPageRange *f, BifangSourceCursor *at, BifangInbox *rows,
		  BifangChunkFn take, void *arg)
{
	MemoryContext cxt =
		AllocSetContextCreate(CurrentMemoryContext, "bifang chunk", ALLOCSET_DEFAULT_SIZES);
	BfCopyPace pace;

	bifang_read_pages(r, f);
	f->rows = rows;
	pace = bf_copy_pace(at->page, f->leaf_pages, f->leaf_bytes, BLCKSZ);
	while ((pace.end.item > 0 || !has_read_enough(at)) && bf_copy_pace_next(&pace))
	{
		const TimestampTz began = GetCurrentTimestamp();
		MemoryContext caller = MemoryContextSwitchTo(cxt);

		ItemPointerSet(&f->first, pace.first.page, pace.first.item);
		ItemPointerSet(&f->end, pace.end.page, pace.end.item);
		bifang_read_pages(r, f);
		MemoryContextSwitchTo(caller);
		MemoryContextReset(cxt);
		bf_copy_pace_adjust(&pace, bifang_inbox_bytes(rows),
							TimestampDifferenceMilliseconds(began, GetCurrentTimestamp()));
		bifang_inbox_visit(rows, f->leaf->relid, take, arg);
		bifang_inbox_clear(rows);
		bifang_progress_add(0, pace.bytes);
		at->bytes += pace.bytes;
	}
	at->page = pace.end.page;
	if (!bf_copy_pace_next(&pace))
	{
		at->leaf++;
		at->page = 0;
	}
	MemoryContextDelete(cxt);
}

int64
bifang_read_source(const BifangRun *r, const BfSourceShape *shape, BifangSourceCursor *at,
				   Relation target, BifangRowFn take, void *arg)
{
	Reading reading = reading_of(r, shape, target, take, arg);
	ErrorContextCallback context = {error_context_stack, bifang_hint_at_bad_values,
									(void *) &reading.cast};
	BifangInbox *rows = bifang_inbox_new();

	error_context_stack = &context;
	while (at->leaf < list_length(at->leaves) && !has_read_enough(at))
		read_leaf(r,
				  &(BifangPageRange){
					  shape, bf_shape_leaf(shape, list_nth_oid(at->leaves, at->leaf)), at->age},
				  at, rows, take_chunk, &reading);
	error_context_stack = context.previous;
	/* The source prints a label by its newest name, whatever the snapshot is. */
	if (bifang_labels_are_reused(r, shape))
		bifang_upstream_refuse_changed(shape);
	at->n_replaced += bifang_row_cast_replaced(reading.cast);
	return reading.rows;
}

void
bifang_read_query(const BifangRun *r, const BifangPageRange *query, const List *leaves,
				  BifangChunkFn take, void *arg)
{
	BifangSourceCursor at = {leaves};
	BifangInbox *rows = bifang_inbox_new();

	while (at.leaf < list_length(leaves))
	{
		BifangPageRange f = *query;

		f.leaf = bf_shape_leaf(f.shape, list_nth_oid(leaves, at.leaf));
		read_leaf(r, &f, &at, rows, take, arg);
	}
}

void
bifang_read_rows(const BifangRun *r, const BfSourceShape *shape, BifangInbox *rows, Relation target,
				 BifangRowFn take, void *arg)
{
	BfSourceShape own = *shape;
	Reading reading;

	own.columns = bifang_copy_bytes(shape->columns, (Size) own.n_columns * sizeof *own.columns);
	for (BfSourceColumn *c = own.columns; c < own.columns + own.n_columns; c++)
		if (c->target > 0)
		{
			c->typid = TupleDescAttr(RelationGetDescr(target), c->target - 1)->atttypid;
			c->typmod = TupleDescAttr(RelationGetDescr(target), c->target - 1)->atttypmod;
		}
	reading = reading_of(r, &own, target, take, arg);
	bifang_inbox_visit(rows, shape->relid, take_chunk, &reading);
}
