/*
 * lake/moved_rows/follow.h: deletes follow their rows through the rewrites of other engines.
 *
 * A change names its rows by file and position. A row is displaced if the table no longer has that
 * file, or if another engine has deleted that position. It is then searched by its digest
 * (read/row_digest/row_digest.h):
 *
 *   found as it was                     the change applies to it there
 *   found with other values             a conflict: the other engine has updated it
 *   not found, and it was deleted here  nothing is left to do, if the other engine deleted rows
 *   not found otherwise                 a conflict
 *
 * README.md has the invariants.
 */
#ifndef BF_LAKE_MOVED_ROWS_FOLLOW_H
#define BF_LAKE_MOVED_ROWS_FOLLOW_H

#include "base/stash.h"
#include "read/row_digest/record.h"
#include "iceberg/table/table.h"
#include "scan/change_row.h"

/* The rows of one data file that a statement has deleted or updated. */
typedef struct BfFollowChange
{
	const void *own; /* the caller's record of the change; opaque here */
	int64_t id;		 /* the change's id, ascending with time */
	int64_t file_key;
	int64_t seen; /* sequence number at which the change's positions were valid */
	/* The ledger in which the statement found the rows; -1 if in a data file. */
	int64_t origin_ledger;
	bool is_update;
	bool is_whole;	 /* the change deletes the whole file */
	bool drops_file; /* the whole file is deleted by a DELETE, not by a TRUNCATE */
	/*
	 * True if another engine may have moved or deleted the change's rows. bf_follow_new() sets this
	 * and `has_lost_file`.
	 */
	bool may_be_displaced;
	bool has_lost_file;
	/*
	 * The digests of the change's rows, set by bf_follow_run(); NULL if none of the rows can have
	 * moved.
	 */
	const BfDigestRecord *record;
} BfFollowChange;

/* A callback that receives a row and the ordinal of its new version, or -1. */
typedef void (*BfFollowRowVisit)(void *arg, int64_t row, int64_t ordinal);

/* Callbacks that supply data from the caller's catalog. They add to row sets that are already
 * initialized. */
typedef struct BfFollowCallbacks
{
	/* Returns a negative number that stands for a data file. A ledger's key is its id. */
	int64_t (*file_key)(const BfIceTable *t, const char *path);
	/* Fails if the data file or its delete files must not be read. */
	BfStatus (*check_file)(void *arg, const BfIceDataFile *file, BfError *err);
	/* Returns how new digests identify the table's rows. */
	BfStatus (*scheme)(void *arg, BfDigestScheme *out, BfError *err);
	BfStatus (*stored_digests)(void *arg, BfArena *a, const BfFollowChange *c, BfDigestRecord *out,
							   bool *found, BfError *err);
	/* Calls `visit` for each row that a change deletes individually. */
	BfStatus (*visit_rows)(void *arg, const BfFollowChange *c, BfFollowRowVisit visit,
						   void *visit_arg, BfError *err);
	/* Collects the rows that any change deletes individually in this change's file. */
	BfStatus (*single_rows)(void *arg, const BfFollowChange *c, BfRows *out, BfError *err);
	/* Collects in `taken` the rows of a file, or else of a ledger, that pending changes delete, and
	 * in `spared` the rows that should be matched last. *is_whole is set if a change deletes the
	 * whole file. */
	BfStatus (*taken_rows)(void *arg, const BfIceDataFile *file, int64_t ledger_id, BfRows *taken,
						   bool *is_whole, BfRows *spared, BfError *err);
	/* Returns a reader of those entries of a ledger that are not lost; NULL if there is none. */
	BfStatus (*ledger_rows)(void *arg, BfArena *a, int64_t ledger_id, const BfRangeSet *entries,
							const BfProjection *columns, BfReader **out, BfError *err);
} BfFollowCallbacks;

/* The input of a search for moved rows. All pointers are borrowed. */
typedef struct BfFollowInput
{
	const BfIceTable *table;
	const BfIcePlan *plan; /* a scan plan of all of the table's files */
	BfFollowChange *changes;
	int32_t n_changes;
	BfIceCache *manifests; /* cache of manifests; may be NULL */
	BfStash *shared;	   /* where digests of files are cached; may be NULL */
	const BfFollowCallbacks *supply;
	void *arg;
} BfFollowInput;

/* A row that we deleted or updated, at the position to which another engine has moved it. */
typedef struct BfFollowRow
{
	const BfFollowChange *change;
	const BfIceDataFile *file; /* the row's new file; NULL: the row is in the log again */
	int64_t key;			   /* BfFollowCallbacks.file_key of the new file, or the ledger's id */
	int64_t ordinal;
	BfDigestedRow digest;
} BfFollowRow;

/* The moved rows that were found in one file or ledger. */
typedef struct BfFollowPlace
{
	const BfIceDataFile *file;
	int64_t key;
	const BfFollowChange *whole; /* the change that deletes all rows of the file, or NULL */
	BfRows rows;
	struct BfFollowPlace *next;
} BfFollowPlace;

typedef struct BfFollowConflict
{
	const BfFollowChange *change; /* the conflicting change; NULL: there is no conflict */
	int64_t seen;
	const BfIceSnapshot *culprit; /* the snapshot that caused the conflict; NULL if unknown */
	bool is_history_cut;
	bool was_set_back; /* main no longer descends from the snapshot that added the file */
	bool has_digests;
} BfFollowConflict;

typedef struct BfFollowResult
{
	BfFollowRow *rows;
	int64_t n_rows;
	BfFollowPlace *places;
	/* The first conflict; conflicting rows are left out of `rows` and `places`. */
	BfFollowConflict conflict;
} BfFollowResult;

typedef struct BfFollow BfFollow;

/*
 * Starts a search for rows that we deleted or updated and another engine may have moved. Reads no
 * file. *out is NULL if no change can be affected.
 */
extern BfStatus
bf_follow_new(BfArena *a, const BfFollowInput *in, BfFollow **out, BfError *err) BF_MUST_CHECK;
/*
 * Finds the new positions of the moved rows, and any conflict; call it only once. The result lives
 * in the arena of bf_follow_new().
 */
extern BfStatus bf_follow_run(BfFollow *f, BfFollowResult *out, BfError *err) BF_MUST_CHECK;

/*
 * Converts the catalog row of a delete or update into input for the search for moved rows. `c` is
 * borrowed. If `seen` is negative, c->snapshot_id is used as the sequence number.
 */
extern BfFollowChange bf_follow_change_of(const BfChangeRow *c, int64_t seen);

/* Appends a description of the conflict. `operation` is that of the snapshot which caused it, in
 * the encoding of the message. */
extern BfStatus bf_follow_reason(const BfIceMetadata *m, const BfFollowConflict *c,
								 const char *operation, BfBuffer *out, BfError *err) BF_MUST_CHECK;

#endif
