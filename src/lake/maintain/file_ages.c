/*
 * lake/maintain/file_ages.c: see file_ages.h.
 */
#include "lake/maintain/file_ages.h"

#include "base/civil.h"
#include "base/minmax.h"
#include "lake/maintain/times.h"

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
