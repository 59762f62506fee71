/*
 * iceberg/table/file_history.h: the files of main's snapshots, where any file may be missing.
 *
 * Snapshots are read from the head backward, as far as the caller asks. A snapshot's age is its
 * distance from the head. Each file has one record, whichever manifests name it. A missing manifest
 * has a record too, which stands for all the files in it.
 */
#ifndef BF_ICEBERG_TABLE_FILE_HISTORY_H
#define BF_ICEBERG_TABLE_FILE_HISTORY_H

#include "base/map.h"
#include "iceberg/table/table.h"

/* The age of a snapshot that is not known. */
#define BF_ICE_NO_AGE INT32_MAX

typedef struct BfIceTracked BfIceTracked;

typedef struct BfIceTrackedList
{
	BfIceTracked *file;
	struct BfIceTrackedList *next;
} BfIceTrackedList;

struct BfIceTracked
{
	const char *path; /* resolved */
	bool is_manifest;
	/* The newest live entry, without metrics. Only delete files have their partition values. */
	BfIceFile entry;
	const BfIceManifest *manifest; /* the manifest of that entry, or the manifest itself */
	uint64_t partition;			   /* a hash of the spec and the partition values */
	BfIceTracked *target;		   /* of position deletes, their only data file; else NULL */
	/* Of a data file, the position deletes with it as their target. Of a manifest, its live files.
	 */
	BfIceTrackedList *members;
	int32_t seen_at;	/* the age of the newest snapshot that has the file */
	int32_t deleted_at; /* the age of the snapshot that has a DELETED entry for it */
	bool is_checked;	/* the store was asked, so is_missing is set */
	bool is_missing;

	/* The decisions of commit/take_back.h. */
	bool is_wanted;	  /* the repaired table has the file */
	bool is_undone;	  /* the file's commit is taken back */
	bool is_tainted;  /* these position deletes may include those of a commit that is taken back */
	bool was_before;  /* scratch: the table had the file before the commit in question */
	const char *copy; /* the resolved path under which the file returns; NULL: its own */
};

typedef struct BfIcePastSnapshot
{
	const BfIceSnapshot *snapshot;
	BfIceTracked *list;			 /* its manifest list; NULL until it is read */
	BfIceTrackedList *manifests; /* none if the list is missing */
} BfIcePastSnapshot;

typedef struct BfIceFileHistory
{
	BfArena *arena;
	const BfIceTable *table;
	BfIcePastSnapshot *past; /* by age */
	int32_t n_past;
	int32_t n_read;
	BfIceTrackedList *all;
	BfIceTrackedList *untargeted; /* the position deletes that can be about several data files */
	BfMap by_path;
	BfMap ages;
	BfBuffer *key;
	BfArena *scratch;
} BfIceFileHistory;

/* Lists main's snapshots, and reads no file. */
extern BfStatus bf_ice_history_begin(BfArena *a, const BfIceTable *t, BfIceFileHistory *h,
									 BfError *err) BF_MUST_CHECK;
/* Reads the manifests of all snapshots up to this age. */
extern BfStatus bf_ice_history_read(BfIceFileHistory *h, int32_t age, BfError *err) BF_MUST_CHECK;
extern int32_t bf_ice_history_age(const BfIceFileHistory *h, int64_t snapshot_id);
/* Returns the record of a file by its recorded path, and by its offset if it is a deletion vector.
 */
extern BfStatus bf_ice_history_find(BfIceFileHistory *h, const char *recorded, int64_t offset,
									BfIceTracked **out, BfError *err) BF_MUST_CHECK;
/* Sets file->is_missing. It asks the store itself, because a cache may still have the file. */
extern BfStatus
bf_ice_history_check(BfIceFileHistory *h, BfIceTracked *file, BfError *err) BF_MUST_CHECK;

static inline bool
bf_ice_tracked_is_data(const BfIceTracked *f)
{
	return f->entry.path != NULL && f->entry.content == BF_ICE_DATA;
}

/* Returns true if position deletes without a target can be about this data file. */
static inline bool
bf_ice_tracked_may_apply(const BfIceTracked *deletes, const BfIceTracked *data)
{
	return deletes->partition == data->partition &&
		   deletes->entry.sequence_number >= data->entry.sequence_number;
}

#endif
