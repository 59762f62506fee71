/*
 * base/block_cache.c: see block_cache.h.
 */
#include "base/block_cache.h"

typedef struct BfKeptBlock
{
	struct BfKeptBlock *next;
	size_t size;
	uint64_t since; /* in blocks that were freed */
} BfKeptBlock;

static const size_t bytes_max[] = {(size_t) 1024 * 1024, (size_t) 16 * 1024 * 1024};

static bool
is_large(size_t size)
{
	return size >= BF_BLOCK_LARGE_BYTES_MIN;
}

static int
power_below(size_t size)
{
	BF_ASSERT(size >= BF_BLOCK_BYTES_MIN);
	return 63 - __builtin_clzll(size);
}

size_t
bf_block_size(size_t size)
{
	const size_t step = (size_t) 1 << (power_below(size) - 2);

	return (size + step - 1) & ~(step - 1);
}

bool
bf_block_cache_accepts(size_t size)
{
	return size <= bytes_max[is_large(size)] / 2;
}

int
bf_block_size_number(size_t size)
{
	const int power = power_below(size);

	return (power - power_below(BF_BLOCK_BYTES_MIN)) * 4 + (int) (size >> (power - 2) & 3);
}

static BfKeptBlock **
list_of(BfBlockCache *c, size_t size)
{
	BF_ASSERT(bf_block_cache_accepts(size));
	return &c->kept[bf_block_size_number(size)];
}

static BfKeptBlock *
take_first(BfBlockCache *c, BfKeptBlock **list)
{
	BfKeptBlock *k = *list;

	if (k == NULL)
		return NULL;
	*list = k->next;
	c->bytes[is_large(k->size)] -= k->size;
	return k;
}

void *
bf_block_cache_take(BfBlockCache *c, size_t size)
{
	return bf_block_cache_accepts(size) ? take_first(c, list_of(c, size)) : NULL;
}

static BfKeptBlock *
take_stalest(BfBlockCache *c, bool large)
{
	BfKeptBlock **stalest = NULL;

	for (BfKeptBlock **list = c->kept; list < c->kept + BF_BLOCK_SIZES; list++)
		if (*list != NULL && is_large((*list)->size) == large &&
			(stalest == NULL || (*list)->since < (*stalest)->since))
			stalest = list;
	return stalest != NULL ? take_first(c, stalest) : NULL;
}

void
bf_block_cache_put(BfBlockCache *c, void *block, size_t size,
				   void (*give_back)(void *block, size_t size))
{
	const bool large = is_large(size);
	BfKeptBlock **list = list_of(c, size);
	BfKeptBlock *k;

	while (c->bytes[large] + size > bytes_max[large] && (k = take_stalest(c, large)) != NULL)
		give_back(k, k->size);
	*(BfKeptBlock *) block = (BfKeptBlock){*list, size, c->n_freed++};
	*list = block;
	c->bytes[large] += size;
}
