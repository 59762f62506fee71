/*
 * pg/maintain/times.c: see times.h.
 */
#include "pg/maintain/times.h"

#include "pg/server/error.h"

TimestampTz
bifang_snapshot_time(const BfIceSnapshot *s)
{
	const int64 most = PG_INT64_MAX / 4000;

	return Max(Min(s->timestamp_ms, most), -most) * 1000 -
		   (int64) (POSTGRES_EPOCH_JDATE - UNIX_EPOCH_JDATE) * USECS_PER_DAY;
}

void
bifang_times_begin(BifangTimes *t, BfArena *a, const BfIceMetadata *m)
{
	BfError err = {0};
	uint64 seed;

	BIFANG_CHECK(bf_arena_host(a)->random(bf_arena_host(a), &seed, sizeof seed, &err), &err);
	bf_map_init(&t->by_sequence, a, seed);
	for (int32_t i = 0; i < m->snapshots.n; i++)
	{
		const BfIceSnapshot *s = &m->snapshots.all[i];
		int64_t *time;

		BIFANG_CHECK(bf_map_put_number(&t->by_sequence, s->sequence_number, bifang_snapshot_time(s),
									   &time, &err),
					 &err);
	}
	Assert(t->by_sequence.n <= (uint32) m->snapshots.n);
}

TimestampTz
bifang_times_of(const BifangTimes *t, int64 sequence_number)
{
	const int64_t *time = bf_map_find_number(&t->by_sequence, sequence_number);

	return time != NULL ? *time : 0;
}
