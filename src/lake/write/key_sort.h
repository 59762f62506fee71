/*
 * lake/write/key_sort.h: sorts the items of a primary key's index (read/key_index/block.h) by key.
 *
 * Items with equal keys keep their order. Items that outgrow the memory go to the spool's file in
 * sorted parts, which are merged while they are read. The sorted items can be read several times.
 */
#ifndef BF_LAKE_WRITE_KEY_SORT_H
#define BF_LAKE_WRITE_KEY_SORT_H

#include "engine/spill/spool.h"
#include "read/key_index/block.h"

typedef struct BfKeySort BfKeySort;

/* Creates an external sort of index items. The spool is borrowed, and nothing else may use its
 * file. No key may be a prefix of another. */
extern BfStatus bf_key_sort_new(BfArena *a, BfSpool *spool, size_t memory_bytes, BfKeySort **out,
								BfError *err) BF_MUST_CHECK;
extern BfStatus bf_key_sort_put(BfKeySort *s, const BfPkItem *item, BfError *err) BF_MUST_CHECK;
/* Finishes sorting, and moves to the first item. No item can be added afterwards. */
extern BfStatus bf_key_sort_rewind(BfKeySort *s, BfError *err) BF_MUST_CHECK;
/* Reads the next item in key order. *found is false after the last item. */
extern BfStatus
bf_key_sort_next(BfKeySort *s, BfPkItem *out, bool *found, BfError *err) BF_MUST_CHECK;

#endif
