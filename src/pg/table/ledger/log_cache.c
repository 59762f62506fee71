/*
 * pg/table/ledger/log_cache.c: open ledgers, kept by a backend between transactions.
 *
 * Opening a ledger for writing reads and verifies its tail and takes more time than appending a
 * row. So a writer whose transaction committed stays open for the backend's next one. The lock does
 * not: others may write in between. Whoever takes a kept one holds the ledger's lock again, knows
 * its acknowledged end, and it counts only when that end and the sizes of the files are what they
 * were: then nothing but aborted work, cut off again, can have happened.
 */
#include "pg/table/ledger/ledger_internal.h"

#include "utils/memutils.h"

#include "log/ledger/live.h"
#include "pg/server/error.h"
#include "pg/server/host.h"
#include "pg/table/ledger/locks.h"

#define KEPT_MAX 4
#define MEMORY_KEPT_MAX ((size_t) 8 << 20)
#define LOG_ARENA_MAX ((size_t) 1 << 30)
#define SEGMENT_BYTES_MAX ((int64) 128 << 20)

/* Most recently kept first; NULL = free. */
static BifangLog *kept[KEPT_MAX];

/* Of the segment that holds the end. */
static bool
segment_sizes(const BifangLog *log, int64 *sizes)
{
	return bf_segment_sizes(bifang_host(), log->dir, bf_ledger_writer_end(log->writer).segment,
							sizes);
}

/* Takes it out of the cache. */
static BifangLog *
take_kept(int64 ledger_id)
{
	for (int i = 0; i < KEPT_MAX; i++)
	{
		BifangLog *log = kept[i];

		if (log == NULL || log->ledger_id != ledger_id)
			continue;
		memmove(&kept[i], &kept[i + 1], sizeof kept[0] * (size_t) (KEPT_MAX - 1 - i));
		kept[KEPT_MAX - 1] = NULL;
		return log;
	}
	return NULL;
}

static bool
still_good(const BifangLog *log, const char *dir, BfLedgerEnd end)
{
	BfLedgerEnd last = bf_ledger_writer_end(log->writer);
	int64 sizes[BF_SEGMENT_FILES];

	return strcmp(log->dir, dir) == 0 && last.entry == end.entry && last.segment == end.segment &&
		   last.position == end.position && segment_sizes(log, sizes) &&
		   memcmp(sizes, log->sizes, sizeof sizes) == 0;
}

BifangLog *
bifang_log_open(int64 ledger_id, const char *dir, BfLedgerEnd end, BfError *err)
{
	const BfLedgerOptions options = {
		.codec = BF_CODEC_ZSTD, .level = 0, .segment_bytes_max = SEGMENT_BYTES_MAX};
	BifangLog *log = take_kept(ledger_id);
	MemoryContext cxt;
	BfArena *arena;
	BfStatus status;

	Assert(bifang_ledger_is_locked(ledger_id));
	if (log != NULL)
	{
		Assert(MemoryContextGetParent(log->cxt) == TopMemoryContext);
		MemoryContextSetParent(log->cxt, TopTransactionContext);
		if (still_good(log, dir, end))
			return log;
		bifang_log_close(log);
	}
	cxt = AllocSetContextCreate(TopTransactionContext, "bifang ledger log", ALLOCSET_SMALL_SIZES);
	log = MemoryContextAllocZero(cxt, sizeof *log);
	log->cxt = cxt;
	log->ledger_id = ledger_id;
	log->dir = MemoryContextStrdup(cxt, dir);
	arena = bifang_arena(cxt, "ledger writer", LOG_ARENA_MAX);
	status = bf_ledger_writer_open(arena, log->dir, end, &options, &log->writer, err);
	if (status == BF_OK)
		return log;
	if (status != BF_ERR_CORRUPT && status != BF_ERR_NOTFOUND)
		bifang_report(err);
	MemoryContextDelete(cxt);
	return NULL;
}

void
bifang_log_keep(BifangLog *log)
{
	if (bf_ledger_writer_memory(log->writer) > MEMORY_KEPT_MAX || !segment_sizes(log, log->sizes))
	{
		bifang_log_close(log);
		return;
	}
	if (kept[KEPT_MAX - 1] != NULL)
		bifang_log_close(kept[KEPT_MAX - 1]);
	Assert(MemoryContextGetParent(log->cxt) == TopTransactionContext);
	memmove(&kept[1], &kept[0], sizeof kept[0] * (KEPT_MAX - 1));
	kept[0] = log;
	MemoryContextSetParent(log->cxt, TopMemoryContext);
}

void
bifang_log_close(BifangLog *log)
{
	MemoryContextDelete(log->cxt);
}
