/*
 * pg/maintain/schedule.c: the schedule that options and settings ask of a table's maintenance.
 */
#include "pg/maintain/backlog.h"

#include "datatype/timestamp.h"

#include "pg/maintain/lag.h"
#include "pg/server/settings.h"

#define SETTLE_BYTES ((int64) 16 << 20)
/* Files of so many bytes are compacted at once, since they are enough for one Parquet file. */
#define COMPACT_BYTES ((int64) 128 << 20)

static int64
seconds(int64 option, int64 setting)
{
	return (option > 0 ? option : setting) * USECS_PER_SEC;
}

void
bifang_limits_of(const BifangOptions *o, BfPolicyLimits *l)
{
	const BfFreshness freshness = {
		.freshness = seconds(o == NULL ? 0 : o->freshness, bifang_worker_freshness_s),
		.commit_age = seconds(o == NULL ? 0 : o->commit_age, bifang_worker_commit_age_s),
		.optimize_age = seconds(o == NULL ? 0 : o->optimize_age, bifang_worker_optimize_age_s)};

	bf_policy_set_freshness(l, &freshness);
	l->ingest_age = seconds(o == NULL ? 0 : o->ingest_age, bifang_worker_ingest_age_s);
	l->settle_age = seconds(o == NULL ? 0 : o->settle_age, bifang_worker_settle_age_s);
	l->settle_bytes = SETTLE_BYTES;
	l->roll_age = seconds(o == NULL ? 0 : o->roll_age, bifang_worker_roll_age_s);
	l->roll_bytes = (int64) bifang_ledger_kb_max * 1024;
	l->roll_rows = bifang_worker_roll_rows;
	l->flush_bytes = (int64) bifang_worker_commit_kb * 1024;
	l->compact_bytes = COMPACT_BYTES;
	l->expire_age = seconds(0, bifang_worker_expire_age_s);
	l->garbage_interval = seconds(0, bifang_worker_garbage_interval_s);
	bifang_lag_limits(o, &l->lag);
	l->pause = seconds(0, bifang_worker_naptime_s);
}
