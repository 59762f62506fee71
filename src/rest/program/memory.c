/* rest/program/memory.c: see memory.h. */
#include "rest/program/memory.h"

#include <malloc.h>
#include <stdlib.h>

#define BODIES_BYTES_MAX ((size_t) 32 << 20)
#define ANSWERS_BYTES_MAX ((size_t) 32 << 20)
#define MAPPED_BYTES_MIN (128 * 1024)
#define SPARE_BYTES_MAX ((size_t) 8 << 20)

typedef struct Budget
{
	size_t used;
	size_t bytes_max;
} Budget;

static Budget budgets[] = {
	[BFI_MEMORY_OTHER] = {0, SIZE_MAX},
	[BFI_MEMORY_BODIES] = {0, BODIES_BYTES_MAX},
	[BFI_MEMORY_ANSWERS] = {0, SIZE_MAX},
};

/* The last large block that was freed. A dashboard's next answer has the same size, and finds its
 * pages mapped. */
static void *spare;
static size_t spare_size;

static void *
take_block(size_t size)
{
	void *p = spare;

	if (p == NULL || size != spare_size)
		return malloc(size);
	spare = NULL;
	return p;
}

static void *
allocate(const BfHost *h, size_t size)
{
	Budget *budget = h->ctx;
	void *p = size <= budget->bytes_max - budget->used ? take_block(size) : NULL;

	if (p != NULL)
		budget->used += size;
	return p;
}

static void
release(const BfHost *h, void *p, size_t size)
{
	Budget *budget = h->ctx;

	budget->used -= size;
	if (size < MAPPED_BYTES_MIN || size > SPARE_BYTES_MAX)
	{
		free(p);
		return;
	}
	free(spare);
	spare = p;
	spare_size = size;
}

static const BfHost hosts[] = {
	{.ctx = &budgets[BFI_MEMORY_OTHER], .mem_alloc = allocate, .mem_free = release},
	{.ctx = &budgets[BFI_MEMORY_BODIES], .mem_alloc = allocate, .mem_free = release},
	{.ctx = &budgets[BFI_MEMORY_ANSWERS], .mem_alloc = allocate, .mem_free = release},
};

/* Without a fixed threshold, glibc keeps freed answers in its heap. */
void
bfi_memory_start(void)
{
#ifdef M_MMAP_THRESHOLD
	mallopt(M_MMAP_THRESHOLD, MAPPED_BYTES_MIN);
#endif
}

const BfHost *
bfi_memory(BfiMemoryUse use)
{
	return &hosts[use];
}

bool
bfi_memory_admits_answer(void)
{
	return budgets[BFI_MEMORY_ANSWERS].used < ANSWERS_BYTES_MAX;
}
