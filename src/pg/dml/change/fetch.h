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
} BifangFetch;

/* A committed entry, into the slot. The scan lives in cxt. */
extern void bifang_fetch(BifangFetch *f, MemoryContext cxt, Relation rel, int64 ledger_id,
						 int64 entry, TupleTableSlot *slot);
extern void bifang_fetch_end(BifangFetch *f);
/* A row that a scan under the snapshot has returned. False: the ctid names none. */
extern bool bifang_fetch_seen(Relation rel, Snapshot snap, ItemPointer ctid, TupleTableSlot *slot);

#endif
