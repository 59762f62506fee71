/*
 * iceberg/outside/internal.h: private declarations of the three-way merge (outside.h).
 */
#ifndef BF_ICEBERG_OUTSIDE_INTERNAL_H
#define BF_ICEBERG_OUTSIDE_INTERNAL_H

#include "iceberg/outside/outside.h"
#include "iceberg/serve/internal.h"

/*
 * Summary key of a snapshot sent to an outside catalog: the ledger entries that it has as Parquet.
 * Other engines see it, beside BF_ICE_OUTSIDE_WRITER.
 */
#define BFI_OUTSIDE_COVERED "bifang_fdw.covered"
/*
 * Summary key of an append that was re-applied after we rolled main back: the original snapshot's
 * id. See take_back.c.
 */
#define BFI_OUTSIDE_CARRIED "bifang_fdw.carried-snapshot-id"
/*
 * Prefixes of two table properties, which end with a local copy's uuid. LAST is the id of the
 * copy's last delivered snapshot, or 0 in a table that the copy has just created. COVERED_BY lists
 * the ledger entries that this snapshot covers.
 */
#define BFI_OUTSIDE_LAST "bifang_fdw.last-snapshot."
#define BFI_OUTSIDE_COVERED_BY "bifang_fdw.covered."
#define BFI_KEY_BYTES 96

/*
 * The state of one three-way merge of our local copy, the catalog's current table and their common
 * base. Its JSON trees come from bfi_local_tree.
 */
typedef struct BfiMerge
{
	BfArena *arena;
	BfIceMerge *how;
	const BfIceTable *old; /* the local copy before the merge */
	const BfIceMetadata *base;
	const BfIceMetadata *outside;
	bool is_new; /* true if the catalog did not have the table in its last known state */
	const json_t *old_tree;
	const json_t *base_tree;
	json_t *root;	  /* the merged metadata, which begins as a copy of `outside` */
	BfIceTable table; /* `root` as bfi_merge_parse last parsed it */
	/*
	 * The ledger entries that main had when the table was last replaced (BF_ICE_LOCAL_REPLACED), or
	 * NULL.
	 */
	const char *replaced;
	/* main's former head, if this merge finds that an engine removed main. */
	const BfIceSnapshot *removed_head;
	/*
	 * True if our schema, spec or sort order was discarded or renumbered, so that snapshots written
	 * under it cannot stay.
	 */
	bool lost_definitions;
} BfiMerge;

/* ---- merging schemas, specs, sort orders and properties (definitions.c) ---- */

/* Returns the schema, partition spec or sort order with this id in the metadata `root`, or NULL. */
extern json_t *bfi_definition_find(const BfiDefinition *d, const json_t *root, int64_t id);
/*
 * True if two schemas, specs or sort orders have the same fields, and with `defaults` the same
 * default values.
 */
extern bool bfi_same_fields(const json_t *x, const json_t *y, bool defaults);
/* Merges our schemas, partition specs, sort orders, properties and format version into m->root. */
extern BfStatus bfi_merge_definitions(BfiMerge *m, BfError *err) BF_MUST_CHECK;

/* Validates the catalog's snapshots, and gives them the local copy's summary keys (adopt.c). */
extern BfStatus bfi_merge_adopt(BfiMerge *m, BfError *err) BF_MUST_CHECK;

/* ---- snapshots lost in a failover or restore (abandoned.c), and the steps of a merge ---- */

/*
 * The three versions of the metadata that show which delivered snapshots this database has
 * forgotten (abandoned) in a failover or restore.
 */
typedef struct BfiHistories
{
	const BfIceMetadata *local;
	const BfIceMetadata *base;
	const BfIceMetadata *outside;
} BfiHistories;

static inline BfiHistories
bfi_merge_histories(const BfiMerge *m)
{
	return (BfiHistories){m->old->metadata, m->base, m->outside};
}

/* Returns the integer under `key` in a snapshot's summary, or 0 if there is none. */
extern int64_t bfi_summary_number(const BfIceSnapshot *s, const char *key);
/* True if the local copy or the catalog's last known state has the snapshot. */
extern bool bfi_histories_know(BfiHistories h, int64_t snapshot_id);
/* True if `s` is another database's re-applied copy (take_back.c) of a known snapshot of ours. */
extern bool bfi_is_our_carried(BfiHistories h, const BfIceSnapshot *s);
/* True if this database delivered the snapshot, and then lost it in a failover or restore. */
extern bool bfi_is_abandoned(BfiHistories h, const BfIceSnapshot *s);
/*
 * Adds to *covered, a list of ranges as text, the ledger entries that `s` inherits from abandoned
 * snapshots, which this database delivered and then lost in a failover or restore.
 */
extern BfStatus bfi_cover_abandoned(const BfiMerge *m, const BfIceSnapshot *s, const char **covered,
									BfError *err) BF_MUST_CHECK;

