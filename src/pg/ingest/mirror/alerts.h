/*
 * pg/ingest/mirror/alerts.h: the causes of a mirror's alerts and failing queries.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_ALERTS_H
#define BIFANG_PG_INGEST_MIRROR_ALERTS_H

#include "postgres.h"

#include "pg/ingest/capture/set.h"
#include "pg/ingest/mirrors.h"

/* One reason why a mirror does not show what its source has. */
typedef struct BifangCause
{
	BifangMirrorAlert alert; /* without a name, it raises no alert */
	Oid view;				 /* if valid, it concerns only the queries of this view */
	AttrNumber attnum;		 /* if valid, it concerns only the queries of this column */
	bool passes;			 /* it ends by itself */
} BifangCause;

/* Returns the causes (BifangCause *) that the owner has not acknowledged. */
extern List *bifang_open_causes(BifangMirror *m);
/* True if an error has stopped the mirror, also if that is acknowledged. */
extern bool bifang_mirror_is_stopped(const BifangMirror *m);
/* True if the owner has accepted that the mirror shows another moment than other mirrors. */
extern bool bifang_position_is_acknowledged(const BifangMirror *m);
/* True if the owner has accepted that for good, for the mirrors of other sets. */
extern bool bifang_other_sets_are_acknowledged(const BifangMirror *m);

/*
 * Records the former names of the renamed table and columns that views use. Call it before `now` is
 * stored in the mirror.
 */
extern void bifang_alerts_note_renames(BifangMirror *m, const BfSourceShape *now);
/* Forgets the acknowledgements whose causes have ended, so that these raise an alert again. */
extern void bifang_alerts_forget_ended(BifangMirror *m);
/* Takes back the consent to joins with the mirrors of other sets. */
extern void bifang_alerts_forget_other_sets(BifangMirror *m);
/* Acknowledges the present causes, and returns the number of new ones. */
extern int bifang_alerts_acknowledge(BifangMirror *m);

#endif
