/*
 * iceberg/table/history.c: see history.h.
 */
#include "iceberg/table/history.h"

static bool
does(const BfIceSnapshot *s, const char *operation)
{
	return s->operation != NULL && strcmp(s->operation, operation) == 0;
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
	BfIceSince since = {.expired = -1};
	int64_t id = bf_ice_head_id(m, branch);

	while (id != snapshot_id && id != -1)
	{
		const BfIceSnapshot *s = bf_ice_snapshot(m, id);

		if (s == NULL)
			since.expired = id;
		if (s == NULL || since.n == m->snapshots.n) /* parents that go round in a circle */
			break;
		since.n++;
		since.oldest = s;
		since.effects |= bf_ice_effect(s);
		id = s->parent_id;
	}
	since.whole = id == snapshot_id && (id != -1 || since.n == 0 || is_first(since.oldest));
	BF_ASSERT(!since.whole || since.expired == -1);
	BF_ASSERT((since.n == 0) == (since.oldest == NULL));
	return since;
}
