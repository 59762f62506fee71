/*
 * iceberg/table/history.h: what happened on a branch since one of its snapshots.
 */
#ifndef BF_ICEBERG_HISTORY_H
#define BF_ICEBERG_HISTORY_H

#include "iceberg/table/table.h"

/* In summaries of the snapshots that publish deletes of PostgreSQL: of how many changes. */
#define BF_ICE_CHANGES "bifang.changes"

/* In summaries of all that we commit to main with files. */
#define BF_ICE_WRITER "bifang.writer"

/* What a snapshot of main does to rows; bits. */
typedef enum BfIceEffect
{
	BF_ICE_APPENDS = 1,	  /* another engine adds files */
	BF_ICE_MOVES = 2,	  /* the same rows stand elsewhere */
	BF_ICE_PUBLISHES = 4, /* rows go that were deleted in PostgreSQL before */
	BF_ICE_OVERWRITES = 8 /* another engine does anything else */
} BfIceEffect;

extern BfIceEffect bf_ice_effect(const BfIceSnapshot *s);

typedef struct BfIceSince
{
	bool whole;		 /* the parents lead to where they should */
	int64_t expired; /* else: the snapshot that is missing on the way; -1 = they lead elsewhere */
	int32_t n;		 /* snapshots on the way, the head among them */
	const BfIceSnapshot *oldest; /* of those; NULL = there are none */
	uint32_t effects;			 /* of those */
} BfIceSince;

/* From the head of a branch back to a snapshot, which may have expired itself; -1: to the
 * beginning. */
extern BfIceSince bf_ice_since(const BfIceMetadata *m, const char *branch, int64_t snapshot_id);
/* -1 = there is no such branch. */
extern int64_t bf_ice_head_id(const BfIceMetadata *m, const char *branch);

#endif
