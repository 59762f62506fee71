/*
 * iceberg/table/history.c: see history.h.
 */
#include "iceberg/table/history.h"

#include <stdio.h>

#include "base/ascii.h"

#define GAP_NUMBERS 5

BfIceGap
bf_ice_gap(const BfIceSnapshot *s)
{
	const BfIceGap none = {s->parent_id, s->sequence_number, s->timestamp_ms, 0, false};
	const char *text = bf_ice_summary(s, BF_ICE_THINNED);
	int64_t numbers[GAP_NUMBERS];

	if (text == NULL)
		return none;
	for (int i = 0; i < GAP_NUMBERS; i++)
	{
		size_t n =
			bf_ascii_number(text, strlen(text), i == 0 ? INT64_MAX : INT64_MAX >> 20, &numbers[i]);

		if (n == 0 || numbers[i] < 0 || text[n] != (i < GAP_NUMBERS - 1 ? ',' : '\0'))
			return none;
		text += n + 1;
	}
	return (BfIceGap){numbers[0], numbers[1], numbers[2], numbers[3], numbers[4] != 0};
}

void
bf_ice_gap_format(const BfIceGap *gap, char out[BF_ICE_GAP_TEXT_BYTES])
{
	(void) snprintf(out, BF_ICE_GAP_TEXT_BYTES, "%lld,%lld,%lld,%lld,%d",
					(long long) gap->ancestor_id, (long long) gap->first_sequence,
					(long long) gap->first_ms, (long long) gap->changes, gap->removes_files);
}

const BfIceSnapshot *
bf_ice_ancestor(const BfIceMetadata *m, const BfIceSnapshot *s)
{
	int64_t id = bf_ice_gap(s).ancestor_id;

	return id == -1 ? NULL : bf_ice_snapshot(m, id);
}

/* Commits to the branch say what it covers; snapshots of main don't. */
bool
bf_ice_is_of_bifang(const BfIceSnapshot *s)
{
	return bf_ice_summary(s, BF_ICE_COVERED) != NULL;
}

bool
bf_ice_was_thinned(const BfIceMetadata *m, const BfIceSnapshot *main, int64_t ms)
{
	for (int32_t i = 0; i < m->snapshots.n; i++)
	{
		const BfIceSnapshot *s = &m->snapshots.all[i];
		BfIceGap gap = bf_ice_gap(s);

		if (gap.ancestor_id == main->id && s->parent_id != main->id && !bf_ice_is_of_bifang(s))
			return gap.first_ms <= ms;
	}
	return false;
}

bool
bf_ice_adds_nothing(const BfIceSnapshot *s)
{
	const char *covered = bf_ice_summary(s, BF_ICE_COVERED);
	const char *parquet = bf_ice_summary(s, BF_ICE_COVERED_PARQUET);

	return covered != NULL && parquet != NULL && strcmp(covered, parquet) == 0;
}

/* 0 where the key is missing or holds no count. */
static int64_t
summary_count(const BfIceSnapshot *s, const char *key)
{
	const char *text = bf_ice_summary(s, key);
	int64_t count = 0;

	if (text != NULL)
		(void) bf_ascii_number(text, strlen(text), INT32_MAX, &count);
	return count > 0 ? count : 0;
}

bool
bf_ice_removes_files(const BfIceSnapshot *s)
{
	return summary_count(s, "deleted-data-files") > 0;
}

int64_t
bf_ice_changes(const BfIceSnapshot *s)
{
	return summary_count(s, BF_ICE_CHANGES);
}

static bool
does(const BfIceSnapshot *s, const char *operation)
{
	return s->operation != NULL && strcmp(s->operation, operation) == 0;
}

bool
bf_ice_is_joined(const BfIceSnapshot *s)
{
	return does(s, "overwrite") && bf_ice_changes(s) > 0 && !bf_ice_is_of_bifang(s) &&
		   summary_count(s, "added-data-files") > 0;
}

