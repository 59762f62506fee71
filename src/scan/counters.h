/*
 * scan/counters.h: the work that a scan has done, and the names under which EXPLAIN shows it.
 */
#ifndef BF_SCAN_COUNTERS_H
#define BF_SCAN_COUNTERS_H

#include "read/delete/load.h"
#include "read/filter/filter.h"
#include "read/flat/flat.h"
#include "read/keep/keep.h"
#include "log/kafka/segment.h"
#include "parquet/parquet.h"
#include "manifest/work.h"
#include "store/store.h"

#define BF_COUNTER_LIST_MAX 16
#define BF_COUNTER_LISTS_MAX 14

/*
 * Counters of the work that a scan has done. All members before `left_out` are int64_t, so that the
 * counters of several readers can be added.
 */
typedef struct BfReadCounters
{
	int64_t units_read;
	int64_t rows_out;
	int64_t threads;
	BfFilterCounters filter;
	BfIoCounters io;
	BfParquetCounters parquet;
	BfLogCounters log;
	BfDeleteCounters deletes;
	BfKeepCounters keep;
	struct
	{
		int64_t requests;
		int64_t retries;
		int64_t bytes;
		int64_t cache_hits;
		int64_t cache_bytes;
		int64_t waits;
	} store;
	struct
	{
		int64_t by_filter;
		int64_t by_join;
		int64_t one_by_one; /* rows that the host has tested one at a time */
	} removed;				/* rows that vectorized filters have removed */
	BfLeftOut left_out;
} BfReadCounters;

typedef struct BfNamedCounter
{
	const char *label;
	int64_t value;
} BfNamedCounter;

typedef struct BfCounterList
{
	const char *title;
	BfNamedCounter counters[BF_COUNTER_LIST_MAX];
	int n;
} BfCounterList;

typedef enum BfCounterTopic
{
	BF_COUNTERS_PARQUET,
	BF_COUNTERS_PRUNED,	 /* row groups that were pruned */
	BF_COUNTERS_SKIPPED, /* pages that were skipped */
	BF_COUNTERS_DOCUMENTS,
	BF_COUNTERS_LOG,
	BF_COUNTERS_DELETES,
	BF_COUNTERS_RESCANS,
	BF_COUNTERS_IO,
	BF_COUNTERS_STORE,
	BF_COUNTERS_CACHES,
	BF_COUNTERS_REMOVED
} BfCounterTopic;

extern void bf_read_counters_add(BfReadCounters *to, const BfReadCounters *from);
/* Adds a store's counters and resets them. Threads may go on counting there meanwhile. */
extern void bf_read_counters_take_store(BfReadCounters *to, BfStoreCounters *from);
extern BfCounterList bf_read_counters_list(const BfReadCounters *n, BfCounterTopic topic);
/*
 * Fills `out` with the counters that EXPLAIN ANALYZE shows for a scan, in order. A list without a
 * title is a single count. Returns the number of lists.
 */
extern int bf_read_counters_shown(const BfReadCounters *n, const BfScanList *work,
								  bool has_row_groups, BfCounterList out[BF_COUNTER_LISTS_MAX]);

#endif
