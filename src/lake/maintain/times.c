/*
 * lake/maintain/times.c: see times.h.
 */
#include "lake/maintain/times.h"

#include "base/civil.h"
#include "base/minmax.h"
#include "base/sort.h"
#include "iceberg/spec/shared.h"
#include "iceberg/table/history.h"

int64_t
bf_snapshot_time(const BfIceSnapshot *s)
{
	const int64_t most = INT64_MAX / 4000;

	return BF_MAX(BF_MIN(s->timestamp_ms, most), -most) * 1000 - BF_SERVER_EPOCH_US;
}

static int
compare_sequences(const void *a, const void *b)
{
	int64_t x = (*(const BfIceSnapshot *const *) a)->sequence_number;
	int64_t y = (*(const BfIceSnapshot *const *) b)->sequence_number;

	return (x > y) - (x < y);
}

BfStatus
bf_commit_times(BfArena *a, const BfIceMetadata *m, BfCommitTimes *out, BfError *err)
{
	out->n = m->snapshots.n;
	BF_NEW(a, out->by_sequence, out->n, err);
	for (int32_t i = 0; i < out->n; i++)
		out->by_sequence[i] = &m->snapshots.all[i];
	if (out->n > 1)
		bf_sort((void *) out->by_sequence, (size_t) out->n, sizeof *out->by_sequence,
				compare_sequences);
	return BF_OK;
}

int64_t
bf_commit_time(const BfCommitTimes *t, int64_t sequence_number)
{
	int32_t at;

	BF_SEARCH(int32_t, at, t->n, i, t->by_sequence[i]->sequence_number < sequence_number);
	if (at == t->n || sequence_number < t->by_sequence[0]->sequence_number)
		return 0;
	return bf_snapshot_time(t->by_sequence[at]);
}

bool
bf_change_may_be_forgotten(const BfIceMetadata *m, int64_t made_at)
{
	const BfIceSince kept = bf_ice_since(m, BF_ICE_BRANCH_BIFANG, -1);

	return !kept.whole && kept.oldest != NULL &&
		   made_at / 1000 + BF_SERVER_EPOCH_US / 1000 <= bf_ice_gap(kept.oldest).first_ms;
}

bool
bf_change_may_precede_catalog(const BfIceMetadata *m, int64_t made_at, int64_t n_known)
{
	const BfIceSnapshot *s = bf_ice_ref(m, BF_ICE_BRANCH_BIFANG);

	for (int32_t i = 0; s != NULL && i < m->snapshots.n; i++, s = bf_ice_ancestor(m, s))
	{
		n_known -= bf_ice_changes(s) + bf_ice_gap(s).changes;
		if (n_known < 0)
			return made_at / 1000 <= bf_snapshot_time(s) / 1000;
	}
	return false;
}

int64_t
bf_age_ms(int32_t months, int32_t days, int64_t us)
{
	const int64_t month_days = 30;
	const int64_t day_ms = 86400000;
	int64_t ms;

	if (__builtin_mul_overflow(months * month_days + days, day_ms, &ms) ||
		__builtin_add_overflow(ms, us / 1000, &ms))
		return -1;
	return ms;
}

#define DAY_US (BF_SECONDS_PER_DAY * 1000000)

/* Converts a bound of the column to a time. Returns false if the lake's type is not one of time. */
static bool
time_of(const BfValue *v, bool is_date, int64_t *out)
{
	const int64_t far = BF_RETENTION_FAR / 2;
	int64_t time;

	switch (v->type.kind)
	{
		case BF_KIND_DATE:
			time = BF_MAX(BF_MIN(v->v.i32, far / DAY_US), -far / DAY_US) * DAY_US;
			break;
		case BF_KIND_TIMESTAMP:
		case BF_KIND_TIMESTAMPTZ: time = BF_MAX(BF_MIN(v->v.i64, far), -far); break;
		case BF_KIND_TIMESTAMP_NS:
		case BF_KIND_TIMESTAMPTZ_NS: time = v->v.i64 / 1000; break;
		default: return false;
	}
	*out = time - BF_SERVER_EPOCH_US + (is_date ? DAY_US - 1 : 0);
	return true;
}

BfRetentionFile
bf_file_ages(const BfIceDataFile *f, bool is_date)
{
	const BfColumnStats *s = f->stats;
	BfRetentionFile ages = {.exact = !f->logical && bf_ice_n_deletes(f) == 0};

	if (s != NULL && s->known && s->has_min && s->has_max &&
		time_of(&s->min, is_date, &ages.oldest) && time_of(&s->max, is_date, &ages.newest) &&
		ages.oldest <= ages.newest)
		return ages;
	return (BfRetentionFile){-BF_RETENTION_FAR, BF_RETENTION_FAR, false};
}
