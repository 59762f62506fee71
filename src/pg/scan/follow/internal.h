/*
 * pg/scan/follow/internal.h: what the files of this folder share.
 */
#ifndef BIFANG_PG_SCAN_FOLLOW_INTERNAL_H
#define BIFANG_PG_SCAN_FOLLOW_INTERNAL_H

#include "postgres.h"

#include "base/map.h"
#include "iceberg/table/others.h"
#include "pg/scan/follow/follow.h"
#include "pg/scan/read/taken.h"

/* One call of bifang_follow. */
typedef struct BifangFollow
{
	const BifangFollowing *in;
	const BfIceTable *table;
	BfArena *arena;
	BfDeleteCounters counters;
	BfDeleteSet *deletes;
	BfMap deleted; /* a data file of the plan -> BfRows * */
	List *touched; /* of the changes */
	List *spared;  /* likewise */
	BifangTaken *taken;
	List *formers;
	int64 n_whole_rows; /* that were marked in files that are deleted whole */
	BifangFollowed out;
} BifangFollow;

/* A change whose rows may be displaced. */
typedef struct BifangSuspect
{
	BifangDisplaced is;
	const BfIceDataFile *file; /* NULL: it is gone */
	int64 seen;
	BfIceOthers others;	  /* since then */
	BifangTakenRow *rows; /* the displaced ones */
	int64 n_rows;
	bool has_marks;
	bool is_settled;
	bool was_set_back;	 /* main no longer descends from the snapshot that added the file */
	BfCoverage returned; /* entries that main had then, and that are in the log again */
} BifangSuspect;

/* A displaced row. */
typedef struct BifangSought
{
	BifangSuspect *of; /* NULL: it is settled */
	BifangTakenRow is;
	BfDigestedRow mark;
	const BfIceSnapshot *deleter; /* of another engine; NULL = none is known */
	/* What the searches have met of its identity, if not the row itself. */
	bool has_met_other;
	bool has_met_taken;
} BifangSought;

/* A row that has one of the identities that are searched. */
typedef struct BifangMatch
{
	BfDigestedRow mark;
	BifangSource source;
	const BfIceDataFile *file; /* NULL: it is in the log */
	int64 order;
	bool is_taken; /* by one of the changes, or by a delete of the log */
	bool is_spared;
	bool is_claimed;
} BifangMatch;

typedef struct BifangMatches
{
	BifangMatch *all; /* by identity, and then in the order in which they are chosen */
	int64 n;
	int64 n_max;
} BifangMatches;

/* The data files of a snapshot of main. */
typedef struct BifangFormer
{
	int64 snapshot_id;
	BifangLake lake; /* without a plan: its manifests are gone */
	BfMap files;
} BifangFormer;

/* former.c */

extern void bifang_index_files(BfArena *a, const BifangLake *lake, BfMap *out);
extern const BfIceDataFile *bifang_file_in(const BfMap *files, BifangSource source);
extern const BifangFormer *bifang_former(BifangFollow *f, const BfIceSnapshot *snapshot);
/* Those since that sequence number that remove files or rows and have their parent, oldest first.
 */
extern List *bifang_snapshots_that_take(const BfIceMetadata *m, int64 seen);
/* The suspect's file, as the oldest of those parents has it. NULL: none has. */
extern const BfIceDataFile *
bifang_former_file(BifangFollow *f, const BifangSuspect *s, const BifangLake **lake);

/* whole.c: follows files that are deleted whole without reading them, where a compaction has
 * merged them only with each other. Sets is_settled of those suspects. */
extern void bifang_follow_whole(BifangFollow *f, const List *suspects);

/* history.c: sets the deleters of the rows, whose identities `what` has. False: a state that is
 * needed to find them all has expired. */
extern bool bifang_follow_deleters(BifangFollow *f, const BfDigestRequest *what, int64 seen,
								   BifangSought *rows, int64 n);

/* suspects.c */

/* BifangSuspect *, with `file`, `seen` and `others`. It reads no file. */
extern List *bifang_suspects(const BifangFollowing *in);
/* Gives them their displaced rows and their marks, and leaves out those without such rows. */
extern List *bifang_suspects_examine(BifangFollow *f, const List *suspects);

/* search.c */

extern const BfRows *bifang_follow_deleted(BifangFollow *f, const BfIceDataFile *file);
/* Searches the files that were added after that sequence number, or with `older` the other files
 * and the entries `returned`. Rows that the lake has deleted are left out. */
extern BifangMatches bifang_follow_search(BifangFollow *f, const BfDigestRequest *what, int64 seen,
										  bool older, const BfCoverage *returned);
/* Gives the matches in data files the digests of their values. */
extern void bifang_follow_values(BifangFollow *f, const BfDigestScheme *scheme, BifangMatches *m);

#endif
