/*
 * iceberg/commit/commit_thin.h: thinning the snapshots of routine maintenance.
 *
 * A table that is flushed every minute gains 20,000 snapshots in five days, and every metadata file
 * repeats them all. So the snapshots of background workers are marked (table/history.h), and a
 * marked snapshot is kept only while one of these holds:
 *
 *   1. Something else relies on it: a ref, a statistics file, history.expire.min-snapshots-to-keep,
 *      a foreign table that is fixed to it, a rollback that went to it, or a child that is not
 *      marked. Changes of other engines are computed against their parent.
 *   2. It is younger than the rule's age. Other engines validate their commits against these. On
 *      main the age counts from the next snapshot, since read points name it until then, and one
 *      more snapshot is kept.
 *   3. It is the last state of its period: of 15 minutes up to an age of 6 hours, of an hour up to
 *      a day, and of 4 hours after that. Periods nest, so a decision never has to be taken back.
 *   4. It names a data file whose deleted rows a change feed may have to show, and the next
 *      snapshot that is kept might not.
 *   5. It was the head of its branch when a kept snapshot of the other branch was made. Time travel
 *      reads the two as a pair. It never reads the deletes of a flush, so those keep no partner.
 *   6. It has the rows of a flush whose deletes are kept. It stands for both in the snapshot log.
 *   7. It is on main, and not older than the barrier at which thinning ends. That barrier is not
 *      later than a tag, from which a consumer may read up to the head.
 *
 * Rules 2, 3 and 5 do not keep a snapshot of the branch bifang that adds nothing to main.
 *
 * A table with a short history (BF_ICE_FLUSH_HISTORY) may be flushed every second, so counts bound
 * these rules:
 *
 *   - The rule's age is at most that of the BF_ICE_RECENT_SNAPSHOTS newest snapshots of main.
 *     While that count decides, the table is busy. Older summaries then lose the figures that are
 *     only for people, the log of metadata files is short, and rule 4 archives its snapshots
 *     (table/archive.h) instead of keeping them.
 *   - Snapshots that a user has asked for are marked too, but last until they expire. Those that
 *     came within 30 seconds of the one before are archived, except for the newest
 *     BF_ICE_RECENT_SNAPSHOTS. All others are kept.
 *   - Every other thinned snapshot of main is archived while it is within the horizon of
 *     incremental readers. So is one after a tag, once the tag is 500 flushes behind.
 *   - Main's oldest snapshot is kept, because archived snapshots before it count as expired.
 *
 * A kept snapshot keeps its real parent-snapshot-id, which then names no snapshot, as after an
 * expiry. An engine that needs an unbroken history therefore fails instead of missing a commit.
 *
 * But a new stream of Spark begins at the oldest snapshot that parents lead to, as if all before
 * had expired. Only the operation `overwrite` stops it, and Iceberg's incremental scan leaves out
 * the rows of such a snapshot. So no snapshot with rows can have it. From time to time a job adds a
 * barrier to main instead: a snapshot that changes no file, of which `replace` and `overwrite` are
 * both true. It begins as `replace`, which streams pass over. Once two changes behind it are older
 * than the rule's age, thinning goes up to it, and it becomes `overwrite`.
 *
 *     thinned ... barrier <- append <- append <- barrier <- append      main
 *                 overwrite                      replace
 *
 * A streaming writer also needs an unbroken history, back to its last checkpoint. So the caller
 * repeats the checkpoints after each barrier (table/checkpoints.h).
 */
#ifndef BF_ICEBERG_COMMIT_THIN_H
#define BF_ICEBERG_COMMIT_THIN_H

#include "iceberg/commit/write_properties.h"
#include "iceberg/table/archive.h"
#include "iceberg/table/changed.h"

/*
 * Minimum number of main's newest snapshots that are kept without a gap in a table with a short
 * history (BF_ICE_FLUSH_HISTORY). The property history.expire.min-snapshots-to-keep raises it.
 */
#define BF_ICE_RECENT_SNAPSHOTS 150

/*
 * Table property that lets our garbage removal delete old metadata files. In our own tables it
 * replaces BF_ICE_DELETE_OLD_METADATA, under which another engine's commit would delete metadata
 * files that backups still need.
 */
#define BF_ICE_SWEEP_OLD_METADATA "bifang.sweep-old-metadata"
/* Makes that replacement in `root`, the json_t of `m` or of its successor, if `m` has the older
 * property. */
extern BfStatus
bf_ice_sweep_old_metadata(const BfIceMetadata *m, void *root, BfError *err) BF_MUST_CHECK;

/*
 * True if a manifest's name marks it as listing only files that garbage removal recognizes by their
 * names. Garbage removal need not read such a manifest.
 */
extern bool bf_ice_lists_own_files(const char *name);

/*
 * Describes a maintenance job for the removal of old routine snapshots (thinning). The job has made
 * its Iceberg commits in a transaction that is still open.
 */
typedef struct BfIceRoutine
{
	int64_t heads_sequence; /* highest sequence number of the branch heads before the job */
	const char *seen_path;	/* the newest metadata file that other transactions can see */
	/* Younger snapshots are kept; if negative, snapshots are marked but not removed. */
	int64_t age_ms;
	const BfIceAt *fixed; /* the snapshots that foreign tables are pinned to, which are kept */
	int32_t n_fixed;
	BfIceChanged changed; /* of the changes that main lacked before the job */
	bool is_short;		  /* true if the table has a short history, bounded by snapshot counts */
	bool is_asked;		  /* true if a user requested the job */
	bool is_for_load;	  /* true if the job is a flush because another engine loads the table */
	/*
	 * True to leave the deletion of old metadata files to our garbage removal, by replacing
	 * BF_ICE_DELETE_OLD_METADATA with BF_ICE_SWEEP_OLD_METADATA.
	 */
	bool sweeps_metadata;
} BfIceRoutine;

/* Returns the greater sequence number of the heads of main and bifang; 0 if there are none. */
extern int64_t bf_ice_heads_sequence(const BfIceMetadata *m);
/*
 * Commits a barrier, a snapshot without changes up to which old routine snapshots may be removed,
 * after the job's snapshots. *metadata_path is NULL if no barrier is due.
 */
extern BfStatus bf_ice_add_barrier(BfArena *a, const BfIceTable *t, const BfIceRoutine *job,
								   const char **metadata_path, BfError *err) BF_MUST_CHECK;

typedef struct BfIceThinning
{
	/*
	 * The new metadata file. NULL if nothing was done, because the job made no snapshot or because
	 * other commits lie between its snapshots and the earlier heads.
	 */
	const char *metadata_path;
	/* True if the new file directly follows seen_path, replacing the job's own metadata files. */
	bool follows_seen;
	/*
	 * The job's intermediate metadata files, which the caller removes. Files that still wait for
	 * upload (store/outbox.h) are discarded instead, as are such files of removed snapshots.
	 */
	const char **unseen_paths;
	int32_t n_unseen;
	/* Snapshots to archive, in the transaction that updates the catalog's metadata pointer. */
	BfIceArchived *archived;
	int32_t n_archived;
} BfIceThinning;

/*
 * Marks the job's snapshots as routine maintenance, and writes metadata without the marked
 * snapshots that none of the rules at the top of this file keeps.
 */
extern BfStatus bf_ice_thin(BfArena *a, const BfIceTable *t, const BfIceRoutine *job,
							BfIceThinning *out, BfError *err) BF_MUST_CHECK;

#endif
