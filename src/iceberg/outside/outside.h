/*
 * iceberg/outside/outside.h: our copy of a table that an outside catalog owns.
 *
 * A commit to an outside catalog cannot roll back with a transaction. So transactions commit to a
 * local copy, which is an ordinary table with a private branch, and their changes are delivered
 * later. Three states meet, as in a three-way merge:
 *
 *   base      what the catalog had when the local copy last saw it
 *   local copy    the base, the private branch, and our commits since
 *   outside   what the catalog has at present
 *
 * bf_ice_local_merge makes a local copy whose base is `outside`, and bf_ice_local_request says what
 * to send next. Both can be repeated after any failure.
 *
 *   1. A snapshot keeps its id however often it is rebased and sent, and each request asserts the
 *      head of main. So the catalog takes it at most once.
 *   2. A snapshot is delivered if the catalog has its id, or if the property that each request sets
 *      names it or a later one. The property outlasts expiry.
 *   3. A local copy has a uuid of its own, by which it knows its snapshots. The local copies of
 * other databases are other engines to it.
 *   4. No key that begins with "bifang." is taken from outside, except declared types and the key
 *      column. Every snapshot of a local copy has its coverage, so no expiry outside can change
 * that.
 *   5. A merge that would lose or double rows is BF_ERR_CONFLICT.
 *   6. The base never goes back to an older state, except by force.
 *   7. A snapshot with our uuid that the newest local copy does not know is abandoned: its commit
 * was lost in a failover or restore. Either main goes back behind it (take_back.c), or it is
 * accepted by force, and covers the entries that both histories have (abandoned.c).
 */
#ifndef BF_ICEBERG_OUTSIDE_H
#define BF_ICEBERG_OUTSIDE_H

#include "iceberg/commit/commit.h"
#include "iceberg/spec/shared.h"
#include "iceberg/table/table.h"

/* A table as its catalog has it. */
typedef struct BfIceOutside
{
	const BfIceMetadata *metadata;
	/*
	 * The metadata file; "" if the catalog does not tell, NULL if the table is yet to be created.
	 */
	const char *location;
	/* A token that changes with each commit; NULL if this state was read from our saved file. */
	const char *version;
} BfIceOutside;

/*
 * Suffix of the marker file which records that main was rolled back since the catalog's last known
 * state. It is appended to the name of that state's file.
 */
#define BF_ICE_ROLLBACK_SUFFIX ".rollback"

typedef struct BfIceLocalCopy
{
	BfIceTable table;
	BfIceOutside base;
	bool one_snapshot; /* true if a commit request may add only one snapshot */
} BfIceLocalCopy;

typedef enum BfIceMergeMode
{
	BF_ICE_MERGE_SYNC, /* merge into the newest version of the local copy */
	/* Merge for a reader, whose local copy may be old; our later snapshots are left out. */
	BF_ICE_MERGE_READ,
	BF_ICE_MERGE_FORCE /* resolve conflicts by discarding our changes */
} BfIceMergeMode;

/* A request to write the delete files of one of our snapshots again, for a new parent snapshot. */
typedef struct BfIceRepublishing
{
	BfArena *arena;
	const BfIceTable *table; /* the table whose head of main is the new parent */
	const BfIceSnapshot *snapshot;
	int64_t seen;	 /* the catalog's last sequence number when the snapshot was last valid */
	const char *dir; /* directory for the new files; NULL for the table's own */
	bool is_forced;	 /* true to delete the rows without a conflict, even if others conflict */

	/* The callback sets the following members. */
	BfIceDeleting deleting;
	const char *conflict; /* message that describes a conflict, or NULL */
} BfIceRepublishing;

/* A ledger of the table's log, with the length and creation time that this database knows. */
typedef struct BfIceOwnLedger
{
	int64_t id;
	int64_t n_entries;
	int64_t created_ms;
} BfIceOwnLedger;

typedef struct BfIceOwnLog
{
	const BfIceOwnLedger *ledgers;
	int32_t n;
} BfIceOwnLog;

