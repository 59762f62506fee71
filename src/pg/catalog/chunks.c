/*
 * pg/catalog/chunks.c: see chunks.h.
 *
 * The server fetches chunk after chunk, and waits for memory at each: the CPU does not guess that
 * they lie backwards in their page, nor where the next page is. Here the index is asked first, and
 * while a chunk is copied its like on the next page is on its way into the cache.
 *
 * A chunk is believed when it has the value's id and the number and size that are due; no snapshot
 * says more of it. For anything else the server is asked, which knows what to skip and what to say.
 */
#include "pg/catalog/chunks.h"

#include "access/genam.h"
#include "access/heaptoast.h"
#include "access/relscan.h"
#include "access/table.h"
#include "access/tableam.h"
#include "access/toast_internals.h"
#include "miscadmin.h"
#include "storage/bufmgr.h"
#include "utils/fmgroids.h"
#include "utils/snapmgr.h"

#define CACHE_LINE 64
#define CHUNK_BYTES ((int32) TOAST_MAX_CHUNK_SIZE)

/* What follows a tuple's header. */
typedef struct Chunk
{
	Oid value;
	int32 number;
	struct varlena bytes;
} Chunk;

typedef struct Value
{
	Relation toast;
	Oid id;
	int32 bytes;
	int32 n_chunks;
	ItemPointerData *places; /* owned */
	uint8 *to;
} Value;

static bool
find_places(Value *v)
{
	Relation *indexes;
	int n_indexes;
	int valid = toast_open_indexes(v->toast, AccessShareLock, &indexes, &n_indexes);
	ScanKeyData key;
	SysScanDesc scan;
	ItemPointer place;
	int32 n = 0;

	ScanKeyInit(&key, 1, BTEqualStrategyNumber, F_OIDEQ, ObjectIdGetDatum(v->id));
	scan = systable_beginscan_ordered(v->toast, indexes[valid], SnapshotAny, 1, &key);
	while ((place = index_getnext_tid(scan->iscan, ForwardScanDirection)) != NULL &&
		   n < v->n_chunks)
		v->places[n++] = *place;
	systable_endscan_ordered(scan);
	toast_close_indexes(indexes, n_indexes, AccessShareLock);
	return place == NULL && n == v->n_chunks;
}

/* NULL: chunk i is not at its place in the page, which is locked. */
static const char *
chunk_in(const Value *v, int32 i, Page page, int32 bytes)
{
	OffsetNumber offset = ItemPointerGetOffsetNumber(&v->places[i]);
	const Size head = MAXALIGN(SizeofHeapTupleHeader);
	HeapTupleHeader tuple;
	const Chunk *chunk;
	ItemId item;

	if (offset > PageGetMaxOffsetNumber(page))
		return NULL;
	item = PageGetItemId(page, offset);
	if (!ItemIdIsNormal(item) || ItemIdGetLength(item) != head + sizeof *chunk + (Size) bytes)
		return NULL;
	tuple = (HeapTupleHeader) PageGetItem(page, item);
	chunk = (const Chunk *) ((const char *) tuple + head);
	if (tuple->t_hoff != head || chunk->value != v->id || chunk->number != i ||
		!VARATT_IS_4B_U(&chunk->bytes) || VARSIZE(&chunk->bytes) != (Size) bytes + VARHDRSZ)
		return NULL;
	return VARDATA(&chunk->bytes);
}

static void
copy_and_fetch(uint8 *to, const char *from, int32 bytes, const char *soon)
{
	int32 i = 0;

	for (; i + CACHE_LINE <= bytes; i += CACHE_LINE)
	{
		__builtin_prefetch(soon + i, 0, 2);
		memcpy(to + i, from + i, CACHE_LINE);
	}
	__builtin_prefetch(soon + i, 0, 2);
	memcpy(to + i, from + i, (Size) (bytes - i));
}

static bool
copy_page(const Value *v, int32 first, int32 end, Buffer buffer, Page next)
{
	Page page = BufferGetPage(buffer);
	int32 i;

	__builtin_prefetch(next);
	LockBuffer(buffer, BUFFER_LOCK_SHARE);
	for (i = first; i < end; i++)
	{
		int32 bytes = Min(CHUNK_BYTES, v->bytes - i * CHUNK_BYTES);
		const char *from = chunk_in(v, i, page, bytes);

		if (from == NULL)
			break;
		copy_and_fetch(v->to + i * CHUNK_BYTES, from, bytes, next + (from - page));
	}
	LockBuffer(buffer, BUFFER_LOCK_UNLOCK);
	return i == end;
}

static BlockNumber
block_of(const Value *v, int32 i)
{
	return ItemPointerGetBlockNumber(&v->places[i]);
}

static bool
copy_pages(const Value *v)
{
	Buffer next = ReadBuffer(v->toast, block_of(v, 0));
	bool good = true;

	for (int32 first = 0, end = 0; good && first < v->n_chunks; first = end)
	{
		Buffer buffer = next;

		CHECK_FOR_INTERRUPTS();
		while (end < v->n_chunks && block_of(v, end) == block_of(v, first))
			end++;
		next = ReadBuffer(v->toast, block_of(v, Min(end, v->n_chunks - 1)));
		good = copy_page(v, first, end, buffer, BufferGetPage(next));
		ReleaseBuffer(buffer);
	}
	ReleaseBuffer(next);
	return good;
}

void
bifang_chunks_read(const struct varatt_external *stored, uint8 *to)
{
	Value v = {.toast = table_open(stored->va_toastrelid, AccessShareLock),
			   .id = stored->va_valueid,
			   .bytes = (int32) VARATT_EXTERNAL_GET_EXTSIZE(*stored),
			   .to = to};

	v.n_chunks = (v.bytes - 1) / CHUNK_BYTES + 1;
	Assert(v.n_chunks > 0);
	v.places = palloc(sizeof *v.places * (Size) v.n_chunks);
	/* The server takes the place for that of a varlena, whose header it leaves alone. */
	if (v.toast->rd_tableam != GetHeapamTableAmRoutine() || !find_places(&v) || !copy_pages(&v))
		table_relation_fetch_toast_slice(v.toast, v.id, v.bytes, 0, v.bytes,
										 (struct varlena *) (to - VARHDRSZ));
	pfree(v.places);
	table_close(v.toast, AccessShareLock);
}
