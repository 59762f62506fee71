/*
 * pg/catalog/pages.c: see pages.h.
 */
#include "pg/catalog/pages.h"

#include "access/heapam.h"
#include "access/relscan.h"
#include "miscadmin.h"
#include "storage/bufmgr.h"

#include "pg/server/version.h"

#define CACHE_LINE ((size_t) 64)

/* One that keeps out of serializable conflicts looks at versions of rows in its own way. */
static bool
is_ordinary(const BifangPages *p)
{
	return IsMVCCSnapshot(p->rows.scan->iscan->xs_snapshot);
}

static Buffer
pin(Relation rel, BlockNumber block, Buffer last)
{
	if (last != InvalidBuffer && BufferGetBlockNumber(last) == block)
	{
		IncrBufferRefCount(last);
		return last;
	}
	if (last > 0 && last < NBuffers &&
		ReadRecentBuffer(bifang_relation_file(rel), MAIN_FORKNUM, block, last + 1))
		return last + 1;
	return ReadBuffer(rel, block);
}

static BifangPagePlace
find_next(BifangPages *p)
{
	ItemPointer tid = index_getnext_tid(p->rows.scan->iscan, ForwardScanDirection);

	if (tid == NULL)
		return (BifangPagePlace){.buffer = InvalidBuffer};
	return (BifangPagePlace){
		*tid, pin(p->rows.scan->heap_rel, ItemPointerGetBlockNumber(tid), p->current.buffer)};
}

static void
release(const BifangPagePlace *place)
{
	if (place->buffer != InvalidBuffer)
		ReleaseBuffer(place->buffer);
}

BifangPages
bifang_pages_begin(BifangRows rows)
{
	BifangPages p = {rows};

	Assert(rows.index != NULL);
	if (is_ordinary(&p))
		p.next = find_next(&p);
	return p;
}

HeapTuple
bifang_pages_next(BifangPages *p)
{
	bool shown = false;

	if (!is_ordinary(p))
		return bifang_rows_next(&p->rows);
	while (!shown && p->next.buffer != InvalidBuffer)
	{
		CHECK_FOR_INTERRUPTS();
		release(&p->current);
		p->current = p->next;
		p->next = find_next(p);
		LockBuffer(p->current.buffer, BUFFER_LOCK_SHARE);
		shown = heap_hot_search_buffer(&p->current.tid, p->rows.scan->heap_rel, p->current.buffer,
									   p->rows.scan->iscan->xs_snapshot, &p->tuple, NULL, true);
		LockBuffer(p->current.buffer, BUFFER_LOCK_UNLOCK);
	}
	return shown ? &p->tuple : NULL;
}

void
bifang_pages_copy(const BifangPages *p, uint8 *to, const uint8 *from, size_t n)
{
	size_t i = 0;

	Assert(to != NULL && from != NULL);
	if (n > BLCKSZ / 2 && p->next.buffer != InvalidBuffer)
	{
		const char *next = BufferGetPage(p->next.buffer);

		for (; i + CACHE_LINE <= Min(n, BLCKSZ); i += CACHE_LINE)
		{
			__builtin_prefetch(next + i, 0, 2);
			memcpy(to + i, from + i, CACHE_LINE);
		}
		for (size_t rest = i; rest < BLCKSZ; rest += CACHE_LINE)
			__builtin_prefetch(next + rest, 0, 2);
	}
	memcpy(to + i, from + i, n - i);
}

void
bifang_pages_end(BifangPages *p)
{
	release(&p->current);
	release(&p->next);
	bifang_rows_end(&p->rows);
}
