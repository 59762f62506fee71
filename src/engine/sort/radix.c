/*
 * engine/sort/radix.c: see radix.h.
 *
 * Items are distributed by the highest bits in which they differ, into about as many buckets as
 * there are items. Large buckets are sorted in the same way. One pass of an insertion sort then
 * orders all small ones.
 */
#include "engine/sort/radix.h"

#include <stdbool.h>
#include <string.h>

#define INSERTION_MAX 24
/* More buckets than these would not stay in the CPU's cache. */
#define DIGIT_BITS_MAX 12

static void
insertion_sort(BfSortItem *items, size_t n)
{
	for (size_t i = 1; i < n; i++)
	{
		const BfSortItem item = items[i];
		size_t at = i;

		for (; at > 0 && items[at - 1].word > item.word; at--)
			items[at] = items[at - 1];
		items[at] = item;
	}
}

static void
distribute(BfSortItem *items, BfSortItem *scratch, size_t n, uint64_t low, int shift,
		   size_t n_buckets)
{
	uint32_t ends[1 << DIGIT_BITS_MAX];
	uint32_t total = 0;

	memset(ends, 0, n_buckets * sizeof *ends);
	for (size_t i = 0; i < n; i++)
		ends[(items[i].word - low) >> shift]++;
	for (size_t b = 0; b < n_buckets; b++)
	{
		const uint32_t size = ends[b];

		ends[b] = total;
		total += size;
	}
	for (size_t i = 0; i < n; i++)
		scratch[ends[(items[i].word - low) >> shift]++] = items[i];
	memcpy(items, scratch, n * sizeof *items);
	if (shift == 0)
		return;
	for (size_t b = 0, first = 0; b < n_buckets; first = ends[b++])
		if (ends[b] - first > INSERTION_MAX)
			bf_radix_sort(items + first, scratch + first, ends[b] - first);
	insertion_sort(items, n);
}

void
bf_radix_sort(BfSortItem *items, BfSortItem *scratch, size_t n)
{
	uint64_t low = UINT64_MAX;
	uint64_t high = 0;
	bool sorted = true;
	int digit_bits;
	int shift;

	if (n <= INSERTION_MAX)
	{
		insertion_sort(items, n);
		return;
	}
	for (size_t i = 0; i < n; i++)
	{
		const uint64_t word = items[i].word;

		sorted &= word >= high;
		low = word < low ? word : low;
		high = word > high ? word : high;
	}
	if (sorted)
		return;
	digit_bits = 64 - __builtin_clzll(n);
	digit_bits = digit_bits < DIGIT_BITS_MAX ? digit_bits : DIGIT_BITS_MAX;
	shift = 64 - __builtin_clzll(high - low) - digit_bits;
	shift = shift > 0 ? shift : 0;
	distribute(items, scratch, n, low, shift, (size_t) ((high - low) >> shift) + 1);
}
