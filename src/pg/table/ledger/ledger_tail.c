/*
 * pg/table/ledger/ledger_tail.c: rows of small transactions, in bifang.tail and on their way out of
 * it.
 *
 * A transaction begins in the tail. Its batches are made in memory; a row of bifang.tail has those
 * of a statement, so COMMIT costs what it costs an ordinary table. When it has written more than
 * bifang.tail_limit, or the tail has become long, it settles the ledger and goes on in its files:
 *
 *   what is in memory becomes a row
 *   all rows, own and others', are read, merged into large batches, appended to the files
 *   the rows are deleted, a row of bifang.append tells the files' new end
 *   --PRE_COMMIT--> the files are synced
 *
 * all of it under the ledger's lock and in the transaction. Where that fails nothing of it shows:
 * the rows are there, and what was appended lies behind the acknowledged end, to be cut off like
 * bytes of any other lost transaction. Readers with older snapshots find the rows.
 *
 *   snapshot before   files 0..39, rows 40..59 60..99
 *   snapshot after    files 0..39 40..99
 *
 * Rows are deleted under the current command's id, which no snapshot of this transaction is beyond;
 * the files' end is told under one that is not younger. So a snapshot that lacks the rows has the
 * end, and one that has both reads from the files.
 *
 * A ledger that is in_wal never settles: transactions of any size stay in its tail until it is
 * offloaded, and nothing but its segment cache is outside of PostgreSQL's own tables.
 */
#include "pg/table/ledger/ledger_internal.h"

#include "access/xact.h"
#include "utils/memutils.h"
#include "utils/snapmgr.h"

#include "pg/catalog/log/segment_cache.h"
#include "pg/catalog/log/tail.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/server/settings.h"
#include "pg/table/ledger/locks.h"

/* A tail as long is settled by whoever comes next. */
#define TAIL_BYTES_MAX ((int64) 64 << 20)
/* The writer that takes a tail past a multiple of this fills its segment cache. */
#define CACHE_STEP_BYTES ((int64) 1 << 20)
#define MAKER_BYTES_MAX ((size_t) 2 << 30)
#define MAKER_BYTES_KEPT ((size_t) 1 << 20)

/* Makes the batches of all of the backend's writers; codec NULL = there is none. */
static BfBatchMaker maker = {0};

static void
free_batches(void *arg)
{
	bf_buffer_free(arg);
}

void
bifang_tail_begin(BifangWriter *w)
{
	w->tail_kept = w->end.tail_bytes;
	bf_buffer_init(&w->batches, bifang_host(), MaxAllocSize);
	w->free_batches = (MemoryContextCallback){.func = free_batches, .arg = &w->batches};
	MemoryContextRegisterResetCallback(w->cxt, &w->free_batches);
}

bool
bifang_tail_takes(const BifangWriter *w, size_t bytes)
{
	int64 own = w->end.tail_bytes - w->start.tail_bytes;

	Assert(!w->in_files && own >= 0);
	if (w->ledger.in_wal)
		return true;
	return own + (int64) bytes <= (int64) bifang_tail_kb * 1024 && bifang_tail_kb > 0 &&
		   w->start.tail_bytes < TAIL_BYTES_MAX;
}

/* Batches of one large row leave buffers that are not worth keeping. */
static void
renew_maker(void)
{
	static BfArena *arena = NULL;

	if (maker.codec != NULL && maker.packed->cap <= MAKER_BYTES_KEPT)
		return;
	maker.codec = NULL;
	if (arena != NULL)
		bifang_arena_free(arena);
	arena = NULL;
	arena = bifang_arena(TopMemoryContext, "tail batches", MAKER_BYTES_MAX);
	BIFANG_CALL(bf_exec_batch_maker_new, arena, &maker);
}

void
bifang_tail_append(BifangWriter *w, const BfEncodedRows *rows, int64 timestamp_ms)
{
	Assert(!w->in_files && w->end.tail_bytes == w->tail_kept + (int64) w->batches.len);
	renew_maker();
	BIFANG_CALL(bf_exec_batch_make, &maker, rows, w->end.entry, timestamp_ms, &w->batches);
	w->newest_ms = Max(w->newest_ms, timestamp_ms);
	w->end.entry += rows->n;
	w->end.tail_bytes = w->tail_kept + (int64) w->batches.len;
}