BfIceEffect
bf_ice_effect(const BfIceSnapshot *s)
{
	if (bf_ice_summary(s, BF_ICE_CHANGES) != NULL)
		return BF_ICE_PUBLISHES;
	if (bf_ice_summary(s, BF_ICE_WRITER) != NULL || does(s, "replace"))
		return BF_ICE_MOVES;
	return does(s, "append") ? BF_ICE_APPENDS : BF_ICE_OVERWRITES;
}

int64_t
bf_ice_head_id(const BfIceMetadata *m, const char *branch)
{
	const BfIceSnapshot *head = bf_ice_ref(m, branch);

	BF_ASSERT(head == NULL || head->id != -1);
	return head != NULL ? head->id : -1;
}

/* Having no parent does not say so: some engines strike out those that expire. Version 1 has no
 * sequence numbers. */
static bool
is_first(const BfIceSnapshot *s)
{
	const char *total = bf_ice_summary(s, "total-records"),
			   *added = bf_ice_summary(s, "added-records");

	BF_ASSERT(s->parent_id == -1);
	if (s->sequence_number > 0)
		return s->sequence_number == 1;
	return total != NULL && strcmp(total, added != NULL ? added : "0") == 0;
}

BfIceSince
bf_ice_since(const BfIceMetadata *m, const char *branch, int64_t snapshot_id)
{
	return bf_ice_since_thinned(m, branch, snapshot_id, -1);
}

BfIceSince
bf_ice_since_thinned(const BfIceMetadata *m, const char *branch, int64_t snapshot_id,
					 int64_t sequence_number)
{
	BfIceSince since = {.expired = -1};
	int64_t id = bf_ice_head_id(m, branch);

	while (id != snapshot_id && id != -1)
	{
		const BfIceSnapshot *s = bf_ice_snapshot(m, id);
		BfIceGap gap;

		if (s == NULL)
			since.expired = id;
		if (s == NULL || since.n == m->snapshots.n) /* parents that go round in a circle */
			break;
		since.n++;
		since.oldest = s;
		since.effects |= bf_ice_effect(s) | (bf_ice_is_joined(s) ? BF_ICE_MOVES : 0);
		gap = bf_ice_gap(s);
		if (gap.ancestor_id != s->parent_id)
			since.effects |= BF_ICE_MOVES | (gap.changes > 0 ? BF_ICE_PUBLISHES : 0);
		since.in_gap = gap.first_sequence <= sequence_number &&
					   sequence_number < s->sequence_number &&
					   bf_ice_snapshot(m, snapshot_id) == NULL;
		id = since.in_gap ? snapshot_id : gap.ancestor_id;
	}
	since.whole = id == snapshot_id && (id != -1 || since.n == 0 || is_first(since.oldest));
	BF_ASSERT(!since.whole || since.expired == -1);
	BF_ASSERT((since.n == 0) == (since.oldest == NULL));
	return since;
}

/* bifang.commit() alone leaves the new rows on the branch bifang, in the next snapshot. */
static bool
left_rows_behind(const BfIceMetadata *m, const BfIceSnapshot *s)
{
	for (const BfIceSnapshot *next = m->snapshots.all; next < m->snapshots.all + m->snapshots.n;
		 next++)
		if (next->sequence_number == s->sequence_number + 1 && bf_ice_is_of_bifang(next))
			return bf_ice_changes(next) > 0 && !bf_ice_adds_nothing(next);
	return false;
}

/* The log names only the second half of a flush. An expiry may have cut off the log's beginning. */
bool
bf_ice_is_half(const BfIceMetadata *m, const BfIceSnapshot *s)
{
	bool is_in_range = false;

	if (bf_ice_changes(s) == 0 || bf_ice_is_of_bifang(s))
		return false;
	for (int32_t i = 0; i < m->snapshot_log.n; i++)
	{
		if (m->snapshot_log.ids[i] == s->id)
			return left_rows_behind(m, s);
		is_in_range |= m->snapshot_log.ms[i] <= s->timestamp_ms;
	}
	return is_in_range;
}
