/*
 * lake/moved_rows/internal.h: what the files of this folder share.
 */
#ifndef BF_LAKE_MOVED_ROWS_INTERNAL_H
#define BF_LAKE_MOVED_ROWS_INTERNAL_H

#include "base/map.h"
#include "base/sort.h"
#include "lake/moved_rows/file_digests.h"
#include "lake/moved_rows/follow.h"
#include "iceberg/table/others.h"
#include "scan/data_file.h"
#include "scan/delete_set.h"

/* The arrays have an element for each displaced row, so only the host limits them. */
#define BFI_FOLLOW_BYTES_MAX (SIZE_MAX / 2)

typedef struct BfiTakenRow
{
	int64_t row;
	int64_t ordinal; /* of its successor; -1 = it has none */
} BfiTakenRow;

/* A change whose rows may be displaced. */
typedef struct BfiCandidate
{
	BfFollowChange *change;
	BfDigestRecord record;
	const BfIceDataFile *file; /* NULL: it is gone */
	int64_t seen;
	BfIceOthers others; /* what other engines have done since then */
	BfiTakenRow *rows;	/* the displaced ones */
	int64_t n_rows;
	bool has_digests;
	bool is_settled;
	bool was_set_back;	 /* main no longer descends from the snapshot that added the file */
	BfCoverage returned; /* entries that main had then, and that are in the log again */
} BfiCandidate;

typedef struct BfiDisplacedRow
{
	BfiCandidate *of; /* NULL: the row is settled */
	BfiTakenRow is;
	BfDigestedRow digest;
	const BfIceSnapshot *deleter; /* of another engine; NULL = none is known */
	/* Other rows with its identity that the searches have met. */
	bool has_met_other;
	bool has_met_taken;
} BfiDisplacedRow;

/* A row that has one of the identities that are searched. */
typedef struct BfiMatch
{
	BfDigestedRow digest;
	int64_t key;			   /* of its file or ledger */
	const BfIceDataFile *file; /* NULL: it is in the log */
	int64_t order;
	bool is_taken; /* by one of the changes, or by a delete of the log */
	bool is_spared;
	bool is_claimed;
} BfiMatch;

typedef struct BfiMatches
{
	BfiMatch *all; /* by identity, and then in the order in which they are chosen */
	int64_t n;
	int64_t n_max;
} BfiMatches;

/* The data files of a snapshot of main. */
typedef struct BfiSnapshotFiles
{
	const BfIcePlan *plan; /* NULL: its manifests are gone */
	BfMap by_key;
} BfiSnapshotFiles;

/* The rows that the lake deletes, of the files of one snapshot that were asked for. */
typedef struct BfiDeletedRows
{
	BfDeleteSet *set;
	BfMap by_file; /* its address -> BfRows * */
} BfiDeletedRows;

struct BfFollow
{
	BfFollowInput in;
	BfArena *arena;
	BfiCandidate *candidates; /* in the order of the changes */
	int32_t n_candidates;
	BfiDeletedRows deleted; /* of the plan */
	BfMap snapshots;		/* an id -> BfiSnapshotFiles * */
	BfMap places;			/* a key -> BfFollowPlace * */
	BfFollowPlace **places_end;
	int64_t n_found_max;
	int64_t n_whole_rows; /* that were digested in files that are deleted whole */
	BfFollowResult out;
};

static inline int64_t
bfi_follow_key(const BfFollow *f, const BfIceDataFile *file)
{
	return f->in.supply->file_key(f->in.table, file->path);
}

/* The pointer that a map has for the key; NULL if it has none. */
static inline void *
bfi_follow_find(const BfMap *map, int64_t key)
{
	const int64_t *found = bf_map_find_number(map, key);

	return found != NULL ? (void *) (intptr_t) *found : NULL;
}

/* collect.c */

/* Makes room for `more` elements behind the first n of an array, whose address `array` is. */
extern BfStatus bfi_follow_grow(BfArena *a, void *array, size_t size, int64_t n, int64_t more,
								int64_t *n_max, BfError *err) BF_MUST_CHECK;
/* Finds the place in the result, or adds it. */
extern BfStatus bfi_follow_place(BfFollow *f, const BfIceDataFile *file, int64_t key,
								 BfFollowPlace **out, BfError *err) BF_MUST_CHECK;

/* sort.c: as bf_sort, but polls for a cancellation. `compare` must tell all elements apart, and an
 * element has at most 128 bytes. */
extern BfStatus bfi_follow_sort(const BfHost *host, void *base, int64_t n, size_t size,
								BfCompare compare, BfError *err) BF_MUST_CHECK;

/* snapshots.c */

extern BfStatus bfi_follow_index(const BfFollow *f, BfArena *a, const BfIcePlan *plan,
								 BfMap *by_key, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_follow_snapshot(BfFollow *f, const BfIceSnapshot *snapshot,
									const BfiSnapshotFiles **out, BfError *err) BF_MUST_CHECK;
/* The snapshots after `seen` that remove files or rows and still have their parent, oldest first.
 * NULL ends the array. */
extern BfStatus bfi_follow_removers(BfFollow *f, int64_t seen, const BfIceSnapshot ***out,
									BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_deleted_rows_begin(const BfFollow *f, BfArena *a, BfiDeletedRows *out,
									   BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_deleted_rows_of(const BfFollow *f, BfiDeletedRows *d, const BfIceDataFile *file,
									const BfRows **out, BfError *err) BF_MUST_CHECK;
/* As bf_file_digests, if the file may be read. */
extern BfStatus
bfi_follow_digests(const BfFollow *f, BfArena *a, const BfIceDataFile *file,
				   const BfDigestRequest *what, BfDigestedRows *out, BfError *err) BF_MUST_CHECK;

/* whole_files.c: follows files that are deleted whole without reading them, where a compaction has
 * merged them only with each other. Sets is_settled of those candidates. */
extern BfStatus bfi_follow_whole_files(BfFollow *f, BfError *err) BF_MUST_CHECK;

/* history.c: sets the deleters of the rows, whose identities `what` has. *is_known is false if a
 * state that is needed to find them all has expired. */
extern BfStatus
bfi_follow_deleters(BfFollow *f, const BfDigestRequest *what, int64_t seen, BfiDisplacedRow *rows,
					int64_t n, bool *is_known, BfError *err) BF_MUST_CHECK;

/* candidates.c: gives the candidates their displaced rows and their digests, and drops those
 * without such rows. */
extern BfStatus bfi_follow_examine(BfFollow *f, BfError *err) BF_MUST_CHECK;

/* search.c */

/* Searches the files that were added after that sequence number, or with `older` the other files
 * and the entries `returned`. Rows that the lake has deleted are left out. */
extern BfStatus
bfi_follow_search(BfFollow *f, BfArena *a, const BfDigestRequest *what, int64_t seen, bool older,
				  const BfCoverage *returned, BfiMatches *out, BfError *err) BF_MUST_CHECK;
/* Gives the matches in data files the digests of their values. */
extern BfStatus bfi_follow_values(BfFollow *f, BfArena *a, const BfDigestScheme *scheme,
								  BfiMatches *m, BfError *err) BF_MUST_CHECK;

#endif
