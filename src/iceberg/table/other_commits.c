/*
 * iceberg/table/other_commits.c: see other_commits.h.
 */
#include "iceberg/table/other_commits.h"

#include <string.h>

#include "base/ascii.h"
#include "iceberg/spec/shared.h"
#include "iceberg/table/history.h"

static int64_t
count_of(const BfIceSnapshot *s, const char *key)
{
	const char *text = bf_ice_summary(s, key);
	int64_t count = 0;

	if (text != NULL)
		(void) bf_ascii_number(text, strlen(text), INT64_MAX, &count);
	return count;
}

/* A DELETE that copies files adds fewer rows than it removes, and no delete file. */
bool
bf_ice_updates_rows(const BfIceSnapshot *s)
{
	const int64_t added = count_of(s, "added-records");

	return added > 0 &&
		   (count_of(s, "added-delete-files") > 0 || added >= count_of(s, "deleted-records"));
}

/* Having no parent does not say so: some engines strike out those that expire. */
static bool
begins_anew(const BfIceSnapshot *s)
{
	return s->parent_id == -1 && bf_ice_effect(s) != BF_ICE_MOVES && !bf_ice_removes_files(s) &&
		   bf_ice_summary(s, "total-records") != NULL &&
		   count_of(s, "total-records") == count_of(s, "added-records");
}

static bool
has_writer_of(const BfIceSnapshot *s, const BfIceSnapshot *other)
{
	const char *x = bf_ice_summary(s, BF_ICE_OUTSIDE_WRITER);
	const char *y = bf_ice_summary(other, BF_ICE_OUTSIDE_WRITER);

	return x != NULL && y != NULL && strcmp(x, y) == 0;
}

const BfIceSnapshot *
bf_ice_flush_end(const BfIceMetadata *m, const BfIceSnapshot *s)
{
	const BfIceSnapshot *at = bf_ice_ref(m, BF_ICE_BRANCH_MAIN);
	const BfIceSnapshot *next = NULL;

	for (int32_t steps = 0; at != NULL && at != s && steps < m->snapshots.n; steps++)
	{
		next = has_writer_of(at, s) ? at : next;
		at = bf_ice_ancestor(m, at);
	}
	return at == s && next != NULL && bf_ice_effect(next) == BF_ICE_APPENDS ? next : s;
}

static void
add_snapshot(BfIceOtherCommits *o, const BfIceSnapshot *s)
{
	const BfIceEffect effect = bf_ice_effect(s);

	o->appends |= effect == BF_ICE_APPENDS;
	if (effect == BF_ICE_OVERWRITES)
	{
		o->culprit = o->deletes ? o->culprit : s;
		o->deletes = true;
		o->updates |= bf_ice_updates_rows(s);
	}
	else if (o->culprit == NULL && effect == BF_ICE_MOVES &&
			 bf_ice_summary(s, BF_ICE_WRITER) == NULL)
		o->culprit = s;
}

BfIceOtherCommits
bf_ice_others_since(const BfIceMetadata *m, int64_t sequence_number)
{
	const BfIceSnapshot *s = bf_ice_ref(m, BF_ICE_BRANCH_MAIN);
	BfIceOtherCommits o = {.before = -1};
	int64_t oldest = INT64_MAX;

	/* Version 1 has no sequence numbers. */
	if (m->format_version == 1)
		return (BfIceOtherCommits){.is_cut = true, .before = -1};
	for (int32_t steps = 0; s != NULL && steps < m->snapshots.n; steps++)
	{
		if (s->sequence_number <= sequence_number)
		{
			o.before = s->sequence_number;
			return o;
		}
		add_snapshot(&o, s);
		o.replaces = begins_anew(s) && sequence_number > 0;
		o.has_unknown_parent = bf_ice_ancestor(m, s) == NULL &&
							   bf_ice_effect(s) == BF_ICE_OVERWRITES && bf_ice_updates_rows(s);
		oldest = bf_ice_gap(s).first_sequence;
		s = bf_ice_ancestor(m, s);
	}
	o.is_cut = oldest - 1 > sequence_number;
	return o;
}
