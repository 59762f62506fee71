/*
 * pg/ingest/mirror/partitions.h: follows the partitions that a mirror's source gains and loses.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_PARTITIONS_H
#define BIFANG_PG_INGEST_MIRROR_PARTITIONS_H

#include "postgres.h"

#include "pg/ingest/mirror/replay.h"

typedef struct BifangLeafChanges
{
	bool is_wary;

	/* Results. */
	bool is_routed;
	List *added;		  /* the leaves that are new */
	List *counted;		  /* the leaves whose changes count */
	List *pending;		  /* those that need a copy */
	const char *doubtful; /* a condition for the rows that need wary routing; NULL: none does */
} BifangLeafChanges;

/* Warns if other tables inherit from the source, unless some did in `old`. That may be NULL. */
extern void bifang_warn_of_heirs(Oid target, const BfSourceShape *old, const BfSourceShape *now);
/* Deletes or keeps the rows of dropped partitions. Call it before the foreign table is altered, and
 * before any change: another leaf may have got rows within their bounds since. */
extern void bifang_partitions_follow(const BifangRun *r, BifangMirror *m, BifangPlan *p,
									 BifangLeafChanges *out);
/* Gives the replay its tests, for changes that come as those of the root. */
extern void
bifang_partitions_route(const BifangLeafChanges *leaves, BifangReplay *replay, Relation target);

#endif
