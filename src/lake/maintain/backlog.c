/*
 * lake/maintain/backlog.c: see backlog.h.
 */
#include "lake/maintain/backlog.h"

#include <string.h>

#include "base/ascii.h"
#include "base/minmax.h"
#include "iceberg/commit/write_properties.h"
#include "iceberg/table/history.h"
#include "iceberg/table/commit_rate.h"
#include "lake/maintain/times.h"

#define FAR_MS ((int64_t) 1 << 48)
#define MINUTE_US INT64_C(60000000)
/* How long another engine's statement is taken to last, and a series of them. */
#define ENGINE_STATEMENT (10 * MINUTE_US)
#define ENGINE_SERIES (30 * MINUTE_US)

/* ---- the log ---- */

static bool
is_before(const BfLogicalFile *x, const BfLogicalFile *y)
{
	return x->ledger_id < y->ledger_id ||
		   (x->ledger_id == y->ledger_id && x->ranges.ranges[0].first < y->ranges.ranges[0].first);
}

/* Files that were merged keep the sequence number of the oldest. */
BfStatus
bf_backlog_add_logical(BfBacklog *b, BfArena *a, const BfIceMetadata *m, const BfIcePlan *plan,
					   const BfLogicalFile **oldest, BfError *err)
{
	BfCommitTimes times;

	*oldest = NULL;
	BF_TRY(bf_commit_times(a, m, &times, err));
	for (int32_t i = 0; i < plan->n_files; i++)
	{
		const BfIceDataFile *f = &plan->files[i];

		if (!f->logical || f->record_count <= 0)
			continue;
		bf_backlog_add(&b->log, f->record_count, f->file_size,
					   bf_commit_time(&times, f->sequence_number));
		if (*oldest == NULL || is_before(&f->log, *oldest))
			*oldest = &f->log;
	}
	return BF_OK;
}

void
bf_backlog_add_waiting(BfBacklog *b, const BfLakeDigest *d)
{
	b->unpublished = b->uncommitted;
	if (d->waiting.rows > 0)
		bf_backlog_add(&b->unpublished, d->waiting.rows, d->waiting.bytes, d->waiting.since);
}

void
bf_digest_add_coverage(BfLakeDigest *d, int64_t ledger_id, const BfRangeSet *covered)
{
	if (covered->n == 0)
		return;
	d->is_whole &=
		covered->n == 1 && covered->ranges[0].first == 0 && d->n_ledgers < BF_DIGEST_LEDGERS;
	if (!d->is_whole)
		return;
	d->ledgers[d->n_ledgers].id = ledger_id;
	d->ledgers[d->n_ledgers++].last = covered->ranges[0].last;
}

/* ---- the lake ---- */

static bool
is_head(const BfIceMetadata *m, int64_t snapshot_id)
{
	for (int32_t i = 0; i < m->refs.n; i++)
		if (m->refs.all[i].snapshot_id == snapshot_id)
			return true;
	return false;
}

void
bf_backlog_add_snapshots(BfBacklog *b, const BfIceMetadata *m, const BfIceExpiry *rule,
						 bool maintained, int64_t now)
{
	if (m->snapshots.n <= rule->min_snapshots)
		return;
	for (int32_t i = 0; i < m->snapshots.n; i++)
	{
		int64_t made = bf_snapshot_time(&m->snapshots.all[i]);

		if ((!maintained && !bf_ice_is_of_bifang(&m->snapshots.all[i])) ||
			is_head(m, m->snapshots.all[i].id))
			continue;
		if (made < now && (now - made) / 1000 > rule->max_snapshot_age_ms)
			bf_backlog_add(&b->history, 1, 0, made + rule->max_snapshot_age_ms * 1000);
		else if (rule->max_snapshot_age_ms < FAR_MS)
			b->look_at = BF_MIN(b->look_at, made + (rule->max_snapshot_age_ms + 1) * 1000);
	}
}

