/*
 * pg/ingest/mirror/replay.h: converts a mirror's stored and newly decoded changes into its rows.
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

/* The SQLSTATE raised when a change cannot be applied, so that the mirror needs a new copy. */
#define BIFANG_NEEDS_COPY ERRCODE_FDW_INCONSISTENT_DESCRIPTOR_INFORMATION

/* The parameters for reading one mirror's changes as rows. */
typedef struct BifangReplay
{
	const BifangRun *run;
	const BifangMirror *mirror;
	const BfSourceShape *old;
	const BfSourceShape *now; /* the source's current definition, mapped to the mirror's columns */
	List *skipped;			  /* OIDs of the leaves whose changes are ignored */
	List *until;			  /* only transactions that this snapshot sees are replayed; NIL: all */
	/* Row filters that replace the lists of leaves when changes do not name their partition. */
	ExprState *counted; /* selects the rows to apply; NULL: all */
	/* selects the rows to apply from transactions that the last copy saw; NULL: none */
	ExprState *uncopied;
	/*
	 * Selects the rows whose partition is uncertain; NULL: none. Such a row sets `has_doubts` and
	 * raises BIFANG_NEEDS_COPY.
	 */
	ExprState *doubtful;
	bool has_doubts;
	BifangRowCast *cast;
	int64 n_changes;
} BifangReplay;

/*
 * True if the changes name a partition that came and went between the table definitions r->old and
 * r->now. r->cast need not be set.
 */
extern bool bifang_replay_has_transient_leaf(const BifangReplay *r);
/* Adds the changes of a mirror with a key to `delta`, as upserts and deletes. */
extern void bifang_replay_into(BifangReplay *r, BifangDelta *delta);
/* Puts a delete into the delta for each row that the changes remove or replace. Raises
 * BIFANG_NEEDS_COPY if there is one, and the mirror has no key. */
extern void bifang_replay_removals(BifangReplay *r, BifangDelta *delta);
/*
 * Calls `take` for each row that the changes add, or with `removed` for each row that they remove.
 * It serves mirrors without a key.
 */
extern void bifang_replay_rows(BifangReplay *r, bool removed, BifangRowFn take, void *arg);
/*
 * Raises BIFANG_NEEDS_COPY because the mirror lacks an updated row whose unchanged TOAST values are
 * not in the WAL. It is the callback BifangDeltaSpec.row_is_missing.
 */
extern void bifang_replay_lacks_row(void *arg, int32 origin, const char *key);
/* Raises BIFANG_NEEDS_COPY: the changes cannot be applied, for the reason `why`. */
extern void bifang_replay_refuse(const char *why);

#endif
