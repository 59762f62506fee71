/*
 * lake/moved_rows/follow.h: deletes follow their rows through the rewrites of other engines.
 *
 * A change names its rows by file and position. A row is displaced if the table no longer has that
 * file, or if another engine has deleted that position. It is then searched by its digest
 * (read/row_digest/row_digest.h):
 *
 *   found as it was                     the change takes it there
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
	const void *own; /* the caller's */
	int64_t id;		 /* ascending with time */
	int64_t file_key;
	int64_t seen;		   /* the change fitted the table at that sequence number */
	int64_t origin_ledger; /* in which the statement took the rows; -1: it took them in a file */
	bool is_update;
	bool is_whole;	 /* it takes the whole file */
	bool drops_file; /* that as a DELETE, and not as a TRUNCATE */
	/* Set by bf_follow_new. */
	bool may_be_displaced;
	bool has_lost_file;
	/* Set by bf_follow_run: the digests of its rows. NULL: none of them is displaced. */
	const BfDigestRecord *record;
} BfFollowChange;

/* Gets a row and the ordinal of its successor, or -1. */
typedef void (*BfFollowRowVisit)(void *arg, int64_t row, int64_t ordinal);

/* What only the caller's catalog knows. Sets of rows are initialized, and are added to. */
typedef struct BfFollowSupply
{
	/* A negative number that stands for a data file. A ledger's key is its id. */
	int64_t (*file_key)(const BfIceTable *t, const char *path);
	/* May the data file and its delete files be read? */
	BfStatus (*check_file)(void *arg, const BfIceDataFile *file, BfError *err);
	/* The scheme of new digests. */
	BfStatus (*scheme)(void *arg, BfDigestScheme *out, BfError *err);
	BfStatus (*stored_digests)(void *arg, BfArena *a, const BfFollowChange *c, BfDigestRecord *out,
							   bool *found, BfError *err);
	/* The rows that a change takes one by one. */
	BfStatus (*visit_rows)(void *arg, const BfFollowChange *c, BfFollowRowVisit visit,
						   void *visit_arg, BfError *err);
	/* The rows that all changes of this change's file take one by one. */
	BfStatus (*single_rows)(void *arg, const BfFollowChange *c, BfRows *out, BfError *err);
	/* The rows of a file, or else of a ledger, that the changes take there, and those that are to
	 * be chosen last. *is_whole: a change takes the whole file. */
	BfStatus (*taken_rows)(void *arg, const BfIceDataFile *file, int64_t ledger_id, BfRows *taken,
						   bool *is_whole, BfRows *spared, BfError *err);
	/* A reader of those entries of a ledger that are not lost; NULL if there is none. */
	BfStatus (*ledger_rows)(void *arg, BfArena *a, int64_t ledger_id, const BfRangeSet *entries,
							const BfProjection *columns, BfReader **out, BfError *err);
} BfFollowSupply;

/* All is borrowed. */
typedef struct BfFollowInput
{
	const BfIceTable *table;
	const BfIcePlan *plan; /* of all its files */
	BfFollowChange *changes;
	int32_t n_changes;
	BfIceCache *manifests; /* may be NULL */
	BfStash *shared;	   /* where digests of files are cached; may be NULL */
	const BfFollowSupply *supply;
	void *arg;
} BfFollowInput;

/* A displaced row at its new place. */
typedef struct BfFollowRow
{
	const BfFollowChange *change;
	const BfIceDataFile *file; /* NULL: the row is in the log again */
	int64_t key;			   /* of the file or ledger */
	int64_t ordinal;
	BfDigestedRow digest;
} BfFollowRow;

/* The found rows of one file or ledger. */
typedef struct BfFollowPlace
{
	const BfIceDataFile *file;
	int64_t key;
	const BfFollowChange *whole; /* that takes all rows of the file; else NULL */
	BfRows rows;
	struct BfFollowPlace *next;
} BfFollowPlace;

typedef struct BfFollowConflict
{
	const BfFollowChange *change; /* NULL: there is no conflict */
	int64_t seen;
	const BfIceSnapshot *culprit; /* NULL: no snapshot is known to have caused it */
	bool is_history_cut;
	bool was_set_back; /* main no longer descends from the snapshot that added the file */
	bool has_digests;
} BfFollowConflict;

typedef struct BfFollowResult
{
	BfFollowRow *rows;
	int64_t n_rows;
	BfFollowPlace *places;
	BfFollowConflict conflict; /* the first. The rows in conflict are left out above. */
} BfFollowResult;

typedef struct BfFollow BfFollow;

/* Finds the changes that may have displaced rows, and reads no file. *out is NULL if none may. */
extern BfStatus
bf_follow_new(BfArena *a, const BfFollowInput *in, BfFollow **out, BfError *err) BF_MUST_CHECK;
/* Once. The result lives in that arena. */
extern BfStatus bf_follow_run(BfFollow *f, BfFollowResult *out, BfError *err) BF_MUST_CHECK;

/* The change is borrowed. With `seen` below 0, the change's own number counts. */
extern BfFollowChange bf_follow_change_of(const BfChangeRow *c, int64_t seen);

/* Appends the conflict in words. `operation` is the culprit's, in the encoding of the message. */
extern BfStatus bf_follow_reason(const BfIceMetadata *m, const BfFollowConflict *c,
								 const char *operation, BfBuffer *out, BfError *err) BF_MUST_CHECK;

#endif
