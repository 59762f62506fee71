/*
 * pg/scan/read/splits.h: the splits of a scan, of which several can be open at once for threads.
 *
 * A split is a scan task, or a part of one. The backend opens and closes splits. The scan's member
 * `open` stands for one split at a time, and only that split's rows can become Datums.
 */
#ifndef BIFANG_PG_SCAN_READ_SPLITS_H
#define BIFANG_PG_SCAN_READ_SPLITS_H

#include "postgres.h"

#include "pg/scan/read/state.h"
#include "pg/scan/read/vectors.h"

typedef struct BifangSplit
{
	BfScanSplit core; /* first: it stands for the whole */
	BifangScanOpen open;
	BfReadCounters count;
	int32 number; /* in the order of opening */
} BifangSplit;

typedef struct BifangSplits
{
	BifangScan *scan;
	MemoryContext cxt;
	BifangScanOpen closed; /* the value of scan->open between two splits */
	BfScanList list;
	BfPathInfo file; /* the identity of the file whose splits are being opened */
	int32 n_opened;
	List *open; /* BifangSplit *, the oldest first */
} BifangSplits;

/* Cuts the tasks of a planned scan into about n splits. With 0, each task is one split. */
extern BifangSplits *bifang_splits_new(BifangScan *s, int32 n);
/* Opens the next split, or returns NULL after the last one. A split of a task with at least
 * `thread_rows` gets a reader that threads can run, if its source type has one. */
extern BifangSplit *bifang_splits_open(BifangSplits *p, int64 thread_rows);
/* Hands an open split over to the engine. */
extern void bifang_splits_make_task(BifangSplit *split, BfTask *task);
/* Makes the split the one that the scan's `open` stands for. */
extern void bifang_splits_enter(BifangSplits *p, BifangSplit *split);
extern void bifang_splits_close(BifangSplits *p, BifangSplit *split);
/* Closes the open splits and frees the list. No thread may be reading a split. */
extern void bifang_splits_free(BifangSplits *p);

#endif
