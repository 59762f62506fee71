/*
 * pg/dml/keys/sort.h: sorts the items of a run by key, within maintenance_work_mem.
 */
#ifndef BIFANG_PG_DML_KEYS_SORT_H
#define BIFANG_PG_DML_KEYS_SORT_H

#include "postgres.h"

#include "exec/key_index/block.h"

typedef struct BifangKeySort BifangKeySort;

/* The sort gets one of so many equal shares of the memory. Equal keys keep their order. */
extern BifangKeySort *bifang_key_sort_begin(int shares);
extern void bifang_key_sort_put(BifangKeySort *s, const BfPkItem *item);
/* Goes to the first item, after the last put. */
extern void bifang_key_sort_rewind(BifangKeySort *s);
/* Returns the next item. False: there are no more. */
extern bool bifang_key_sort_next(BifangKeySort *s, BfPkItem *out);
extern void bifang_key_sort_end(BifangKeySort *s);

#endif
