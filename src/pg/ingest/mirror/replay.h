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
#include "pg/ingest/mirror/internal.h"

/* The error of a change that has not all that is needed to apply it. */
#define BIFANG_NEEDS_COPY ERRCODE_FDW_INCONSISTENT_DESCRIPTOR_INFORMATION

typedef struct BifangRowCast BifangRowCast;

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

/* equal_rows.c: applies the changes to a mirror without a key, in which equal rows are
 * interchangeable. */
extern void bifang_replay_by_values(BifangReplay *r, Relation target);
/* The text of a row's mirrored columns, as ROW(...)::text has it. */
typedef struct BifangRowText BifangRowText;
extern BifangRowText *bifang_row_text_new(const BfSourceShape *shape, Relation target);
extern char *bifang_row_text(BifangRowText *t, TupleTableSlot *row);

/* partitions.c */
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

/* dropped_partitions.c: warns and returns true if kept rows are within the leaves' bounds. */
extern bool bifang_warn_of_shared_bounds(Oid target, const BifangPlan *p, const List *leaves);

/* cast.c */

/* The shape must have its targets. Raises if a column has no cast. */
extern BifangRowCast *
bifang_row_cast_new(const BifangMirrorSet *set, const BfSourceShape *shape, Relation target);
/* `values` are in the order of the shape's columns. The result is a virtual slot that lives until
 * the next call. Unchanged values are NULL in it, and are added to *unchanged. */
extern TupleTableSlot *
bifang_row_cast(BifangRowCast *cast, const BfPgValue *values, Bitmapset **unchanged);
/* Converts only the key, into a slot of its own. NULL: a part of the key is missing. */
extern TupleTableSlot *bifang_row_cast_key(BifangRowCast *cast, const BfPgValue *values);
/* The positions of the key's columns among the shape's. */
extern const List *bifang_row_cast_key_positions(const BifangRowCast *cast);
/* After an error: did it come from a value? */
extern bool bifang_row_cast_has_failed(const BifangRowCast *cast);

/* For an ErrorContextCallback while rows are written: tells of the option bad_values. `arg` points
 * to the cast, which may be NULL. */
extern void bifang_hint_at_bad_values(void *arg);

#endif
