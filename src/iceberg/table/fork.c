/*
 * iceberg/table/fork.c: see fork.h.
 */
#include "iceberg/table/fork.h"

#include "iceberg/table/history.h"

/* The ancestors of main's former head. */
typedef struct Line
{
	const BfIceMetadata *m;
	bool *has;		/* by index of snapshot */
	int64_t beyond; /* the id of the first one that has expired; -1 = none */
} Line;

static void
trace(Line *line, const BfIceSnapshot *s)
{
	for (; s != NULL && !line->has[s - line->m->snapshots.all]; s = bf_ice_ancestor(line->m, s))
	{
		line->has[s - line->m->snapshots.all] = true;
		line->beyond = bf_ice_gap(s).ancestor_id;
	}
}

static bool
is_on(const Line *line, int64_t id)
{
	const BfIceSnapshot *s = bf_ice_snapshot(line->m, id);

	return s != NULL ? line->has[s - line->m->snapshots.all] : id == line->beyond;
}

/* Returns the id of the first ancestor of the new head that is on the line, or -1. *older: the way
 * has led past `from`. */
static int64_t
meet(const Line *line, const BfIceSnapshot *from, const BfIceMetadata *next, bool *older,
	 BfIceFork *out)
{
	int64_t id = bf_ice_head_id(next, BF_ICE_BRANCH_MAIN);

	for (int64_t steps = (int64_t) next->snapshots.n + line->m->snapshots.n; id != -1; steps--)
	{
		const BfIceSnapshot *known = bf_ice_snapshot(line->m, id);
		const BfIceSnapshot *s = known != NULL ? known : bf_ice_snapshot(next, id);

		if (is_on(line, id))
			return id;
		if (s == NULL || steps == 0)
			break;
		if (out->returned == NULL && known != NULL && bf_ice_summary(known, BF_ICE_WRITER) != NULL)
			out->returned = known;
		*older |=
			from != NULL && s->sequence_number > 0 && s->sequence_number < from->sequence_number;
		id = bf_ice_gap(s).ancestor_id;
	}
	return -1;
}

static void
survey_dropped(const BfIceMetadata *old, const BfIceSnapshot *s, int64_t common, BfIceFork *out)
{
	out->incomplete = true;
	for (int32_t steps = 0; s != NULL && out->incomplete && steps < old->snapshots.n; steps++)
	{
		BfIceGap gap = bf_ice_gap(s);

		if (out->publisher == NULL && (bf_ice_effect(s) == BF_ICE_PUBLISHES || gap.changes > 0))
			out->publisher = s;
		out->incomplete = common == -1 || gap.ancestor_id != common;
		s = bf_ice_ancestor(old, s);
	}
	if (!out->incomplete && s != NULL)
		out->common_sequence = s->sequence_number;
}

BfStatus
bf_ice_fork(BfArena *a, const BfIceMetadata *old, const BfIceSnapshot *from,
			const BfIceMetadata *next, BfIceFork *out, BfError *err)
{
	Line line = {.m = old, .beyond = -1};
	bool older = false;
	int64_t common;

	*out = (BfIceFork){.move = BF_ICE_MOVE_AHEAD};
	BF_NEW(a, line.has, old->snapshots.n, err);
	trace(&line, from);
	common = meet(&line, from, next, &older, out);
	if (from == NULL || common == from->id)
		return BF_OK;
	out->move = common != -1 || older ? BF_ICE_MOVE_BACK : BF_ICE_MOVE_UNKNOWN;
	if (out->move == BF_ICE_MOVE_BACK)
		survey_dropped(old, from, common, out);
	return BF_OK;
}

bool
bf_ice_is_restored(const BfIceMetadata *old, const BfIceSnapshot *s)
{
	return s->sequence_number <= old->last_sequence_number &&
		   bf_ice_summary(s, BF_ICE_ROUTINE) != NULL && bf_ice_snapshot(old, s->id) == NULL;
}
