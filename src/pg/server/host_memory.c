/*
 * pg/server/host_memory.c: memory for the core.
 *
 * Blocks beyond a certain size are kept for reuse when they are freed, up to a limit: the page
 * faults of fresh memory cost more than decoding into it, and a scan of a few rows takes no longer
 * than malloc() takes to give the top of the heap back to the system and to ask for it again. Large
 * blocks are mapped, so that they go back to the system when they are not kept.
 */
#include "pg/server/host_internal.h"

#include <pthread.h>
#include <sys/mman.h>

#include "base/block_cache.h"

#define HUGE_BYTES_MIN ((size_t) 4 * 1024 * 1024)

static BfBlockCache cache;
/* Threads allocate, too. */
static pthread_mutex_t lock = PTHREAD_MUTEX_INITIALIZER;

void *
bifang_host_alloc(const BfHost *h, size_t size)
{
	void *ptr;

	(void) h;
	if (size < BF_BLOCK_BYTES_MIN)
		return malloc(size);
	if (size > SIZE_MAX / 4)
		return NULL;
	size = bf_block_size(size);
	pthread_mutex_lock(&lock);
	ptr = bf_block_cache_take(&cache, size);
	pthread_mutex_unlock(&lock);
	if (ptr != NULL)
		return ptr;
	if (size < BF_BLOCK_LARGE_BYTES_MIN)
		return malloc(size);
	ptr = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);
	if (ptr == MAP_FAILED)
		return NULL;
#ifdef MADV_HUGEPAGE
	/* One page fault instead of 512. It is only advice, so a refusal does no harm. */
	if (size >= HUGE_BYTES_MIN)
		(void) madvise(ptr, size, MADV_HUGEPAGE);
#endif
	return ptr;
}

static void
give_back(void *ptr, size_t size)
{
	if (size >= BF_BLOCK_LARGE_BYTES_MIN)
		munmap(ptr, size);
	else
		free(ptr);
}

void
bifang_host_free(const BfHost *h, void *ptr, size_t size)
{
	(void) h;
	if (ptr == NULL)
		return;
	if (size < BF_BLOCK_BYTES_MIN)
	{
		free(ptr);
		return;
	}
	size = bf_block_size(size);
	if (!bf_block_cache_accepts(size))
	{
		give_back(ptr, size);
		return;
	}
	pthread_mutex_lock(&lock);
	bf_block_cache_put(&cache, ptr, size, give_back);
	pthread_mutex_unlock(&lock);
}
