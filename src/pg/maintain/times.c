/*
 * pg/maintain/times.c: see times.h.
 */
#include "pg/maintain/times.h"

#include "base/sort.h"
#include "pg/server/error.h"

TimestampTz
bifang_snapshot_time(const BfIceSnapshot *s)
{
	const int64 most = PG_INT64_MAX / 4000;

	return Max(Min(s->timestamp_ms, most), -most) * 1000 -
		   (int64) (POSTGRES_EPOCH_JDATE - UNIX_EPOCH_JDATE) * USECS_PER_DAY;
}

static int
compare_sequences(const void *a, const void *b)
{
	int64 x = (*(const BfIceSnapshot *const *) a)->sequence_number;
	int64 y = (*(const BfIceSnapshot *const *) b)->sequence_number;

	return (x > y) - (x < y);
}

static BfStatus
sort_snapshots(BifangTimes *t, BfArena *a, const BfIceMetadata *m, BfError *err)
{
	t->n = m->snapshots.n;
	BF_NEW(a, t->by_sequence, t->n, err);
	for (int32 i = 0; i < t->n; i++)
		t->by_sequence[i] = &m->snapshots.all[i];
	if (t->n > 1)
		bf_sort(t->by_sequence, (size_t) t->n, sizeof *t->by_sequence, compare_sequences);
	return BF_OK;
}

void
bifang_times_begin(BifangTimes *t, BfArena *a, const BfIceMetadata *m)
{
	BfError err = {0};

	BIFANG_CHECK(sort_snapshots(t, a, m, &err), &err);
}

TimestampTz
bifang_times_of(const BifangTimes *t, int64 sequence_number)
{
	int32 at;

	BF_SEARCH(int32, at, t->n, i, t->by_sequence[i]->sequence_number < sequence_number);
	if (at == t->n || sequence_number < t->by_sequence[0]->sequence_number)
		return 0;
	return bifang_snapshot_time(t->by_sequence[at]);
}
