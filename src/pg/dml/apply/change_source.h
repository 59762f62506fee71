/*
 * pg/dml/apply/change_source.h: where a change comes from, and which of a key's changes counts.
 *
 * If a key has changes in several partitions of an origin, the partition with the latest time
 * counts. In all other cases the change that is added last counts. Debezium's keys move when a
 * column of the key is renamed or widened, because that changes their bytes.
 */
#ifndef BIFANG_PG_DML_APPLY_CHANGE_SOURCE_H
#define BIFANG_PG_DML_APPLY_CHANGE_SOURCE_H

#include "postgres.h"

typedef struct BifangDeltaSource
{
	int32 origin;
	int32 partition;
	int64 time;
	int64 event_ns; /* orders changes of the same time */
} BifangDeltaSource;

static inline bool
bifang_change_is_earlier(BifangDeltaSource a, BifangDeltaSource b)
{
	return a.time != b.time ? a.time < b.time : a.event_ns < b.event_ns;
}

static inline bool
bifang_is_other_partition(BifangDeltaSource a, BifangDeltaSource b)
{
	return a.origin == b.origin && a.partition != b.partition;
}

/* Does a key's present change stay, although another one is added? */
static inline bool
bifang_change_stays(BifangDeltaSource present, BifangDeltaSource added)
{
	return bifang_is_other_partition(present, added) && bifang_change_is_earlier(added, present);
}

/* A key's time never falls, so more changes from its partition do not give the key to another. */
static inline BifangDeltaSource
bifang_change_succeeds(BifangDeltaSource present, BifangDeltaSource added)
{
	if (present.origin != added.origin || !bifang_change_is_earlier(added, present))
		return added;
	present.partition = added.partition;
	return present;
}

#endif
