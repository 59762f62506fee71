/*
 * lake/moved_rows/internal.h: declarations shared by the search for moved rows.
 */
#ifndef BF_LAKE_MOVED_ROWS_INTERNAL_H
#define BF_LAKE_MOVED_ROWS_INTERNAL_H

#include "base/map.h"
#include "base/sort.h"
#include "lake/moved_rows/file_digests.h"
#include "lake/moved_rows/follow.h"
#include "iceberg/table/other_commits.h"
#include "scan/data_file.h"
#include "scan/delete_set.h"

/*
 * Memory limit of the search for moved rows. Its arrays have an element for each such row, so only
 * the host limits them.
 */
#define BFI_FOLLOW_BYTES_MAX (SIZE_MAX / 2)

typedef struct BfiTakenRow
{
	int64_t row;
	int64_t ordinal; /* ordinal of the row's new version; -1 if it has none */
} BfiTakenRow;

/* A delete or update of ours whose rows another engine may have moved or deleted. */
typedef struct BfiCandidate
{
	BfFollowChange *change;
	BfDigestRecord record;
	const BfIceDataFile *file; /* the change's data file; NULL if the table has dropped it */
	int64_t seen;
	BfIceOtherCommits others; /* summary of other engines' commits after `seen` */
	BfiTakenRow *rows;		  /* the change's rows that are gone from their old positions */
	int64_t n_rows;
	bool has_digests;
	bool is_settled;
	bool was_set_back; /* main no longer descends from the snapshot that added the file */
	/*
	 * Ledger entries that main had as Parquet at the time of the change, but not at present, as
	 * after a rollback.
	 */
	BfCoverage returned;
} BfiCandidate;

typedef struct BfiDisplacedRow
{
	BfiCandidate *of; /* the row's change; NULL once the row needs no more searching */
	BfiTakenRow is;
	BfDigestedRow digest;
	/* Another engine's snapshot that deleted the row; NULL if unknown. */
	const BfIceSnapshot *deleter;
	/*
	 * Whether the searches found another row with this identity that no change deletes
	 * (has_met_other), or one that counts as deleted already (has_met_taken).
	 */
	bool has_met_other;
	bool has_met_taken;
} BfiDisplacedRow;

/* A row of the current table with the same identity (key, row id or values) as a moved row. */
typedef struct BfiMatch
{
	BfDigestedRow digest;
	/* BfFollowCallbacks.file_key of the row's file, or its ledger's id. */
	int64_t key;
	const BfIceDataFile *file; /* the row's data file; NULL if the row is in the log */
	int64_t order;
	bool is_taken; /* already deleted by one of the changes, or by a delete of the log */
	bool is_spared;
	bool is_claimed;
} BfiMatch;

typedef struct BfiMatches
{
	/* The matches, sorted by identity, and then in the order in which they are chosen. */
	BfiMatch *all;
	int64_t n;
	int64_t n_max;
} BfiMatches;

/* The data files of a snapshot of main. */
typedef struct BfiSnapshotFiles
{
	const BfIcePlan *plan; /* the snapshot's files; NULL: its manifests are gone */
	BfMap by_key;
} BfiSnapshotFiles;

/* A cache of the rows that delete files remove from one snapshot's data files, filled on demand. */
typedef struct BfiDeletedRows
{
	BfDeleteSet *set;
	BfMap by_file; /* address of a data file -> BfRows * */
} BfiDeletedRows;

struct BfFollow
{
	BfFollowInput in;
	BfArena *arena;
	BfiCandidate *candidates; /* the changes to examine, in their original order */
	int32_t n_candidates;
	BfiDeletedRows deleted; /* deleted rows of the current plan's files */
	BfMap snapshots;		/* snapshot id -> BfiSnapshotFiles * */
	BfMap places;			/* file or ledger key -> BfFollowPlace * */
	BfFollowPlace **places_end;
	int64_t n_found_max;
	int64_t n_whole_rows; /* number of rows that were digested in files that are deleted whole */
	BfFollowResult out;
};

static inline int64_t
bfi_follow_key(const BfFollow *f, const BfIceDataFile *file)
{
	return f->in.supply->file_key(f->in.table, file->path);
}

