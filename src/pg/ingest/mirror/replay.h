/*
 * pg/ingest/mirror/replay.h: reads a mirror's changes, held and new, as rows of the mirror.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_REPLAY_H
#define BIFANG_PG_INGEST_MIRROR_REPLAY_H

#include "postgres.h"

#include "executor/tuptable.h"
#include "nodes/execnodes.h"
#include "utils/rel.h"

#include "pg/dml/apply/delta.h"
#include "pg/ingest/capture/set.h"
#include "pg/ingest/mirror/cast.h"
#include "pg/ingest/mirror/internal.h"

/* The error of a change that has not all that is needed to apply it. */
#define BIFANG_NEEDS_COPY ERRCODE_FDW_INCONSISTENT_DESCRIPTOR_INFORMATION

typedef struct BifangReplay
{
	const BifangRun *run;
	const BifangMirror *mirror;
	const BfSourceShape *old;
	const BfSourceShape *now; /* with its targets */
	List *skipped;			  /* leaves whose changes do not count */
	List *until;			  /* a snapshot, if only the transactions that it sees count */
	/* Where changes do not name their leaves, tests of their rows stand in for lists of leaves. */
	ExprState *counted;	 /* NULL: every row counts */
	ExprState *uncopied; /* for transactions that the last copy has; NULL: no row counts */
	ExprState
		*doubtful; /* such a row sets `has_doubts` and raises BIFANG_NEEDS_COPY; NULL: none does */
	bool has_doubts;
	BifangRowCast *cast;
	int64 n_changes;
} BifangReplay;

/* Does a 'P' name a partition that neither shape has? It needs no cast. */
extern bool bifang_replay_has_passing_leaf(const BifangReplay *r);
/* Puts the changes of a mirror with a key into a delta. */
extern void bifang_replay_into(BifangReplay *r, BifangDelta *delta);
/* Puts a delete into the delta for each row that the changes remove or replace. Raises
 * BIFANG_NEEDS_COPY if there is one, and the mirror has no key. */
extern void bifang_replay_removals(BifangReplay *r, BifangDelta *delta);
/* For a mirror without a key: passes on the rows that the changes remove, or those that they add.
 */
extern void bifang_replay_rows(BifangReplay *r, bool removed, BifangRowFn take, void *arg);
/* The row_is_missing of a BifangDeltaSpec. It raises BIFANG_NEEDS_COPY. */
extern void bifang_replay_lacks_row(void *arg, int32 origin, const char *key);
/* Raises BIFANG_NEEDS_COPY. */
extern void bifang_replay_refuse(const char *why);

#endif
