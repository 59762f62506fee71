/*
 * pg/maintain/times.h: when a table's commits were, by the server's way to count time.
 */
#ifndef BIFANG_PG_LAKE_TIMES_H
#define BIFANG_PG_LAKE_TIMES_H

#include "postgres.h"

#include "datatype/timestamp.h"

#include "base/map.h"
#include "iceberg/spec/metadata.h"

typedef struct BifangTimes
{
	BfMap by_sequence;
} BifangTimes;

/* Clamped, so that sums of a few don't overflow. */
extern TimestampTz bifang_snapshot_time(const BfIceSnapshot *s);
extern void bifang_times_begin(BifangTimes *t, BfArena *a, const BfIceMetadata *m);
/* Of the commit with that sequence number; long ago when its snapshot is gone. */
extern TimestampTz bifang_times_of(const BifangTimes *t, int64 sequence_number);

#endif
