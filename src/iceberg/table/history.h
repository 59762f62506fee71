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
/* In the summary of the `overwrite` that has the rows which ALTER TABLE has written again. */
#define BF_ICE_REWRITE "bifang.rewrite"

/* In summaries of the snapshots that maintenance jobs made. Only these are thinned. */
#define BF_ICE_ROUTINE "bifang.routine"
/* Two of its values: the job made a later snapshot on the same branch; the snapshot is main's last
 * one of a flush for another engine's load. */
#define BF_ICE_ROUTINE_STEP "step"
#define BF_ICE_ROUTINE_LOAD "load"

/* A table property. With "short", the history is thinned by count too (commit/commit_thin.h). */
#define BF_ICE_FLUSH_HISTORY "history.flushes"
#define BF_ICE_HISTORY_SHORT "short"

/* In the summary of a snapshot whose nearest ancestors were thinned (commit/commit_thin.h): the
 * members of a BfIceGap as decimal numbers, with commas between them. */
#define BF_ICE_THINNED "bifang.thinned"
#define BF_ICE_GAP_TEXT_BYTES 96
/* Beside it on main: the earliest bf_ice_first_change (changed.h) of those ancestors. */
#define BF_ICE_THINNED_SINCE "bifang.thinned-since"

/* A tag on main's head, in tables that have gaps and no visible branch bifang. Up to 1.9, Java's
 * expiry of a table with a single ref takes snapshots beyond a gap for ones that were rolled back,
 * and deletes the data files that they added. With two refs it looks at what is reachable. */
#define BF_ICE_THINNED_TAG "bifang-thinned"

/* The thinned snapshots between a snapshot and its nearest ancestor that was not thinned. */
typedef struct BfIceGap
{
	int64_t ancestor_id;	/* may have expired; -1 = none */
	int64_t first_sequence; /* of the oldest thinned snapshot */
	int64_t first_ms;
	int64_t changes;	/* the sum of their BF_ICE_CHANGES */
	bool removes_files; /* one of them removed data files */
} BfIceGap;

/* Without a gap: the snapshot's parent, and its own sequence number and time. */
extern BfIceGap bf_ice_gap(const BfIceSnapshot *s);
extern void bf_ice_gap_format(const BfIceGap *gap, char out[BF_ICE_GAP_TEXT_BYTES]);
/* The parent, or the ancestor before the gap. NULL: it has expired, or there is none. */
extern const BfIceSnapshot *bf_ice_ancestor(const BfIceMetadata *m, const BfIceSnapshot *s);
/* Had main moved on from the snapshot by that time, to snapshots that were thinned? */
extern bool bf_ice_was_thinned(const BfIceMetadata *m, const BfIceSnapshot *main, int64_t ms);

/* Is it a flush of release 0.5 that has both deleted rows and added the rows of the log? */
extern bool bf_ice_is_joined(const BfIceSnapshot *s);
/* Was it made on the branch bifang? */
extern bool bf_ice_is_of_bifang(const BfIceSnapshot *s);
/* Is it a snapshot of the branch bifang all of whose rows were in main at that time? */
extern bool bf_ice_adds_nothing(const BfIceSnapshot *s);
extern bool bf_ice_removes_files(const BfIceSnapshot *s);
/* Its BF_ICE_CHANGES; 0 without that key. */
extern int64_t bf_ice_changes(const BfIceSnapshot *s);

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
	uint32_t effects;			 /* of those, and of their gaps */
	bool in_gap;				 /* the way ends within the gap of `oldest` */
} BfIceSince;

/* From the head of a branch back to a snapshot, which may have expired itself; -1: to the
 * beginning. */
extern BfIceSince bf_ice_since(const BfIceMetadata *m, const char *branch, int64_t snapshot_id);
/* The same for a snapshot that may have been thinned; its sequence number tells in which gap. */
extern BfIceSince bf_ice_since_thinned(const BfIceMetadata *m, const char *branch,
									   int64_t snapshot_id, int64_t sequence_number);
/* -1 = there is no such branch. */
extern int64_t bf_ice_head_id(const BfIceMetadata *m, const char *branch);
/* True for a snapshot of main that has the deletes of a flush without the flush's new rows. */
extern bool bf_ice_is_half(const BfIceMetadata *m, const BfIceSnapshot *s);

#endif
