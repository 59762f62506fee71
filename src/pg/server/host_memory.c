/*
 * pg/server/host_memory.c: memory for the core.
 *
 * Blocks beyond a certain size are kept for reuse when they are freed, up to a limit: the page
 * faults of fresh memory cost more than decoding into it, and a scan of a few rows takes no longer
 * than malloc() takes to give the top of the heap back to the system and to ask for it again. Large
 * blocks are mapped, so that they go back to the system when they are not kept.
 *
 * Threads need far more than is kept. Each gets the rest from a region of its own
 * (base/block_region.h), which goes back to the system when the threads have ended and its blocks
 * are free. The backend takes nothing from a region, because its blocks may stay in caches.
 */
#include "pg/server/host_internal.h"

#include <pthread.h>
#include <sys/mman.h>

#include "base/block_region.h"

#define HUGE_BYTES_MIN ((size_t) 4 * 1024 * 1024)
#define REGIONS_MAX 32

typedef struct Region
{
	pthread_mutex_t lock; /* other threads free the region's blocks too */
	BfBlockRegion blocks;
} Region;

/* Nobody waits for this lock, since the system's allocator serves as well. */
static pthread_mutex_t cache_lock = PTHREAD_MUTEX_INITIALIZER;
static BfBlockCache cache;

static Region regions[REGIONS_MAX];
static uint8_t *_Atomic region_memory[REGIONS_MAX]; /* NULL: the region is not mapped */
static atomic_int n_owners[REGIONS_MAX];
static atomic_int n_threads;
static _Thread_local int own_region = -1;

static void *
map_block(size_t size)
{
	void *ptr = mmap(NULL, size, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS, -1, 0);

	if (ptr == MAP_FAILED)
		return NULL;
#ifdef MADV_HUGEPAGE
	/* One page fault instead of 512. It is only advice, so a refusal does no harm. */
	if (size >= HUGE_BYTES_MIN)
		(void) madvise(ptr, size, MADV_HUGEPAGE);
#endif
	return ptr;
}

static void *
take_from_own_region(size_t size)
{
	void *ptr = NULL;

	pthread_mutex_lock(&regions[own_region].lock);
	if (region_memory[own_region] == NULL)
		region_memory[own_region] = map_block(BF_REGION_BYTES);
	if (region_memory[own_region] != NULL)
		ptr = bf_block_region_take(&regions[own_region].blocks, region_memory[own_region], size);
	pthread_mutex_unlock(&regions[own_region].lock);
	return ptr;
}

/* Needs the region's lock. The address is forgotten first, since it may be mapped again at once. */
static void
unmap_if_unused(int number)
{
	uint8_t *memory = region_memory[number];

	if (memory == NULL || regions[number].blocks.n_used > 0)
		return;
	region_memory[number] = NULL;
	regions[number].blocks = (BfBlockRegion){0};
	munmap(memory, BF_REGION_BYTES);
}

/* Returns false if the block belongs to no region. */
static bool
put_in_region(void *ptr, size_t size)
{
	for (int i = 0; i < REGIONS_MAX; i++)
	{
		const uint8_t *memory = region_memory[i];

		if (memory == NULL || (uintptr_t) ptr - (uintptr_t) memory >= BF_REGION_BYTES)
			continue;
		pthread_mutex_lock(&regions[i].lock);
		bf_block_region_put(&regions[i].blocks, ptr, size);
		if (n_threads == 0)
			unmap_if_unused(i);
		pthread_mutex_unlock(&regions[i].lock);
		return true;
	}
	return false;
}

/* A new thread takes over the first region that an ended one has left. With more threads than
 * regions, some share one. */
void
bifang_host_enter_region(void)
{
	static pthread_mutex_t choosing = PTHREAD_MUTEX_INITIALIZER;

	pthread_mutex_lock(&choosing);
	own_region = 0;
	for (int i = 1; i < REGIONS_MAX; i++)
		if (n_owners[i] < n_owners[own_region])
			own_region = i;
	n_owners[own_region]++;
	pthread_mutex_unlock(&choosing);
}

void
bifang_host_leave_region(void)
{
	n_owners[own_region]--;
	own_region = -1;
}

/* An open cursor keeps its threads, so the end of any thread frees the empty regions. */
void
bifang_host_count_threads(int n)
{
	const bool has_ended = n < n_threads;

	n_threads = n;
	if (!has_ended)
		return;
	for (int i = 0; i < REGIONS_MAX; i++)
	{
		pthread_mutex_lock(&regions[i].lock);
		unmap_if_unused(i);
		pthread_mutex_unlock(&regions[i].lock);
	}
}

void *
bifang_host_alloc(const BfHost *h, size_t size)
{
	void *ptr = NULL;

	(void) h;
	if (size < BF_BLOCK_BYTES_MIN)
		return malloc(size);
	if (size > SIZE_MAX / 4)
		return NULL;
	size = bf_block_size(size);
	if (pthread_mutex_trylock(&cache_lock) == 0)
	{
		ptr = bf_block_cache_take(&cache, size);
		pthread_mutex_unlock(&cache_lock);
	}
	if (ptr == NULL && size <= BF_REGION_BLOCK_BYTES_MAX && own_region >= 0)
		ptr = take_from_own_region(size);
	if (ptr != NULL)
		return ptr;
	return size < BF_BLOCK_LARGE_BYTES_MIN ? malloc(size) : map_block(size);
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
	if (put_in_region(ptr, size))
		return;
	if (!bf_block_cache_accepts(size) || pthread_mutex_trylock(&cache_lock) != 0)
	{
		give_back(ptr, size);
		return;
	}
	bf_block_cache_put(&cache, ptr, size, give_back);
	pthread_mutex_unlock(&cache_lock);
}
