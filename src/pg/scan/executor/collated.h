/*
 * pg/scan/executor/collated.h: which texts may be among the first N under a collation.
 *
 * It is exec/compute/top.h for an order that only the server knows.
 */
#ifndef BIFANG_PG_SCAN_COLLATED_H
#define BIFANG_PG_SCAN_COLLATED_H

#include "postgres.h"

#include "exec/compute/top.h"

typedef struct BifangCollated BifangCollated;

/* In the current context. `order` needs no heap. */
extern BifangCollated *bifang_collated_new(const BfTop *order, Oid collation);
/* Sees the rows whose bits are set, and clears those that are out. */
extern void bifang_collated_narrow(BifangCollated *c, const BfLane *key, int32 n, uint64 *rows);
extern void bifang_collated_forget(BifangCollated *c);

#endif
