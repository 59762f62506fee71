/*
 * pg/ingest/capture/state.c: see state.h.
 */
#include "pg/ingest/capture/state.h"

#include "utils/timestamp.h"

#include "pg/ingest/capture/held.h"

void
bifang_mirror_set_state(const BifangMirrorSet *set, BifangMirror *m, BifangMirrorState state)
{
	if (m->state == state)
		return;
	if (m->state == BIFANG_MIRROR_FOLLOWING)
	{
		m->applied_lsn = set->applied_lsn;
		m->applied_at = set->applied_at;
	}
	m->state = state;
	m->is_changed = true;
	if (state == BIFANG_MIRROR_COPYING)
		m->copy_began = GetCurrentTimestamp();
	if (state == BIFANG_MIRROR_WAITING || state == BIFANG_MIRROR_COPYING)
		return;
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
