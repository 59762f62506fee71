/*
 * pg/catalog/stamp.c: see stamp.h.
 */
#include "pg/catalog/stamp.h"

#include "access/heapam.h"
#include "access/xact.h"
#include "storage/bufmgr.h"
#include "utils/inval.h"
#include "utils/snapmgr.h"
#include "utils/syscache.h"

#include "pg/server/version.h"

StaticAssertDecl(sizeof(BifangRelationFile) == 3 * sizeof(Oid), "a stamp has room for it");

static uint64 epoch = 0; /* counts changes of pg_class; 0 = nobody tells yet */

static void
next_epoch(Datum arg, int cache, uint32 hash)
{
	epoch++;
}

BifangStamp
bifang_stamp_of(Relation rel, HeapTuple tuple, Buffer buffer)
{
	BifangStamp s = {.buffer = buffer,
					 .tid = tuple->t_self,
					 .xmin = HeapTupleHeaderGetRawXmin(tuple->t_data),
					 .xmax = HeapTupleHeaderGetRawXmax(tuple->t_data)};

	Assert(BufferGetBlockNumber(buffer) == ItemPointerGetBlockNumber(&s.tid));
	memcpy(s.file, &bifang_relation_file(rel), sizeof s.file);
	if (epoch == 0)
	{
		CacheRegisterSyscacheCallback(RELOID, next_epoch, (Datum) 0);
		epoch++;
	}
	/* A rollback leaves no trace in the header. */
	if (!TransactionIdIsCurrentTransactionId(s.xmin))
		s.epoch = epoch;
	return s;
}

static bool
is_on_page(const BifangStamp *s, Page page)
{
	OffsetNumber offset = s->tid.ip_posid;
	HeapTupleHeader row;

	if (offset > PageGetMaxOffsetNumber(page) || !ItemIdIsNormal(PageGetItemId(page, offset)))
		return false;
	row = (HeapTupleHeader) PageGetItem(page, PageGetItemId(page, offset));
	return HeapTupleHeaderGetRawXmin(row) == s->xmin && HeapTupleHeaderGetRawXmax(row) == s->xmax &&
		   ((row->t_infomask & HEAP_XMAX_INVALID) != 0 ||
			HEAP_XMAX_IS_LOCKED_ONLY(row->t_infomask));
}

/* The table is not locked. Who drops its buffers waits for the pin, as for the checkpointer's, and
 * who rewrites it has told so before anybody can change a row in the new file. */
bool
bifang_stamp_holds(const BifangStamp *s)
{
	BifangRelationFile file;
	bool holds;

	AcceptInvalidationMessages();
	if (s->epoch == 0 || s->epoch != epoch)
		return false;
	if (IsolationUsesXactSnapshot() && XidInMVCCSnapshot(s->xmin, GetTransactionSnapshot()))
		return false;
	memcpy(&file, s->file, sizeof file);
	if (!ReadRecentBuffer(file, MAIN_FORKNUM, ItemPointerGetBlockNumber(&s->tid), s->buffer))
		return false;
	LockBuffer(s->buffer, BUFFER_LOCK_SHARE);
	holds = is_on_page(s, BufferGetPage(s->buffer));
	UnlockReleaseBuffer(s->buffer);
	return holds;
}

bool
bifang_stamp_sign(Relation rel, BifangStamp *s)
{
	HeapTupleData tuple = {.t_self = s->tid};
	TM_FailureData failure;
	Buffer buffer;
	bool locked;

	Assert(ItemPointerIsValid(&s->tid));
	locked = heap_lock_tuple(rel, &tuple, GetCurrentCommandId(true), LockTupleKeyShare,
							 LockWaitBlock, false, &buffer, &failure) == TM_Ok;
	if (locked)
		*s = bifang_stamp_of(rel, &tuple, buffer);
	ReleaseBuffer(buffer);
	return locked;
}
