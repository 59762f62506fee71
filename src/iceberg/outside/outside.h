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
	const char *location; /* of its metadata file; "" = not told; NULL = it is yet to be created */
	const char *version;  /* differs between any two states; NULL in a base that was read */
} BfIceOutside;

/* Behind the name of the base, for the note that main was seen set back since. */
#define BF_ICE_LOCAL_NOTE_SUFFIX ".rollback"

typedef struct BfIceLocalCopy
{
	BfIceTable table;
	BfIceOutside base;
	bool one_snapshot; /* no request may have more */
} BfIceLocalCopy;

typedef enum BfIceMergeMode
{
	BF_ICE_MERGE_SYNC, /* the local copy is the newest one */
	BF_ICE_MERGE_READ, /* the local copy may be old: its later snapshots are left out */
	BF_ICE_MERGE_FORCE /* our changes that conflict are given up */
} BfIceMergeMode;

/* One of our snapshots that publishes deletes needs them for another parent. */
typedef struct BfIceRepublishing
{
	BfArena *arena;
	const BfIceTable *table; /* whose main is that parent */
	const BfIceSnapshot *snapshot;
	int64_t seen;	 /* the catalog's last sequence number when the snapshot fitted */
	const char *dir; /* as BfIceMerge.manifest_dir */
	bool is_forced;	 /* the rows that are in no conflict are deleted in any case */

	/* Results. */
	BfIceDeleting deleting;
	const char *conflict; /* NULL = none */
} BfIceRepublishing;

/* A ledger of the table, as this database has it. */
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

typedef struct BfIceMerge
{
	BfIceMergeMode mode;
	bool discard;			  /* FORCE: so are all that are not delivered yet */
	const char *manifest_dir; /* READ: for rebased snapshots; NULL = the table's */
	bool may_note;			  /* a rollback is noted in the local copy's directory */
	bool is_result;			  /* `outside` is the answer to a commit, which cannot be late */
	bool takes_back; /* READ: the local copy is the newest one, so later snapshots are abandoned */
	BfIceOwnLog log; /* FORCE */
	BfStatus (*republish)(void *arg, BfIceRepublishing *r, BfError *err);
	void *republish_arg;

	/* Results. */
	const BfIceSnapshot *returned; /* as in BfIceFork; the caller knows of later deletes */
	int64_t
		later_id; /* READ: a snapshot with the local copy's uuid that it does not know; 0 = none */
	const char *take_back; /* the request that takes abandoned snapshots off main; NULL = none */
	/* The local copy stays as it is: the answer is late, or that snapshot cannot be left out. */
	bool unchanged;
	int32_t n_given_up; /* FORCE: snapshots and changes of definitions */
	/* The first undelivered snapshot that has lost a file, and all later ones. They are left out,
	 * so the caller has to publish their changes again. Borrowed from the old local copy. */
	const BfIceSnapshot **withdrawn;
	int32_t n_withdrawn;
} BfIceMerge;

/* Is it a property, or a key of a summary, that begins with "bifang."? */
extern bool bf_ice_key_is_ours(const char *key);
/* Does a property of that name stay in the local copy? No writer may bring it from outside. */
extern bool bf_ice_property_is_private(const char *key);

/* Is it the table of this local copy, and not another one of the same name? `uuid` is the table's
 * in the catalog, or NULL if the local copy has not seen it yet. */
extern bool
bf_ice_outside_is_of(const BfIceOutside *outside, const char *local_uuid, const char *uuid);
/* Is it a state from before the base, as a read replica may give? */
extern bool bf_ice_outside_is_late(const BfIceOutside *outside, const BfIceOutside *base);
/* The id of the last snapshot that the catalog got with the local copy's uuid, if the local copy
 * has never known it; 0 = there is none. */
extern int64_t bf_ice_last_abandoned(const BfIceLocalCopy *local, const BfIceMetadata *outside);
/* Does the log have every row that abandoned snapshots have added? */
extern BfStatus
bf_ice_abandoned_are_in_log(BfArena *a, const BfIceLocalCopy *local, const BfIceMetadata *outside,
							BfIceOwnLog log, bool *out, BfError *err) BF_MUST_CHECK;

/* Writes the first local copy of an existing table into `dir`, with private properties of its own.
 */