/* The options and results of merging an outside catalog's table into our local copy. */
typedef struct BfIceMerge
{
	BfIceMergeMode mode;
	/* In mode FORCE, discard all changes that the catalog lacks, not only conflicts. */
	bool discard;
	/* In mode READ, where rebased snapshots are written; NULL: the table's directory. */
	const char *manifest_dir;
	bool may_note;	/* true if a rollback marker may be written in the local copy's directory */
	bool is_result; /* true if `outside` is the response to a commit, and so cannot be stale */
	/*
	 * In mode READ, true if the local copy is current, so unknown snapshots with its uuid were lost
	 * in a failover or restore, and are rolled back.
	 */
	bool takes_back;
	/*
	 * In mode FORCE, our ledgers. They tell which entries are in the snapshots that this database
	 * lost in a failover or restore.
	 */
	BfIceOwnLog log;
	BfStatus (*republish)(void *arg, BfIceRepublishing *r, BfError *err);
	void *republish_arg;

	/* The merge sets the following members. */

	/*
	 * Our newest snapshot that was rolled back and is on main again, or NULL; the caller checks for
	 * later deletes.
	 */
	const BfIceSnapshot *returned;
	/* In mode READ, id of an unknown snapshot that has the local copy's uuid; 0 if none. */
	int64_t later_id;
	/*
	 * The REST request that rolls back snapshots which we lost in a failover or restore; or NULL.
	 */
	const char *take_back;
	/*
	 * True if nothing was merged: the catalog's answer is stale, or the snapshot `later_id` cannot
	 * be left out.
	 */
	bool unchanged;
	int32_t n_given_up; /* number of snapshots and definition changes that mode FORCE discarded */
	/*
	 * Our first snapshot that the catalog lacks and that has lost a file, its schema or its spec,
	 * and all later ones. They are left out, so the caller has to publish their changes again.
	 * Borrowed from the old local copy.
	 */
	const BfIceSnapshot **withdrawn;
	int32_t n_withdrawn;
} BfIceMerge;

/* True if a property or summary key begins with our reserved prefix "bifang.". */
extern bool bf_ice_key_is_ours(const char *key);
/* True if the property exists only in the local copy, and no outside writer may set it. */
extern bool bf_ice_property_is_private(const char *key);

/*
 * True if the catalog's table belongs to this local copy, and is not another table of the same
 * name. `uuid` is the table's in the catalog, or NULL if the local copy has not seen it yet.
 */
extern bool
bf_ice_outside_is_same_table(const BfIceOutside *outside, const char *local_uuid, const char *uuid);
/*
 * True if the catalog's answer is older than `base`, its last known state, as a read replica's may
 * be.
 */
extern bool bf_ice_outside_is_stale(const BfIceOutside *outside, const BfIceOutside *base);
/*
 * Returns the id of the last snapshot that the catalog got with the local copy's uuid, if the local
 * copy has never known it; 0 = there is none.
 */
extern int64_t bf_ice_last_abandoned(const BfIceLocalCopy *local, const BfIceMetadata *outside);
/*
 * Sets *out if our log has every row that was added by abandoned snapshots, which this database
 * delivered and then forgot in a failover or restore.
 */
extern BfStatus
bf_ice_abandoned_are_in_log(BfArena *a, const BfIceLocalCopy *local, const BfIceMetadata *outside,
							BfIceOwnLog log, bool *out, BfError *err) BF_MUST_CHECK;

/*
 * Writes the first local copy of an existing catalog table into the directory of `in`, with the
 * private properties `own`.
 */
extern BfStatus bf_ice_local_attach(BfArena *a, const BfIceTable *in, const BfIceOutside *outside,
									const BfIceProperties *own, const char **metadata_path,
									BfError *err) BF_MUST_CHECK;
/*
 * Assigns field ids to a new table so that they survive the catalog's renumbering (numbering.c).
 * Returns the seed: the highest field id in the create request, or 0 if that has the whole schema.
 */
extern int32_t bf_ice_local_number_fields(BfSchema *schema);
/*
 * Turns a new table into the local copy of a table that the catalog is yet to create. `location`
 * may be NULL, and `seed` is the result of bf_ice_local_number_fields.
 */
extern BfStatus
bf_ice_local_begin(BfArena *a, const BfIceTable *t, const char *location, int32_t seed,
				   const char **metadata_path, BfError *err) BF_MUST_CHECK;
/* Gives a table that is yet to be created another location, in memory. NULL: the catalog chooses.
 */
