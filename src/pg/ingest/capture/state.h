/*
 * pg/ingest/capture/state.h: the state transitions of a mirror.
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_STATE_H
#define BIFANG_PG_INGEST_CAPTURE_STATE_H

#include "postgres.h"

#include "pg/ingest/capture/set.h"

/*
 * Changes the mirror's state, and discards the data that the new state does not need. A mirror that
 * leaves FOLLOWING records the set's current position as its own.
 */
extern void
bifang_mirror_set_state(const BifangMirrorSet *set, BifangMirror *m, BifangMirrorState state);
/* Abandons the mirror's background copy, if one is under way, so that the copy starts over. */
extern void bifang_mirror_cancel_copy(const BifangMirrorSet *set, BifangMirror *m);
/* Records in the mirrors that stay behind which others have new rows. Call it when the set
 * advances. */
extern void bifang_mirrors_note_advance(const BifangMirrorSet *set);

#endif
