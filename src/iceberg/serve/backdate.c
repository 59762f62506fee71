/*
 * iceberg/serve/backdate.c: see backdate.h.
 */
#include "iceberg/serve/backdate.h"

#include "base/minmax.h"
#include "base/same_text.h"
#include "iceberg/spec/internal.h"
#include "iceberg/table/archive.h"
#include "iceberg/table/changed.h"
#include "iceberg/table/history.h"

#define TRANSACTION_MS 60000
/* A flush can lack commits of so long before its own time. */
#define FLUSH_MS 5000

bool
bf_ice_is_no_state(const BfIceMetadata *m, const BfIceSnapshot *s)
{
	if (bf_ice_is_of_bifang(s) || bf_ice_changes(s) == 0)
		return bf_ice_is_of_bifang(s);
	for (int32_t i = 0; i < m->refs.n; i++)
		if (m->refs.all[i].snapshot_id == s->id)
			return false;
	for (int32_t i = 0; i < m->snapshot_log.n; i++)
		if (m->snapshot_log.ids[i] == s->id)
			return false;
	return true;
}

/* Returns the logged time of the last snapshot before the log's entry `at` that changed rows. */
static int64_t
previous_change_ms(const BfIceMetadata *m, int32_t at)
{
	while (at-- > 0)
	{
		const BfIceSnapshot *s = bf_ice_snapshot(m, m->snapshot_log.ids[at]);

		if (s == NULL || !(bf_ice_is_barrier(s) || bf_same_text(s->operation, "replace")))
			return m->snapshot_log.ms[at];
	}
	return 0;
}

/* Returns the time from which the client is to read the snapshot of the log's entry `at`. */
static int64_t
date_of(const BfIceMetadata *m, int32_t at, int64_t latest_ms)
{
	const BfIceSnapshot *s = bf_ice_snapshot(m, m->snapshot_log.ids[at]);
	const int64_t logged_ms = m->snapshot_log.ms[at];
	const int64_t previous_ms = at > 0 ? m->snapshot_log.ms[at - 1] : 0;
	BfIceChanged changed;
	int64_t earliest_ms;

	if (s == NULL || logged_ms > s->timestamp_ms || bf_ice_summary(s, BF_ICE_WRITER) == NULL)
		return logged_ms;
	/* A compaction changes no row, and a commit that is based on its parent could conflict. */
	if (bf_same_text(s->operation, "replace"))
		return previous_ms < logged_ms && bf_ice_gap(s).ancestor_id == s->parent_id
				   ? previous_ms + 1
				   : logged_ms;
	changed = bf_ice_changed(s);
	if (changed.first_ms == 0)
		changed.first_ms = BF_MAX(previous_ms, FLUSH_MS) - FLUSH_MS;
	changed.first_ms = BF_MAX(changed.first_ms, latest_ms - TRANSACTION_MS);
	/* A flush has all earlier snapshots' changes, which time travel must not get too soon. */
	earliest_ms = previous_change_ms(m, at);
	earliest_ms =
		earliest_ms < latest_ms - TRANSACTION_MS ? earliest_ms + 1 : latest_ms - TRANSACTION_MS;
	changed.last_ms = BF_MAX(changed.last_ms, earliest_ms);
	changed.last_ms = BF_MIN(changed.last_ms, logged_ms);
	return BF_MIN(changed.first_ms, changed.last_ms);
}

static BfStatus
set_time(const BfIceMetadata *m, const char *list, size_t i, int64_t ms, BfError *err)
{
	return bfi_json_set(json_array_get(json_object_get(m->json, list), i), "timestamp-ms",
						json_integer(ms), err);
}

/* The times stay a millisecond apart, so that their order holds. Without a log of metadata files,
 * DuckDB bases a commit on the snapshot that it has read. */
BfStatus
bf_ice_backdate(const BfIceMetadata *m, int64_t latest_ms, BfError *err)
{
	const BfIceSnapshotLog *log = &m->snapshot_log;
	int64_t limit_ms = latest_ms, head_ms = BF_MIN(m->last_updated_ms, latest_ms - TRANSACTION_MS);

	for (int32_t i = log->n; i-- > 0;)
	{
		const BfIceSnapshot *s = bf_ice_snapshot(m, log->ids[i]);
		const int64_t own_ms = date_of(m, i, latest_ms);
		const int64_t ms = BF_MIN(own_ms, limit_ms);

		BF_TRY(set_time(m, "snapshot-log", (size_t) i, ms, err));
		if (s != NULL && (s->id != m->snapshots.current_id || i == log->n - 1))
			BF_TRY(set_time(m, "snapshots", (size_t) (s - m->snapshots.all), ms, err));
		head_ms = BF_MAX(head_ms, ms);
		limit_ms = BF_MAX(ms, 1) - 1;
	}
	BF_TRY(bfi_json_set(m->json, "metadata-log", json_array(), err));
	return bfi_json_set(m->json, "last-updated-ms", json_integer(head_ms), err);
}
