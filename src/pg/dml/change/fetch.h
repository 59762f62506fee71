/*
 * pg/dml/change/fetch.h: single rows by their places, such as the version that a concurrent UPDATE
 * has made.
 */
#ifndef BIFANG_PG_DML_CHANGE_FETCH_H
#define BIFANG_PG_DML_CHANGE_FETCH_H

#include "postgres.h"

#include "executor/tuptable.h"

#include "pg/scan/read/scan.h"

/* Zeroed at first. The scan stays open, since two large statements meet row after row. */
typedef struct BifangFetch
{
	BifangScan *scan;
	Snapshot snap;
	int64 next_entry; /* that it gives */
	List *copies;
} BifangFetch;

/* A committed entry, into the slot. The scan lives in cxt. */
extern void bifang_fetch(BifangFetch *f, MemoryContext cxt, Relation rel, int64 ledger_id,
						 int64 entry, TupleTableSlot *slot);
extern void bifang_fetch_end(BifangFetch *f);

typedef void (*BifangFetched)(void *arg, int64 row);
/* Begins to read rows that this snapshot shows, deleted or not. The scan lives in cxt. */
extern void bifang_fetch_begin(BifangFetch *f, MemoryContext cxt, Relation rel, Snapshot snap);
/* Reads rows of a file or ledger, and returns how many it has found. Each range is one row, and
 * they ascend. Each row is in the slot's first columns while `found` runs. */
extern int32 bifang_fetch_rows(BifangFetch *f, int64 source, BfRangeSet rows, TupleTableSlot *slot,
							   BifangFetched found, void *arg);
/* One such row, which stays in the slot. */
extern bool bifang_fetch_row(BifangFetch *f, int64 source, int64 row, TupleTableSlot *slot);

#endif
