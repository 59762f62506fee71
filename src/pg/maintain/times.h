/*
 * pg/maintain/times.h: when a table's commits were, by the server's way to count time.
 */
#ifndef BIFANG_PG_LAKE_TIMES_H
#define BIFANG_PG_LAKE_TIMES_H

#include "postgres.h"

#include "datatype/timestamp.h"

#include "iceberg/spec/metadata.h"

typedef struct BifangTimes
{
	const BfIceSnapshot **by_sequence;
	int32 n;
} BifangTimes;

/* Clamped, so that sums of a few don't overflow. */
extern TimestampTz bifang_snapshot_time(const BfIceSnapshot *s);
extern void bifang_times_begin(BifangTimes *t, BfArena *a, const BfIceMetadata *m);
/* Of the commit with that sequence number, or of the next one where its snapshot is gone; long ago
 * when all earlier ones are gone, too. */
extern TimestampTz bifang_times_of(const BifangTimes *t, int64 sequence_number);

#endif
