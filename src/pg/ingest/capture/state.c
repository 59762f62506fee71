/*
 * pg/ingest/capture/state.c: see state.h.
 */
#include "pg/ingest/capture/state.h"

#include "utils/timestamp.h"

#include "pg/ingest/capture/held.h"
#include "pg/server/lists.h"

void
bifang_mirror_set_state(const BifangMirrorSet *set, BifangMirror *m, BifangMirrorState state)
{
	if (m->state == state)
		return;
	if (m->state == BIFANG_MIRROR_FOLLOWING)
	{
		m->applied_lsn = set->applied_lsn;
		m->applied_at = set->applied_at;
		m->ahead = list_make1_oid(m->target);
	}
	m->state = state;
	m->is_changed = true;
	if (state == BIFANG_MIRROR_COPYING)
		m->copy_began = GetCurrentTimestamp();
	if (state == BIFANG_MIRROR_WAITING || state == BIFANG_MIRROR_COPYING)
		return;
	if (state == BIFANG_MIRROR_FOLLOWING)
		m->ahead = NIL;
	else
		m->has.is_incomplete = bifang_mirror_is_incomplete(m);
	bifang_held_forget(m);
	m->has.copied_under = m->has.copied = NIL;
	m->copy_bytes = -1;
	if (state != BIFANG_MIRROR_FOLLOWING)
		m->has.pending = NIL;
}

void
bifang_mirror_cancel_copy(const BifangMirrorSet *set, BifangMirror *m)
{
	if (m->state == BIFANG_MIRROR_COPYING)
		bifang_mirror_set_state(
			set, m, m->has.pending != NIL ? BIFANG_MIRROR_WAITING : BIFANG_MIRROR_OUTDATED);
}

/* A mirror that gets its first copy in the background will show a moment of that time. */
static bool
stays_behind(const BifangMirror *m)
{
	return m->state == BIFANG_MIRROR_COPYING ||
		   (OidIsValid(m->target) &&
			(m->state == BIFANG_MIRROR_WAITING || m->state == BIFANG_MIRROR_OUTDATED));
}

void
bifang_mirrors_note_advance(const BifangMirrorSet *set)
{
	List *moved = NIL;

	bifang_foreach (BifangMirror, m, set->mirrors)
	{
		if (m->has_new_rows)
			moved = lappend_oid(moved, m->target);
		m->has_new_rows = false;
	}
	bifang_foreach (BifangMirror, m, set->mirrors)
		bifang_foreach_oid (other, stays_behind(m) ? moved : NIL)
			if (other != m->target && !list_member_oid(m->ahead, other))
			{
				m->ahead = lappend_oid(m->ahead, other);
				m->is_changed = true;
			}
}
