/*
 * engine/sort/radix.h: a stable sort of rows by a word of 64 bits.
 */
#ifndef BF_ENGINE_SORT_RADIX_H
#define BF_ENGINE_SORT_RADIX_H

#include <stddef.h>
#include <stdint.h>

typedef struct __attribute__((packed, aligned(4))) BfSortItem
{
	uint64_t word;
	uint32_t row;
} BfSortItem;

/* Sorts the items stably by `word`. `scratch` must have room for n items. */
extern void bf_radix_sort(BfSortItem *items, BfSortItem *scratch, size_t n);

#endif