int64_t
bf_engines_work_until(const BfBacklog *b, const BfIceMetadata *m, int64_t now)
{
	const BfIceEngineRun run = bf_ice_engine_run(m, ENGINE_STATEMENT / 1000);

	if (run.n == 0 || run.n >= BF_MANY_FLUSHES || b->unpublished.rows > 0 || b->deleted.rows > 0 ||
		(!run.has_load && !bf_ice_has_short_history(m)) ||
		bf_snapshot_time(run.newest) > now + ENGINE_STATEMENT)
		return 0;
	return BF_MIN(bf_snapshot_time(run.newest) + ENGINE_STATEMENT,
				  bf_snapshot_time(run.oldest) + ENGINE_SERIES);
}

void
bf_backlog_add_files(BfBacklog *b, const BfIceMetadata *m, const BfInputs *due, int64_t quiet_us,
					 int64_t now)
{
	const BfIceSnapshot *head = bf_ice_ref(m, BF_ICE_BRANCH_MAIN);
	const int64_t quiet_at = head == NULL ? 0 : bf_snapshot_time(head) + quiet_us;
	const BfIceSnapshot *first = bf_ice_nth_addition(m, BF_MANY_FLUSHES);
	const int64_t free_at = bf_engines_work_until(b, m, now);

	b->many_flushes_since = first != NULL ? bf_snapshot_time(first) : 0;
	if (free_at > now)
	{
		b->look_at = BF_MIN(b->look_at, free_at);
		return;
	}
	if (quiet_at >= now)
		b->look_at = BF_MIN(b->look_at, quiet_at + 1);
	for (int32_t i = 0; i < due->n; i++)
		bf_backlog_add(&b->files, 1, due->all[i].file->file_size, bf_snapshot_time(head));
}

/* ---- statistics ---- */

static double
summary_number(const BfIceSnapshot *s, const char *key)
{
	const char *text = bf_ice_summary(s, key);
	int64_t number = 0;

	if (text != NULL)
		(void) bf_ascii_number(text, strlen(text), INT64_MAX, &number);
	return (double) BF_MAX(number, 0);
}

double
bf_snapshot_rows(const BfIceSnapshot *s)
{
	return summary_number(s, "total-records") - summary_number(s, "total-position-deletes");
}

BfStatus
bf_rows_newer_than(BfArena *a, const BfIceMetadata *m, const BfIcePlan *plan, int64_t time,
				   double *out, BfError *err)
{
	BfCommitTimes times;

	*out = 0;
	BF_TRY(bf_commit_times(a, m, &times, err));
	for (int32_t i = 0; i < plan->n_files; i++)
		if (bf_commit_time(&times, plan->files[i].sequence_number) > time)
			*out += (double) plan->files[i].record_count;
	return BF_OK;
}

void
bf_backlog_add_ledger(BfBacklog *b, const BfLedgerRow *l)
{
	const int64_t bytes = bf_ledger_bytes_of(l, l->end_entry);

	if (l->state == BF_LEDGER_STATE_OPEN)
	{
		bf_backlog_add(&b->open, l->end_entry, bytes, l->created_at);
		b->open_ledgers++;
		b->fullest_bytes = BF_MAX(b->fullest_bytes, bytes);
		b->fullest_rows = BF_MAX(b->fullest_rows, l->end_entry);
	}
	if (l->state == BF_LEDGER_STATE_CLOSED)
	{
		bf_backlog_add(&b->closed, l->end_entry, bytes, l->closed_at);
		b->closed_ledgers++;
	}
}

void
bf_backlog_add_uncommitted(BfBacklog *b, const BfLedgerRow *l, int64_t rows, int64_t since)
{
	bf_backlog_add(&b->uncommitted, rows, bf_ledger_bytes_of(l, rows), since);
	b->closed_uncommitted += l->state == BF_LEDGER_STATE_CLOSED;
}

BfRange
bf_digest_coverage(const BfLakeDigest *d, int64_t ledger_id)
{
	BfRange range = {0, -1};

	for (int32_t i = 0; i < d->n_ledgers; i++)
		if (d->ledgers[i].id == ledger_id)
			range.last = d->ledgers[i].last;
	return range;
}