/* Returns the pointer that a map has for the key; NULL if it has none. */
static inline void *
bfi_follow_find(const BfMap *map, int64_t key)
{
	const int64_t *found = bf_map_find_number(map, key);

	return found != NULL ? (void *) (intptr_t) *found : NULL;
}

/* ---- collecting a search's results (collect.c) ---- */

/*
 * Grows an array of n elements so that `more` fit. `array` is the address of the pointer to it, and
 * *n_max its capacity.
 */
extern BfStatus bfi_follow_grow(BfArena *a, void *array, size_t size, int64_t n, int64_t more,
								int64_t *n_max, BfError *err) BF_MUST_CHECK;
/* Finds or adds the result's entry for a file or ledger. */
extern BfStatus bfi_follow_place(BfFollow *f, const BfIceDataFile *file, int64_t key,
								 BfFollowPlace **out, BfError *err) BF_MUST_CHECK;

/*
 * Sorts like bf_sort(), but polls for a cancellation. `compare` must tell all elements apart, and
 * an element has at most 128 bytes. See sort.c.
 */
extern BfStatus bfi_follow_sort(const BfHost *host, void *base, int64_t n, size_t size,
								BfCompare compare, BfError *err) BF_MUST_CHECK;

/* ---- the data files and deleted rows of snapshots (snapshots.c) ---- */

extern BfStatus bfi_follow_index(const BfFollow *f, BfArena *a, const BfIcePlan *plan,
								 BfMap *by_key, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_follow_snapshot(BfFollow *f, const BfIceSnapshot *snapshot,
									const BfiSnapshotFiles **out, BfError *err) BF_MUST_CHECK;
/*
 * Returns main's snapshots after sequence number `seen` that remove files or rows and still have
 * their parent, oldest first. NULL ends the array.
 */
extern BfStatus bfi_follow_removers(BfFollow *f, int64_t seen, const BfIceSnapshot ***out,
									BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_deleted_rows_begin(const BfFollow *f, BfArena *a, BfiDeletedRows *out,
									   BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_deleted_rows_of(const BfFollow *f, BfiDeletedRows *d, const BfIceDataFile *file,
									const BfRows **out, BfError *err) BF_MUST_CHECK;
/* Checks that the file may be read, and computes its row digests with bf_file_digests(). */
extern BfStatus
bfi_follow_digests(const BfFollow *f, BfArena *a, const BfIceDataFile *file,
				   const BfDigestRequest *what, BfDigestedRows *out, BfError *err) BF_MUST_CHECK;

/*
 * Carries deletes of whole files over to the files that replaced them, if compactions have merged
 * them only with each other. Reads no data file, and sets is_settled of those candidates. Does
 * nothing if all of them have row digests. See whole_files.c.
 */
extern BfStatus bfi_follow_whole_files(BfFollow *f, BfError *err) BF_MUST_CHECK;

/*
 * Finds the other engine's snapshot that deleted each row. `what` has the rows' identities.
 * *is_known is false if a snapshot that is needed to find them all has expired. See history.c.
 */
extern BfStatus
bfi_follow_deleters(BfFollow *f, const BfDigestRequest *what, int64_t seen, BfiDisplacedRow *rows,
					int64_t n, bool *is_known, BfError *err) BF_MUST_CHECK;

/*
 * Collects, for each candidate change, the rows that are gone from their old positions, and their
 * digests. Drops changes of single rows that have no such row. See candidates.c.
 */
extern BfStatus bfi_follow_examine(BfFollow *f, BfError *err) BF_MUST_CHECK;

/* ---- finding rows by their identities (search.c) ---- */

/* Finds the rows with the requested identities. It searches the files added after sequence number
 * `seen`, or with `older` the other files and the log entries `returned`. Rows that the lake has
 * deleted are left out. */
extern BfStatus
bfi_follow_search(BfFollow *f, BfArena *a, const BfDigestRequest *what, int64_t seen, bool older,
				  const BfCoverage *returned, BfiMatches *out, BfError *err) BF_MUST_CHECK;
/* Computes digest.values, the hash of all columns, for the matches that lie in data files. */
extern BfStatus bfi_follow_values(BfFollow *f, BfArena *a, const BfDigestScheme *scheme,
								  BfiMatches *m, BfError *err) BF_MUST_CHECK;

#endif
