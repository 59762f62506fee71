/*
 * pg/maintain/optimize/internal.h: what the files of this folder share.
 *
 *   inputs.c --> read.c --> [spool.c] --> write.c --> pg/dml/files/ --> optimize.c commits
 */
#ifndef BIFANG_PG_LAKE_OPTIMIZE_INTERNAL_H
#define BIFANG_PG_LAKE_OPTIMIZE_INTERNAL_H

#include "postgres.h"

#include "lake/write/file_names.h"
#include "pg/dml/files/sort.h"
#include "pg/table/table.h"
#include "read/reader.h"
#include "iceberg/commit/commit.h"
#include "pg/dml/change/moves.h"
#include "pg/maintain/inputs.h"
#include "pg/scan/read/taken.h"

/* The inputs from `first` to before `end`, which a store is fetching. */
typedef struct BifangInputPrefetch
{
	BfArena **arenas; /* owned, by input; each keeps its announcements alive */
	int first;
	int end;
	int64 bytes;
} BifangInputPrefetch;

/* Inputs of one kind, and the files that they become. */
typedef struct BifangPass
{
	BfArena *arena;
	Oid relid;
	const BifangTable *table; /* borrowed */
	Snapshot snap;
	const BifangLake *lake; /* that the inputs are of */
	int64 target_bytes;
	BfInputs inputs;
	BifangInputPrefetch ahead;
	BfFileLayout layout;
	BfDataPlace place;
	BfDeleteSet *deletes; /* of the partition that is read */
	BifangTaken *taken;	  /* deleted entries */
	BifangSort *spool;	  /* NULL: each input is read by itself */
	BifangMoves *moves;	  /* NULL: nobody changes rows meanwhile */

	const BfIceDataFile **done; /* inputs whose rows are in the files */
	int n_done;
	BfIceNewFile *files;
	int n_files;
	int n_files_max;
	bool adopts; /* files of loads may move as they are */
	struct
	{
		List *chosen; /* that may */
		int n;		  /* the last of `files`, which the pass has not written */
	} adopted;
	int64 rows;
	int64 bytes;
} BifangPass;

/* read.c: the rows of an input that count, with the layout's columns. */
extern BfStatus bifang_pass_read(const BifangPass *p, const BfInput *input, BfArena *a,
								 BfReader **out, BfError *err) BF_MUST_CHECK;

/* prefetch.c: the inputs before that one were read. Starts to fetch it and those after it. */
extern void bifang_pass_prefetch(BifangPass *p, int next);

/* spool.c: the rows of all inputs, grouped by their index. Returns NULL where reading input by
 * input is cheaper. */
extern BifangSort *bifang_spool_begin(BifangPass *p);

/* loaded_files.c: takes the files of loads out of the inputs' ranges, and adds them to the pass's.
 */
extern void bifang_loaded_files_begin(BifangPass *p);
extern void bifang_loaded_files_end(BifangPass *p);

/* repartition.c: writes some outdated inputs from `start` on, and returns their number. */
extern int bifang_pass_repartition(BifangPass *p, int start);

/* pass.c: makes the files of the inputs; they go when the transaction is rolled back. */
extern void bifang_pass_write(BifangPass *p);

/* write.c: its step for one partition. */
extern void bifang_pass_write_partition(BifangPass *p, const BfInput *inputs, int n);
/* Removes the files, which were nobody's yet. */
extern void bifang_pass_discard(BifangPass *p);
/* The new files of a compaction, as a plan would have them; palloc'd. */
extern BfIceDataFile *bifang_pass_files(const BifangPass *p);
/* Adds the row of bifang.jobs, unless the pass has done nothing. */
extern void bifang_pass_log(const BifangPass *p, const BifangTable *t, const char *kind,
							TimestampTz started_at, int64 snapshot_id);

/* What bf_ice_commit_compacted needs beside the files. */
typedef struct BifangLateDeletes
{
	const BfIceDataFile **inputs; /* as they were read, but with the position deletes of now */
	int n_inputs;				  /* that the table still has */
	BfIceDeleting deleting;		  /* of the new files */
} BifangLateDeletes;

/* late_deletes.c. `plan` is the current one of `t`. False: the new files cannot be used. */
extern bool bifang_pass_late_deletes(const BifangPass *p, const BifangTable *t,
									 const BfIcePlan *plan, BifangLateDeletes *out);

#endif
