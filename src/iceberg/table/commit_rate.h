/*
 * iceberg/table/commit_rate.h: measures the recent commit rate of a table, by its snapshots'
 * timestamps.
 */
#ifndef BF_ICEBERG_TABLE_COMMIT_RATE_H
#define BF_ICEBERG_TABLE_COMMIT_RATE_H

#include "iceberg/table/table.h"

/* Returns the n-th newest snapshot of main that adds rows; NULL if fewer are kept. */
extern const BfIceSnapshot *bf_ice_nth_addition(const BfIceMetadata *m, int32_t n);

/*
 * The latest consecutive snapshots of main that other engines have caused: their own commits, and
 * our flushes when they load the table.
 */
typedef struct BfIceEngineRun
{
	int32_t n; /* number of consecutive snapshots; 0 if no other engine caused main's head */
	const BfIceSnapshot *oldest;
	const BfIceSnapshot *newest;
	bool has_load;
} BfIceEngineRun;

/*
 * Returns the latest consecutive snapshots of main that other engines have caused, back to a pause
 * of `pause_ms`.
 */
extern BfIceEngineRun bf_ice_engine_run(const BfIceMetadata *m, int64_t pause_ms);

#endif