extern BfStatus bf_ice_local_relocate(BfArena *a, BfIceLocalCopy *local, const char *location,
									  BfError *err) BF_MUST_CHECK;
/* Opens `t` as a local copy, by reading its base: the catalog's last known state. Borrows `t`. */
extern BfStatus
bf_ice_local_open(BfArena *a, const BfIceTable *t, BfIceLocalCopy *out, BfError *err) BF_MUST_CHECK;
/*
 * Merges the catalog's state `outside` into *local, in memory. It writes only delete files,
 * manifests, manifest lists and the rollback marker.
 */
extern BfStatus bf_ice_local_merge(BfArena *a, BfIceLocalCopy *local, const BfIceOutside *outside,
								   BfIceMerge *how, BfError *err) BF_MUST_CHECK;
/*
 * Sets *out if one of the oldest n_max snapshots that the catalog lacks has lost a file, so that a
 * merge would discard it. It asks the store for each of their files.
 */
extern BfStatus bf_ice_local_has_lost_files(BfArena *a, const BfIceLocalCopy *local, int32_t n_max,
											bool *out, BfError *err) BF_MUST_CHECK;
/*
 * Removes the files of all our snapshots that the catalog lacks, so that the next merge discards
 * them. It does nothing if `outside` has got a snapshot of the local copy.
 */
extern BfStatus
bf_ice_local_remove_undelivered(BfArena *a, const BfIceLocalCopy *local,
								const BfIceOutside *outside, BfError *err) BF_MUST_CHECK;
/*
 * Writes the local copy as the table's next metadata file, together with the catalog's last known
 * state (the base).
 */
extern BfStatus bf_ice_local_save(BfArena *a, const BfIceLocalCopy *local,
								  const char **metadata_path, BfError *err) BF_MUST_CHECK;
/*
 * Sets a property that is never sent to the catalog in a merged local copy's JSON, so that it
 * appears in the text of bf_ice_local_view().
 */
extern BfStatus bf_ice_local_annotate(BfIceLocalCopy *merged, const char *key, const char *value,
									  BfError *err) BF_MUST_CHECK;
extern bool bf_ice_is_withdrawn(const BfIceMerge *how, int64_t snapshot_id);
/*
 * Sets the private property `key` to a comma-separated list: `first`, then the ids of the snapshots
 * that the merge discarded (how->withdrawn) and that delete or update rows.
 */
extern BfStatus
bf_ice_local_name_withdrawn(BfArena *a, BfIceLocalCopy *merged, const BfIceMerge *how,
							const char *key, int64_t first, BfError *err) BF_MUST_CHECK;
/* Returns the local copy as self-contained, read-only metadata JSON that can be stored anywhere. */
extern BfStatus bf_ice_local_view(BfArena *a, const BfIceLocalCopy *local, const char **out,
								  BfError *err) BF_MUST_CHECK;

/* True if two states of a local copy differ in anything that must be delivered to the catalog. */
extern bool bf_ice_local_needs_delivery(const BfIceMetadata *old, const BfIceMetadata *next);

/*
 * Builds the next REST commit request, {"requirements": [...], "updates": [...]}. Changes of
 * definitions and properties go first, then snapshots, then expiry. A request adds one snapshot, or
 * in a table with identifier fields perhaps a delete and the rows that replace it. *out is NULL if
 * nothing is left to send.
 */
extern BfStatus bf_ice_local_request(BfArena *a, const BfIceLocalCopy *local, const char **out,
									 BfError *err) BF_MUST_CHECK;
/* Builds the body of the REST request that creates the table. */
extern BfStatus bf_ice_local_creation(BfArena *a, const BfIceLocalCopy *local, const char *name,
									  const char **out, BfError *err) BF_MUST_CHECK;

/*
 * These apply a commit request or create the table, and write the metadata file, for catalogs that
 * only store a pointer. *location is that file, as the catalog has to record it.
 */
extern BfStatus
bf_ice_local_write_update(BfArena *a, const BfIceLocalCopy *local, const char *request,
						  const char **location, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_ice_local_write_creation(BfArena *a, const BfIceLocalCopy *local,
											const char **location, BfError *err) BF_MUST_CHECK;

#endif
