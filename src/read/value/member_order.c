/*
 * read/value/member_order.c: see member_order.h.
 */
#include "read/value/member_order.h"

BfStatus
bf_member_order_begin(BfArena *a, const BfColumnWatch *w, BfMemberOrder *out, BfError *err)
{
	*out = (BfMemberOrder){.moved = -1};
	BF_NEW(a, out->ranks, w->names.n_columns, err);
	BF_NEW(a, out->own, w->names.n_columns, err);
	for (int32_t f = 0; f < w->names.n_columns; f++)
		out->ranks[f] = w->columns[f] != NULL ? w->columns[f]->rank : 0;
	return BF_OK;
}

/* Returns a column that is before another one in the older row and behind it in the newer, or -1.
 */
static int32_t
moved_column(const BfColumnWatch *w, const uint16_t *older, const uint16_t *newer)
{
	const int32_t n = w->names.n_columns;

	for (int32_t a = 0; a < n; a++)
		for (int32_t b = 0; w->columns[a] != NULL && older[a] > 0 && b < n; b++)
			if (w->columns[b] != NULL && older[a] < older[b] && newer[b] > 0 && newer[b] < newer[a])
				return a;
	return -1;
}

void
bf_member_order_note(BfMemberOrder *o, const BfColumnWatch *w, int32_t partition,
					 const BfEvent *change, const uint8_t *states)
{
	const size_t size = (size_t) w->names.n_columns * sizeof *o->own;
	const BfEventPlace at = bf_event_place(partition, change);
	const bool is_newer = o->latest.next_offset == 0 || bf_event_place_follows(&at, &o->latest);
	const BfEventPlace older = is_newer ? o->latest : at;
	int32_t moved = -1;

	if (!change->has_version)
		return;
	memcpy(o->own, states + w->names.n_columns, size);
	if (memcmp(o->own, o->ranks, size) != 0)
		moved = is_newer ? moved_column(w, o->ranks, o->own) : moved_column(w, o->own, o->ranks);
	if (moved >= 0 && !bf_event_place_follows(&o->before, &older))
	{
		o->moved = moved;
		o->before = older;
	}
	if (!is_newer)
		return;
	memcpy(o->ranks, o->own, size);
	o->latest = at;
}

int32_t
bf_member_order_end(const BfMemberOrder *o, const BfColumnWatch *w, const BfEventPlace *emptied)
{
	const bool is_replaced = o->before.next_offset > 0 ? bf_event_place_follows(emptied, &o->before)
													   : emptied->next_offset > 0;

	if (o->moved >= 0 && !is_replaced)
		return o->moved;
	for (int32_t f = 0; f < w->names.n_columns; f++)
		if (w->columns[f] != NULL)
			w->columns[f]->rank = o->ranks[f];
	return -1;
}
