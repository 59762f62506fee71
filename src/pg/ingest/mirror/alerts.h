/*
 * pg/ingest/mirror/alerts.h: what the rounds and the checks of a mirror record for its alerts.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_ALERTS_H
#define BIFANG_PG_INGEST_MIRROR_ALERTS_H

#include "postgres.h"

#include "pg/ingest/capture/set.h"

/*
 * Records the former names of the renamed table and columns that views use. Call it before `now` is
 * stored in the mirror.
 */
extern void bifang_alerts_note_renames(BifangMirror *m, const BfSourceShape *now);
/* Forgets the acknowledgements whose causes have ended, so that these raise an alert again. */
extern void bifang_alerts_forget_ended(BifangMirror *m);
/* Acknowledges the present causes, and returns their number. */
extern int bifang_alerts_acknowledge(BifangMirror *m);

#endif
