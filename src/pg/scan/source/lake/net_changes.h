/*
 * pg/scan/source/lake/net_changes.h: cancels added and removed rows against each other.
 *
 * Two rows are the same if they have the same bytes, so no column needs an equality operator, and
 * 1.0 differs from 1.00. The rows are sorted within work_mem, and beyond it in temporary files.
 */
#ifndef BIFANG_PG_SCAN_LAKE_NET_CHANGES_H
#define BIFANG_PG_SCAN_LAKE_NET_CHANGES_H

#include "postgres.h"

typedef struct BifangNetChanges BifangNetChanges;

/* Takes a row, which is a composite value. `weight` is 1 if it was added, and -1 if removed. */
typedef void (*BifangChangeSink)(void *arg, Datum row, int32 weight);

extern BifangNetChanges *bifang_net_changes_begin(void);
/* A BifangChangeSink whose argument is the BifangNetChanges. It copies the row. */
extern void bifang_net_changes_put(void *arg, Datum row, int32 weight);
/* Gives `sink` the rows that are left, all removed ones first, and frees `net`. */
extern void bifang_net_changes_end(BifangNetChanges *net, BifangChangeSink sink, void *arg);

#endif
