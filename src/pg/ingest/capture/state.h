/*
 * pg/ingest/capture/state.h: takes a mirror to another state, and drops what that state does not
 * keep.
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_STATE_H
#define BIFANG_PG_INGEST_CAPTURE_STATE_H

#include "postgres.h"

#include "pg/ingest/capture/set.h"

/* Leaving the state FOLLOWING fixes the mirror's moment at the set's. */
extern void
bifang_mirror_set_state(const BifangMirrorSet *set, BifangMirror *m, BifangMirrorState state);
/* If the copier has the mirror, its copy begins again. */
extern void bifang_mirror_cancel_copy(const BifangMirrorSet *set, BifangMirror *m);

#endif
