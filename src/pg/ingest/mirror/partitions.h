/*
 * pg/ingest/mirror/partitions.h: a mirror follows the partitions that its source gets and loses.
 *
 * With publish_via_partition_root a change does not name its partition. That matters only while
 * partitions come, go or wait for their copy. Then the changes are routed: a row counts if it lies
 * outside the bounds of those partitions.
 *
 * A row within the bounds of a dropped partition may be of a vague one (bounds.h) that has taken
 * them over. If a change has such a row, or if those bounds are not known, the routing is wary: the
 * vague partitions are copied again, and a row counts if it lies within the bounds of another one.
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
	List *counted;		  /* the leaves whose changes count */
	List *pending;		  /* those that need a copy */
	const char *doubtful; /* a condition for the rows that need wary routing; NULL: none does */
} BifangLeafChanges;

/* Deletes or keeps the rows of dropped partitions. Call it before the foreign table is altered, and
 * before any change: another leaf may have got rows within their bounds since. */
extern void bifang_partitions_follow(const BifangRun *r, BifangMirror *m, BifangPlan *p,
									 BifangLeafChanges *out);
/* Gives the replay its tests, for changes that come as those of the root. */
extern void
bifang_partitions_route(const BifangLeafChanges *leaves, BifangReplay *replay, Relation target);

#endif