/* An abort back to a mark may take a row along that has batches from before the mark. */
static bool
may_be_needed_again(const BifangWriter *w)
{
	for (const BifangWriterMark *m = w->marks; m != NULL; m = m->outer)
		if (!m->in_files && m->end.tail_bytes != m->recorded.tail_bytes)
			return true;
	return false;
}

void
bifang_tail_record(BifangWriter *w)
{
	int64 from = w->recorded.tail_bytes - w->tail_kept;
	BfView batches = {w->batches.data + from,
					  (uint32_t) (w->end.tail_bytes - w->recorded.tail_bytes)};

	Assert(!w->in_files && from >= 0 && (size_t) from + batches.len == w->batches.len);
	Assert(w->recorded.entry < w->end.entry);
	bifang_catalog_insert_tail(w->ledger.id, w->ledger.table_id, w->recorded.entry, w->end.entry,
							   w->end.tail_bytes, batches, w->newest_ms, w->cid);
	w->recorded = w->end;
	if (may_be_needed_again(w))
		return;
	w->batches.len = 0;
	w->tail_kept = w->end.tail_bytes;
}

void
bifang_tail_rewind(BifangWriter *w)
{
	Assert(!w->in_files && w->recorded.tail_bytes <= w->end.tail_bytes);
	if (w->end.tail_bytes < w->tail_kept)
	{
		Assert(w->recorded.tail_bytes == w->end.tail_bytes);
		w->tail_kept = w->end.tail_bytes;
		w->batches.len = 0;
		return;
	}
	w->batches.len = (size_t) (w->end.tail_bytes - w->tail_kept);
}

/* The rows' entries behind those of the files. False: rows or files are damaged. */
static bool
move_entries(BifangWriter *w, int64 *written_at, BfError *err)
{
	const BifangScratch scratch = bifang_scratch_begin("bifang settle");
	BfArena *arena = bifang_arena(scratch.cxt, "settle", BIFANG_ARENA_MAX_SCAN);
	Snapshot snap = RegisterSnapshot(GetLatestSnapshot());
	const BfLogTail *tail = bifang_tail_of(w->ledger.id, w->end.files.entry, snap);
	BfStatus status = bf_ledger_settle(arena, w->log->writer, tail, w->end.entry, w->merges, err);

	*written_at = bifang_catalog_tail_written_at(w->ledger.id, w->end.entry - 1, snap);
	if (status == BF_OK)
		(void) bifang_catalog_delete_tail(w->ledger.id, snap);
	UnregisterSnapshot(snap);
	bifang_scratch_end(scratch);
	if (status == BF_OK)
		return true;
	if (status != BF_ERR_CORRUPT)
		bifang_report(err);
	return false;
}

bool
bifang_tail_settle(BifangWriter *w, CommandId cid, BfError *err)
{
	int64 written_at;

	Assert(!w->in_files && w->log != NULL && bifang_ledger_is_locked(w->ledger.id));
	if (w->end.entry == w->end.files.entry)
	{
		w->in_files = true;
		return true;
	}
	if (!bifang_place_same(w->end, w->recorded))
		bifang_tail_record(w);
	CommandCounterIncrement();
	if (!move_entries(w, &written_at, err))
	{
		BIFANG_CALL(bf_ledger_writer_rewind, w->log->writer, w->end.files);
		return false;
	}
	w->in_files = true;
	w->end.files = bf_ledger_writer_end(w->log->writer);
	w->end.tail_bytes = 0;
	Assert(w->end.files.entry == w->end.entry);
	w->cid = Max(w->cid, cid);
	bifang_catalog_insert_append(&w->ledger, w->end.files, written_at, w->cid);
	w->recorded = w->end;
	return true;
}

/* Its own rows may still be rolled back. The next writer or a reader copies those. */
void
bifang_tail_fill_cache(const BifangWriter *w)
{
	Snapshot snap;

	if (!w->ledger.in_wal || w->start.entry == 0 ||
		w->recorded.tail_bytes / CACHE_STEP_BYTES == w->start.tail_bytes / CACHE_STEP_BYTES)
		return;
	snap = RegisterSnapshot(GetLatestSnapshot());
	bifang_segment_cache_fill(w->ledger.id, w->ledger.created_at, w->start.entry, snap);
	UnregisterSnapshot(snap);
}
