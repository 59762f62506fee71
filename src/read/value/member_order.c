/*
 * read/value/member_order.c: see member_order.h.
 */
#include "read/value/member_order.h"

BfStatus
bf_member_order_begin(BfArena *a, const BfColumnWatch *w, BfMemberOrder *out, BfError *err)
{
	const size_t n = (size_t) w->names.n_columns;
	uint16_t *ranks;

	*out = (BfMemberOrder){.n = 1};
	BF_NEW(a, ranks, BF_MEMBER_ORDERS_MAX * n, err);
	for (size_t i = 0; i < BF_MEMBER_ORDERS_MAX; i++)
		out->rows[i].ranks = ranks + i * n;
	for (size_t f = 0; f < n; f++)
		ranks[f] = w->columns[f] != NULL ? w->columns[f]->rank : 0;
	return BF_OK;
}

void
bf_member_order_note(BfMemberOrder *o, const BfColumnWatch *w, int32_t partition,
					 const BfEvent *change, const uint8_t *states)
{
	const uint8_t *ranks = states + w->names.n_columns;
	const size_t size = (size_t) w->names.n_columns * sizeof(uint16_t);
	const BfEventPlace at = bf_event_place(partition, change);
	int32_t i = 0;

	if (!change->has_version)
		return;
	while (i < o->n && memcmp(o->rows[i].ranks, ranks, size) != 0)
		i++;
	if (i == BF_MEMBER_ORDERS_MAX)
		return;
	if (i == o->n)
		memcpy(o->rows[o->n++].ranks, ranks, size);
	if (!bf_event_place_follows(&o->rows[i].last, &at))
		o->rows[i].last = at;
}

/* Returns a field that is before another one in the older row and behind it in the newer, or -1.
 */
static int32_t
moved_column(const BfColumnWatch *w, const uint16_t *older, const uint16_t *newer)
{
	const int32_t n = w->names.n_columns;

	for (int32_t a = 0; a < w->names.spec->schema.n_fields; a++)
		for (int32_t b = 0; w->columns[a] != NULL && older[a] > 0 && b < n; b++)
			if (w->columns[b] != NULL && older[a] < older[b] && newer[b] > 0 && newer[b] < newer[a])
				return a;
	return -1;
}

/* An event without a place was ingested before the pass, and so before each of its events. */
static bool
precedes(const BfEventPlace *event, const BfEventPlace *other)
{
	return event->next_offset > 0 ? bf_event_place_follows(other, event) : other->next_offset > 0;
}

int32_t
bf_member_order_end(const BfMemberOrder *o, const BfColumnWatch *w, const BfEventPlace *emptied)
{
	const BfRowOrder *latest = o->rows;

	for (const BfRowOrder *older = o->rows; older < o->rows + o->n; older++)
	{
		if (precedes(&latest->last, &older->last))
			latest = older;
		if (precedes(&older->last, emptied))
			continue;
		for (const BfRowOrder *newer = o->rows; newer < o->rows + o->n; newer++)
		{
			const int32_t moved = newer != older && !precedes(&newer->last, &older->last)
									  ? moved_column(w, older->ranks, newer->ranks)
									  : -1;

			if (moved >= 0)
				return moved;
		}
	}
	for (int32_t f = 0; f < w->names.n_columns; f++)
		if (w->columns[f] != NULL)
			w->columns[f]->rank = precedes(&latest->last, emptied) ? 0 : latest->ranks[f];
	return -1;
}
