/*
 * pg/scan/read/ctid.c: see ctid.h.
 */
#include "pg/scan/read/ctid.h"

#include "utils/memutils.h"

#include "pg/server/error.h"
#include "pg/server/host.h"
#include "scan/rows.h"

/* In the transaction's memory; NULL before the first ctid. */
static BfRowBlocks *blocks;

static void
forget(void *arg)
{
	blocks = NULL;
}

static void
begin_transaction(void)
{
	MemoryContextCallback *at_end = MemoryContextAlloc(TopTransactionContext, sizeof *at_end);
	BfRowBlocks *fresh = MemoryContextAlloc(TopTransactionContext, sizeof *fresh);

	BIFANG_CALL(bf_row_blocks_init, bifang_arena(TopTransactionContext, "ctids", SIZE_MAX), fresh);
	*at_end = (MemoryContextCallback){forget};
	MemoryContextRegisterResetCallback(TopTransactionContext, at_end);
	blocks = fresh;
}

ItemPointerData
bifang_ctid_of(BifangSource source, int64 row)
{
	ItemPointerData ctid;
	BfStatus status;
	uint32 block;
	BfError err;

	Assert(row >= 0 && (source.key < 0) == (source.file != NULL));
	if (blocks == NULL)
		begin_transaction();
	bf_error_clear(&err);
	status = bf_row_blocks_find(blocks, source.key, source.file, row, &block, &err);
	if (status == BF_ERR_CONFLICT)
		elog(ERROR, "%s", err.text);
	BIFANG_CHECK(status, &err);
	ItemPointerSet(&ctid, block, (OffsetNumber) (row % BF_BLOCK_ROWS + FirstOffsetNumber));
	return ctid;
}

bool
bifang_ctid_row(ItemPointer ctid, BifangSource *source, int64 *row)
{
	BfRowBlock block;

	if (!ItemPointerIsValid(ctid) || ItemPointerGetOffsetNumber(ctid) > BF_BLOCK_ROWS)
		return false;
	block = bf_row_blocks_at(blocks, ItemPointerGetBlockNumber(ctid));
	*source = (BifangSource){block.source, block.file};
	*row = block.first_row + ItemPointerGetOffsetNumber(ctid) - FirstOffsetNumber;
	return true;
}