extern BfStatus bf_ice_local_attach(BfArena *a, const BfIceTable *in, const BfIceOutside *outside,
									const BfIceProperties *own, const char **metadata_path,
									BfError *err) BF_MUST_CHECK;
/* Gives ids to the fields of a new table whose catalog numbers them too (numbering.c). Returns the
 * last id that the table is created with, or 0 if it is created whole. */
extern int32_t bf_ice_local_number_fields(BfSchema *schema);
/* Makes a new table the local copy of one that is yet to be created. `location` may be NULL, and
 * `seed` is that last id. */
extern BfStatus
bf_ice_local_begin(BfArena *a, const BfIceTable *t, const char *location, int32_t seed,
				   const char **metadata_path, BfError *err) BF_MUST_CHECK;
/* Gives a table that is yet to be created another location, in memory. NULL: the catalog chooses.
 */
extern BfStatus bf_ice_local_relocate(BfArena *a, BfIceLocalCopy *local, const char *location,
									  BfError *err) BF_MUST_CHECK;
/* Reads the base of `t`, which is borrowed. */
extern BfStatus
bf_ice_local_open(BfArena *a, const BfIceTable *t, BfIceLocalCopy *out, BfError *err) BF_MUST_CHECK;
/* Changes *local copy in memory. It writes only delete files, manifests, their lists and that note.
 */
extern BfStatus bf_ice_local_merge(BfArena *a, BfIceLocalCopy *local, const BfIceOutside *outside,
								   BfIceMerge *how, BfError *err) BF_MUST_CHECK;
/* Would a merge withdraw one of the oldest n_max undelivered snapshots? It asks the store for each
 * of their files. */
extern BfStatus bf_ice_local_has_lost(BfArena *a, const BfIceLocalCopy *local, int32_t n_max,
									  bool *out, BfError *err) BF_MUST_CHECK;
/* Removes the files of all undelivered snapshots, so that the next merge withdraws those. It does
 * nothing if `outside` has got a snapshot of the local copy. */
extern BfStatus bf_ice_local_lose(BfArena *a, const BfIceLocalCopy *local,
								  const BfIceOutside *outside, BfError *err) BF_MUST_CHECK;
/* Writes it as the table's next metadata file. */
extern BfStatus bf_ice_local_save(BfArena *a, const BfIceLocalCopy *local,
								  const char **metadata_path, BfError *err) BF_MUST_CHECK;
/* Adds a private property to the text that bf_ice_local_view gives of a merged local copy. */
extern BfStatus bf_ice_local_annotate(BfIceLocalCopy *merged, const char *key, const char *value,
									  BfError *err) BF_MUST_CHECK;
extern bool bf_ice_is_withdrawn(const BfIceMerge *how, int64_t snapshot_id);
/* Annotates it with `first` and the ids of the withdrawn snapshots that have changes, by commas. */
extern BfStatus
bf_ice_local_name_withdrawn(BfArena *a, BfIceLocalCopy *merged, const BfIceMerge *how,
							const char *key, int64_t first, BfError *err) BF_MUST_CHECK;
/* The text of a metadata file that can lie anywhere, and is only for reading. */
extern BfStatus bf_ice_local_view(BfArena *a, const BfIceLocalCopy *local, const char **out,
								  BfError *err) BF_MUST_CHECK;

/* Does the step from one state of a local copy to the next change what other engines see? */
extern bool bf_ice_local_has_news(const BfIceMetadata *old, const BfIceMetadata *next);

/* The next request as the REST protocol has it, {"requirements": [...], "updates": [...]}, with one
 * snapshot, or with a delete and the rows that replace it. *out = NULL: the base has everything. */
extern BfStatus bf_ice_local_request(BfArena *a, const BfIceLocalCopy *local, const char **out,
									 BfError *err) BF_MUST_CHECK;
/* The body of the REST request that creates the table. */
extern BfStatus bf_ice_local_creation(BfArena *a, const BfIceLocalCopy *local, const char *name,
									  const char **out, BfError *err) BF_MUST_CHECK;

/* For catalogs that only keep a pointer, these two do what a REST server does, and write the
 * metadata file. *location is that file, as the catalog has to record it. */
extern BfStatus
bf_ice_local_write_update(BfArena *a, const BfIceLocalCopy *local, const char *request,
						  const char **location, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_ice_local_write_creation(BfArena *a, const BfIceLocalCopy *local,
											const char **location, BfError *err) BF_MUST_CHECK;

#endif
