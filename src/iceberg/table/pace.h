/*
 * iceberg/table/pace.h: how fast a table is committed to, and for whom. Times are the metadata's.
 */
#ifndef BF_ICEBERG_PACE_H
#define BF_ICEBERG_PACE_H

#include "iceberg/table/table.h"

/* The n-th newest snapshot of main that adds rows; NULL if fewer are kept. */
extern const BfIceSnapshot *bf_ice_nth_addition(const BfIceMetadata *m, int32_t n);

/* The latest snapshots of main, as far as they show other engines at work: those engines' own
 * commits, and the flushes for their loads. */
typedef struct BfIceEngineRun
{
	int32_t n; /* 0: the head is no such snapshot */
	const BfIceSnapshot *oldest;
	const BfIceSnapshot *newest;
	bool has_load;
} BfIceEngineRun;

/* The run ends at a longer pause than `pause_ms`. */
extern BfIceEngineRun bf_ice_engine_run(const BfIceMetadata *m, int64_t pause_ms);

#endif