/*
 * Rolls the merged main back past our abandoned snapshots, which this database lost in a failover
 * or restore. Sets how->take_back to the request that does so in the catalog (take_back.c).
 */
extern BfStatus bfi_merge_take_back(BfiMerge *m, BfError *err) BF_MUST_CHECK;

/*
 * Appends a set-snapshot-ref update that points main at `id`, and keeps the retention settings that
 * main has in `tree` (request.c).
 */
extern BfStatus
bfi_request_set_main(json_t *updates, const json_t *tree, int64_t id, BfError *err) BF_MUST_CHECK;

/*
 * Sets *out if a snapshot of ours that the catalog lacks has lost a file, or needs a schema or
 * partition spec that the metadata `now` does not support (lost.c).
 */
extern BfStatus bfi_local_is_lost(BfArena *a, const BfIceTable *t, const BfIceSnapshot *s,
								  const BfIceMetadata *now, bool *out, BfError *err) BF_MUST_CHECK;

/*
 * These read and write the marker file which records that main was rolled back, with the ledger
 * entries that main had at that time (note.c). *covered is NULL if there is no marker.
 */
extern BfStatus bfi_read_rollback_marker(BfArena *a, const BfIceTable *t, const char **covered,
										 BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_write_rollback_marker(BfArena *a, const BfIceTable *t, const char *covered,
										  BfError *err) BF_MUST_CHECK;

/*
 * These split a new table's schema into a seed, whose field ids all catalogs assign alike, and a
 * later change (numbering.c). The first cuts the base's schema to the ids up to `seed`. The second
 * puts that schema before the local copy's full schema.
 */

extern BfStatus bfi_local_cut_to_seed(json_t *base, int32_t seed, BfError *err) BF_MUST_CHECK;
extern BfStatus
bfi_local_grow_from_seed(json_t *local, const json_t *base, BfError *err) BF_MUST_CHECK;
/*
 * If the catalog created the table with other field ids than ours, turns our schemas and specs into
 * changes that are still to be delivered.
 */
extern BfStatus
bfi_merge_numbering(BfiMerge *m, json_t *ours, json_t *base, BfError *err) BF_MUST_CHECK;

/*
 * Lists our snapshots of main that `base`, the catalog's last known state, lacks, oldest first
 * (order.c).
 */
extern BfStatus
bfi_local_undelivered(BfArena *a, const BfIceMetadata *local, const BfIceMetadata *base,
					  const BfIceSnapshot ***out, int32_t *n, BfError *err) BF_MUST_CHECK;

/* Rebases our snapshots that the catalog lacks onto the catalog's main (rebase.c). */
extern BfStatus bfi_merge_rebase(BfiMerge *m, BfError *err) BF_MUST_CHECK;

/*
 * Re-applies the changes of our snapshot to m->table, with a new sequence number (replay.c). A
 * compaction is left out if another writer has changed one of its inputs, or if it has delete files
 * and the format version has changed.
 */
extern BfStatus bfi_merge_replay(BfiMerge *m, const BfIceSnapshot *s, int64_t sequence_number,
								 BfError *err) BF_MUST_CHECK;
/* Re-applies an append snapshot of m->table as a new snapshot on top of main. */
extern BfStatus
bfi_merge_append_again(BfiMerge *m, int64_t snapshot_id, BfError *err) BF_MUST_CHECK;

/* ---- the JSON tree of a local copy's metadata (tree.c) ---- */

/* Copies the metadata's JSON. The copy has the keys of version 2, even for a version 1 table. */
extern BfStatus
bfi_local_tree(BfArena *a, const BfIceMetadata *m, json_t **out, BfError *err) BF_MUST_CHECK;
/* Parses a copy of a tree from bfi_local_tree, after restoring the keys of a version 1 table. */
extern BfStatus
bfi_local_parse(BfArena *a, json_t *root, BfIceMetadata **out, BfError *err) BF_MUST_CHECK;
/*
 * Returns the id of the last snapshot that the catalog got from this local copy, from the property
 * BFI_OUTSIDE_LAST; -1 if that is missing.
 */
extern int64_t bfi_last_delivered_id(const BfIceMetadata *outside, const char *local_uuid);
/* Parses m->root into m->table. */
extern BfStatus bfi_merge_parse(BfiMerge *m, BfError *err) BF_MUST_CHECK;
/* Sets the head of main to `id`, or to none with -1. With `ms` >= 0, adds a snapshot log entry. */
extern BfStatus
bfi_local_set_main(json_t *root, int64_t id, int64_t ms, BfError *err) BF_MUST_CHECK;
/* Returns the snapshot's object within the metadata's JSON. */
extern json_t *bfi_local_snapshot_json(const BfIceMetadata *m, const BfIceSnapshot *s);

#endif
