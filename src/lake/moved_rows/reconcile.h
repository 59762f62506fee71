/*
 * lake/moved_rows/reconcile.h: the rows that both an engine's snapshot and our later flushes or
 * compactions have touched (iceberg/serve/rebase.h).
 *
 * The snapshot takes rows away from their places, by delete files or by removing a data file. Each
 * such row has to leave the rebased table exactly once. It is taken from the first of these places
 * that has it:
 *
 *   1. Its own position, if main still has the row there.
 *   2. A file that the engine adds. The engine has only copied the row, so our state of it holds.
 *   3. A file that we have added, if a compaction has removed the row's file.
 *
 * With this order, a file that stays loses only rows that the engine has deleted or updated. Our
 * unflushed changes rely on that, because they follow a row only out of a file that is gone.
 *
 * In 2 and 3 the row is recognized by its values, and equal rows are interchangeable. A row that is
 * in none of these places is contested: both sides have deleted or updated it. That is a conflict
 * unless both have deleted it, as for a change that is not flushed yet (follow.h).
 */
#ifndef BF_LAKE_MOVED_ROWS_RECONCILE_H
#define BF_LAKE_MOVED_ROWS_RECONCILE_H

#include "iceberg/serve/rebase.h"
#include "read/row_digest/row_digest.h"

/* Positions in one data file, as an element of a list. */
typedef struct BfFileRows
{
	const BfIceDataFile *file;
	BfRows rows;
	struct BfFileRows *next;
} BfFileRows;

typedef struct BfReconciled
{
	/* The data files that need a new delete file, which the caller writes and describes there. */
	BfIceDeleting deleting;
	const BfRows **positions; /* all deleted positions of each of those files */
	BfFileRows *contested;	  /* in files of the snapshot's old parent */
	bool engine_updates;	  /* the engine may have updated a contested row */
} BfReconciled;

/*
 * Settles the rows of a step, and removes the delete files that this outdates from its changes. The
 * result is in the step's arena. BF_ERR_CONFLICT means that the engine has to repeat its statement.
 * `manifests` may be NULL.
 */
extern BfStatus bf_reconcile(BfIceRebaseStep *step, const BfDigestScheme *scheme,
							 BfIceCache *manifests, BfReconciled *out, BfError *err) BF_MUST_CHECK;

#endif
