/*
 * iceberg/commit/take_back.h: decides which files a table has after a repair of its lost files.
 *
 * An engine that believes its commit to have failed deletes that commit's files. So the commit
 * that added a lost file is taken back: its files leave the table, and those that it removed
 * return. All other commits stay. The newest loss is handled first, until no wanted file is
 * missing.
 *
 *   - The snapshots that came with one metadata file are one commit.
 *   - A compaction is taken back only in the lost file's partition.
 *   - A later compaction of the commit's files is taken back first.
 *   - If the lost file is from one of our flushes, or the state before its commit is gone, only
 *     that file is given up. A manifest is never given up, because its data files still exist.
 *
 * Another later change of the commit's own rows cannot be carried over to their old versions. The
 * loss is then in doubt: a row is rather kept twice than lost.
 */
#ifndef BF_ICEBERG_COMMIT_TAKE_BACK_H
#define BF_ICEBERG_COMMIT_TAKE_BACK_H

#include "iceberg/table/file_history.h"

/* Summary key that marks a snapshot of main which repaired lost files. Its value is the time of the
 * oldest snapshot that it took back. */
#define BF_ICE_REPAIR "bifang.repair"

typedef struct BfIceLoss
{
	const BfIceTracked *file;	 /* the missing file */
	const BfIceSnapshot *commit; /* the snapshot that is taken back; NULL: the file is given up */
	struct BfIceLoss *next;
} BfIceLoss;

typedef struct BfIceTakeBack
{
	BfIceFileHistory history; /* its records have the decisions */
	BfIceLoss *losses;		  /* oldest first; NULL: the table is intact */
	int32_t base;			  /* the age of the snapshot on which the repair is committed */
	int32_t oldest;			  /* the age of the oldest undone snapshot that is no append, or -1 */
	bool has_unknown_deletes; /* a commit's delete files are unknown, as their manifest is lost */
	bool is_in_doubt;
} BfIceTakeBack;

/* Asks the store for each file of main. BF_ERR_NOTFOUND: a lost manifest or list has no remedy. */
extern BfStatus bf_ice_plan_take_back(BfArena *a, const BfIceTable *t, BfIceTakeBack *p,
									  BfError *err) BF_MUST_CHECK;

/* Returns true if the snapshot is another engine's, and has not expired. */
extern bool bf_ice_is_engines_commit(const BfIceFileHistory *h, int64_t snapshot_id);
/* Returns the age of the last snapshot of the commit that has brought this snapshot. */
extern int32_t bf_ice_commit_age(const BfIceFileHistory *h, int64_t snapshot_id);

/* Returns true if the repair brings the file back into the table. */
static inline bool
bf_ice_file_returns(const BfIceTakeBack *p, const BfIceTracked *f)
{
	return f->is_wanted && f->seen_at > p->base;
}

#endif
