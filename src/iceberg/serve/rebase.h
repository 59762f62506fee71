/*
 * iceberg/serve/rebase.h: an engine's commit goes on top of the snapshots that we made meanwhile.
 *
 * Every load can flush, so main often moves between an engine's load and its commit. If only our
 * own snapshots lie in between, each of the request's snapshots is written again:
 *
 *     P <- flush <- flush = head                       P <- flush <- flush <- E1' <- E2'
 *      \                                      ==>
 *       E1 <- E2      (the request)
 *
 * A rebased snapshot keeps its id, its operation and its data files. A snapshot of another branch
 * keeps its parent too, and only gets a sequence number and row ids that are still free. The result
 * is an ordinary request, which bf_ice_serve_update() checks like any other.
 *
 * This file moves only files. Rows that both sides have touched are the caller's to settle before
 * each snapshot is written (lake/moved_rows/reconcile.h).
 */
#ifndef BF_ICEBERG_SERVE_REBASE_H
#define BF_ICEBERG_SERVE_REBASE_H

#include "iceberg/commit/file_changes.h"
#include "iceberg/serve/serve.h"
#include "iceberg/table/history.h"

typedef struct BfIceRebase BfIceRebase;

/* One snapshot of the request. */
typedef struct BfIceRebaseStep
{
	/* changes.table has the request's snapshots as the engine wrote them. */
	BfIceFileChanges changes;
	const BfIceSnapshot *old_parent; /* of changes.table; NULL if there is none */
	const BfIceTable *rebased;		 /* the table with the earlier steps applied */
	const BfIceSnapshot *new_parent; /* of `rebased`; NULL if there is none */
	bool may_meet; /* the snapshot removes rows or files, and its parent has changed */
} BfIceRebaseStep;

/*
 * Begins to rebase a request that bf_ice_serve_update() has found in conflict with `base`, the
 * public metadata of `t`. It reads no file. *intended is the table as if we had made no snapshot.
 * Returns BF_ERR_CONFLICT if the conflict has another cause.
 */
extern BfStatus
bf_ice_rebase_new(BfArena *a, const BfIceTable *t, const BfIceMetadata *base, const json_t *request,
				  BfIceUpdated *intended, BfIceRebase **out, BfError *err) BF_MUST_CHECK;
/* Returns the snapshots that the request adds to main. */
extern BfIceSince bf_ice_rebase_on_main(const BfIceRebase *r);
/* Sets the store through which new manifests are written, in place of the table's. */
extern void bf_ice_rebase_write_to(BfIceRebase *r, BfStore *store);
/* Reads the next snapshot's changes into `scratch`. *out is NULL after the last one. */
extern BfStatus bf_ice_rebase_next(BfIceRebase *r, BfArena *scratch, BfIceRebaseStep **out,
								   BfError *err) BF_MUST_CHECK;
/* Writes the step's snapshot, with the delete files of `more`. Its arena can then be freed. */
extern BfStatus bf_ice_rebase_write(BfIceRebase *r, BfIceRebaseStep *step,
									const BfIceDeleting *more, BfError *err) BF_MUST_CHECK;
/* Returns the request with the snapshots that were written. */
extern const json_t *bf_ice_rebase_request(const BfIceRebase *r);

#endif
