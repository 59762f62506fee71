/*
 * pg/server/cache_memory.c: see cache_memory.h.
 *
 * A thread may use a cached item's host, but must not enter a memory context. So its blocks come
 * from the system, and it leaves the context's blocks for the backend to free.
 */
#include "pg/server/cache_memory.h"

#include "utils/memutils.h"

#include "pg/server/host.h"
#include "pg/server/host_internal.h"

#define ALIGNMENT 16

/* Stands right before the caller's bytes. */
typedef struct Header
{
	void *block;
	bool is_of_context;
	struct Header *next_left;
} Header;

#define EXTRA (sizeof(Header) + ALIGNMENT)

static BfHost hosts[BIFANG_CACHE_KINDS];
static Header *_Atomic left_by_threads;

static void *
cache_alloc(const BfHost *h, size_t size)
{
	const bool is_on_thread = bifang_host_is_on_thread();
	Header *header;
	char *block;

	if (size > MaxAllocHugeSize - EXTRA)
		return NULL;
	block = is_on_thread ? malloc(size + EXTRA)
						 : MemoryContextAllocExtended(h->ctx, size + EXTRA,
													  MCXT_ALLOC_HUGE | MCXT_ALLOC_NO_OOM);
	if (block == NULL)
		return NULL;
	header = (Header *) TYPEALIGN(ALIGNMENT, block + sizeof(Header)) - 1;
	*header = (Header){.block = block, .is_of_context = !is_on_thread};
	return header + 1;
}

static void
free_left(void)
{
	Header *next;

	if (atomic_load_explicit(&left_by_threads, memory_order_relaxed) == NULL)
		return;
	for (Header *header = atomic_exchange(&left_by_threads, NULL); header != NULL; header = next)
	{
		next = header->next_left;
		pfree(header->block);
	}
}

static void
cache_free(const BfHost *h, void *ptr, size_t size)
{
	Header *header;

	if (ptr == NULL)
		return;
	header = (Header *) ptr - 1;
	if (!header->is_of_context)
		free(header->block);
	else if (!bifang_host_is_on_thread())
		pfree(header->block);
	else
	{
		header->next_left = atomic_load(&left_by_threads);
		while (!atomic_compare_exchange_weak(&left_by_threads, &header->next_left, header))
			;
	}
}

/* With these sizes, a block above 1 kB is neither rounded up nor kept when it is freed. The host
 * lends no threads. */
const BfHost *
bifang_cache_host(BifangCacheKind kind)
{
	static const char *const names[BIFANG_CACHE_KINDS] = {
		[BIFANG_CACHE_METADATA] = "bifang cache of table metadata",
		[BIFANG_CACHE_MANIFESTS] = "bifang cache of manifests",
		[BIFANG_CACHE_FOOTERS] = "bifang cache of Parquet footers",
		[BIFANG_CACHE_DELETES] = "bifang cache of deleted rows",
		[BIFANG_CACHE_OTHER] = "bifang cache of other values"};
	BfHost *h = &hosts[kind];

	free_left();
	if (h->ctx == NULL)
	{
		MemoryContext cxt =
			AllocSetContextCreateInternal(TopMemoryContext, names[kind], ALLOCSET_SMALL_SIZES);

		*h = *bifang_host();
		h->ctx = cxt;
		h->mem_alloc = cache_alloc;
		h->mem_free = cache_free;
		h->threads = NULL;
	}
	return h;
}

BfArena *
bifang_cache_arena(BifangCacheKind kind, MemoryContext cxt, const char *name)
{
	return bifang_arena_of_host(bifang_cache_host(kind), cxt, name, BIFANG_ARENA_MAX_METADATA);
}
