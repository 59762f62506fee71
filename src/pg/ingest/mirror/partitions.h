/*
 * pg/ingest/mirror/partitions.h: follows the partitions that a mirror's source gains and loses.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_PARTITIONS_H
#define BIFANG_PG_INGEST_MIRROR_PARTITIONS_H

#include "postgres.h"

#include "pg/ingest/mirror/replay.h"

typedef struct BifangLeafChanges
{
	/* copy again the partitions whose bounds do not identify their rows */
	bool is_wary;

	/* The remaining members are set by bifang_partitions_follow(). */
	bool is_routed; /* changes are assigned to partitions by their values */
	List *added;	/* OIDs of the new leaf partitions */
	List *counted;	/* OIDs of the leaves whose changes are applied */
	List *pending;	/* OIDs of the leaves that need a copy */
	/*
	 * An SQL condition for the changed rows whose partition is uncertain, or NULL. Such a row
	 * forces a retry that copies the partitions without usable bounds again (`is_wary`).
	 */
	const char *doubtful;
} BifangLeafChanges;

/* Deletes or keeps the rows of dropped partitions. Call it before the foreign table is altered, and
 * before any change: another leaf may have got rows within their bounds since. */
extern void bifang_partitions_follow(const BifangRun *r, BifangMirror *m, BifangPlan *p,
									 BifangLeafChanges *out);
/* Sets the replay's row filters, which assign changes published via the root to partitions. */
extern void
bifang_partitions_route(const BifangLeafChanges *leaves, BifangReplay *replay, Relation target);

#endif
