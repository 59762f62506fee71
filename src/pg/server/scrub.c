/*
 * pg/server/scrub.c: see scrub.h.
 *
 * Dead rows are left to VACUUM, whose WAL records end the queries of a standby that can still see
 * them. Nobody reads the bytes that are overwritten here.
 */
#include "pg/server/scrub.h"

#include "access/heapam.h"
#include "access/htup_details.h"
#include "access/tableam.h"
#include "access/xloginsert.h"
#include "catalog/index.h"
#include "commands/vacuum.h"
#include "miscadmin.h"
#include "storage/bufmgr.h"
#include "storage/lmgr.h"
#include "utils/rel.h"

#include "pg/server/progress.h"
#include "pg/server/version.h"

static bool
has_dead_row(Relation rel, Buffer buffer, TransactionId before)
{
	Page page = BufferGetPage(buffer);

	for (OffsetNumber at = PageGetMaxOffsetNumber(page); at >= FirstOffsetNumber; at--)
	{
		ItemId item = PageGetItemId(page, at);
		HeapTupleData tuple = {.t_len = ItemIdGetLength(item), .t_tableOid = RelationGetRelid(rel)};

		if (!ItemIdIsNormal(item))
			continue;
		tuple.t_data = (HeapTupleHeader) PageGetItem(page, item);
		ItemPointerSet(&tuple.t_self, BufferGetBlockNumber(buffer), at);
		if (HeapTupleSatisfiesVacuum(&tuple, before, buffer) == HEAPTUPLE_DEAD &&
			TransactionIdPrecedes(HeapTupleHeaderGetXmin(tuple.t_data), before))
			return true;
	}
	return false;
}

/* Returns true if any of the bytes was not zero. */
static bool
clear_bytes(char *bytes, Size n)
{
	if (n == 0 || (bytes[0] == 0 && memcmp(bytes, bytes + 1, n - 1) == 0))
		return false;
	memset(bytes, 0, n);
	return true;
}

/* Rows are packed at the page's end, so the unused bytes are the hole and the rows' padding. */
static void
clear_unused(Relation rel, Buffer buffer)
{
	Page page = BufferGetPage(buffer);
	const PageHeaderData *header = (PageHeader) page;
	bool changed;

	START_CRIT_SECTION();
	changed = clear_bytes((char *) page + header->pd_lower, header->pd_upper - header->pd_lower);
	for (OffsetNumber at = PageGetMaxOffsetNumber(page); at >= FirstOffsetNumber; at--)
	{
		ItemId item = PageGetItemId(page, at);
		const Size length = ItemIdGetLength(item);

		if (ItemIdIsNormal(item))
			changed |=
				clear_bytes((char *) PageGetItem(page, item) + length, MAXALIGN(length) - length);
	}
	if (changed)
		MarkBufferDirty(buffer);
	if (changed && RelationNeedsWAL(rel))
		(void) log_newpage_buffer(buffer, true);
	END_CRIT_SECTION();
}

/* Clears the pages from *block on. Returns false at the first one that has a dead row. */
static bool
clear_pages(Relation rel, TransactionId before, BufferAccessStrategy strategy, BlockNumber *block)
{
	const BlockNumber n_blocks = RelationGetNumberOfBlocks(rel);
	bool is_blocked = false;

	bifang_progress_begin(BIFANG_COMMAND_ERASE, InvalidOid);
	bifang_progress_phase(BIFANG_PHASE_PAGES);
	bifang_progress_total(n_blocks - *block, 0);
	while (*block < n_blocks && !is_blocked)
	{
		Buffer buffer = ReadBufferExtended(rel, MAIN_FORKNUM, *block, RBM_NORMAL, strategy);

		LockBuffer(buffer, BUFFER_LOCK_EXCLUSIVE);
		is_blocked = has_dead_row(rel, buffer, before);
		if (!is_blocked && !PageIsNew(BufferGetPage(buffer)))
			clear_unused(rel, buffer);
		UnlockReleaseBuffer(buffer);
		*block += !is_blocked;
		bifang_progress_add(1, 0);
		CHECK_FOR_INTERRUPTS();
	}
	bifang_progress_end();
	return !is_blocked;
}

/* Truncation would need a lock that keeps writers out. */
static void
vacuum_heap(Relation rel, BufferAccessStrategy strategy)
{
	VacuumParams params = {.options = VACOPT_VACUUM,
						   .freeze_min_age = -1,
						   .freeze_table_age = -1,
						   .multixact_freeze_min_age = -1,
						   .multixact_freeze_table_age = -1,
						   .index_cleanup = VACOPTVALUE_AUTO,
						   .truncate = VACOPTVALUE_DISABLED,
						   .nworkers = -1};

	table_relation_vacuum(rel, &params, strategy);
}

/* The lock is VACUUM's. No reader or writer waits for it, or behind a request for it. */
bool
bifang_scrub_heap(Oid relid, TransactionId before)
{
	Relation rel = table_open(relid, ShareUpdateExclusiveLock);
	const Oid toast = rel->rd_rel->reltoastrelid;
	BufferAccessStrategy strategy = GetAccessStrategy(BAS_VACUUM);
	BlockNumber block = 0;
	bool done = clear_pages(rel, before, strategy, &block);

	if (!done)
	{
		vacuum_heap(rel, strategy);
		done = clear_pages(rel, before, strategy, &block);
	}
	if (done && block > 0)
		FlushRelationBuffers(rel);
	FreeAccessStrategy(strategy);
	table_close(rel, NoLock);
	return done && (!OidIsValid(toast) || bifang_scrub_heap(toast, before));
}

bool
bifang_scrub_index(Oid index)
{
	const Oid heap = IndexGetRelation(index, false);
	ReindexParams params = {0};

	if (!ConditionalLockRelationOid(heap, ShareLock))
		return false;
	if (!ConditionalLockRelationOid(index, AccessExclusiveLock))
	{
		UnlockRelationOid(heap, ShareLock);
		return false;
	}
	bifang_reindex_index(index, true, RELPERSISTENCE_PERMANENT, &params);
	return true;
}
