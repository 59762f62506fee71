/*
 * iceberg/commit/file_changes.h: the files that another engine's snapshot adds and removes, and a
 * snapshot that makes the same changes on another parent.
 *
 * The changes are the difference between the live entries of the snapshot and of its parent, since
 * not every engine writes a DELETED entry. Only the manifests that one of the two lacks are read.
 */
#ifndef BF_ICEBERG_COMMIT_FILE_CHANGES_H
#define BF_ICEBERG_COMMIT_FILE_CHANGES_H

#include "base/map.h"
#include "iceberg/commit/commit.h"

struct json_t;

typedef struct BfIceFileChanges
{
	BfArena *arena;
	const BfIceTable *table;	   /* borrowed */
	const BfIceSnapshot *snapshot; /* borrowed */
	BfBuffer *added;			   /* the entries of the new files */
	/* By offset and path: 1 for a file that the new snapshot must not have, whoever added it. */
	BfMap removed;
	int64_t n_removed;
	bool adds_data;
	bool adds_deletes;
	bool has_older_numbers; /* a new file has the sequence number of an earlier snapshot */
} BfIceFileChanges;

/* Returns true if two states of a data file have the same files of position deletes. */
extern bool bf_ice_same_position_deletes(const BfIceDataFile *x, const BfIceDataFile *y);

/* Compares a snapshot of the table with its parent, which is NULL for the table's first one. */
extern BfStatus bf_ice_file_changes_read(BfArena *a, const BfIceTable *t,
										 const BfIceSnapshot *parent, const BfIceSnapshot *snapshot,
										 BfIceFileChanges *out, BfError *err) BF_MUST_CHECK;

/* Removes the delete files that are about this data file alone, also if the snapshot adds them. */
extern BfStatus bf_ice_file_changes_drop_deletes(BfIceFileChanges *changes, const BfIceDataFile *f,
												 BfError *err) BF_MUST_CHECK;

/* The place in a table's history at which the changes are made again. */
typedef struct BfIceNewPlace
{
	const BfIceSnapshot *parent; /* NULL if there is none */
	int64_t sequence_number;
	int64_t first_row_id; /* only in format version 3 */
} BfIceNewPlace;

/*
 * Writes the manifests and the manifest list of the changes, together with the delete files of
 * `more`. *out is the snapshot's JSON, with its former id, operation and own summary keys. `before`
 * is the table without the snapshot, but with the schema and the specs that it needs.
 */
extern BfStatus bf_ice_file_changes_write(BfIceFileChanges *changes, const BfIceTable *before,
										  BfIceNewPlace place, const BfIceDeleting *more,
										  struct json_t **out, BfError *err) BF_MUST_CHECK;

#endif
