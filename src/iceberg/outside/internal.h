/*
 * iceberg/outside/internal.h: what the files of this folder share.
 */
#ifndef BF_ICEBERG_OUTSIDE_INTERNAL_H
#define BF_ICEBERG_OUTSIDE_INTERNAL_H

#include "iceberg/outside/outside.h"
#include "iceberg/serve/internal.h"

/* What other engines see of us. This stands in summaries, beside BF_ICE_OUTSIDE_WRITER. */
#define BFI_OUTSIDE_COVERED "bifang_fdw.covered"
/* In the summary of an append that take_back.c has made again: the id that it first had. */
#define BFI_OUTSIDE_CARRIED "bifang_fdw.carried-snapshot-id"
/* These two are properties, with the local copy's uuid behind them. The first has the id of its
 * last snapshot, and 0 in a table that it has just created. */
#define BFI_OUTSIDE_LAST "bifang_fdw.last-snapshot."
#define BFI_OUTSIDE_COVERED_BY "bifang_fdw.covered."
#define BFI_KEY_BYTES 96

/* One merge. The trees are as bfi_local_tree gives them. */
typedef struct BfiMerge
{
	BfArena *arena;
	BfIceMerge *how;
	const BfIceTable *old; /* the local copy */
	const BfIceMetadata *base;
	const BfIceMetadata *outside;
	bool is_new; /* the base was never in the catalog */
	const json_t *old_tree;
	const json_t *base_tree;
	json_t *root;					   /* the result, which begins as a copy of `outside` */
	BfIceTable table;				   /* the result as parsed last */
	const char *replaced;			   /* BF_ICE_LOCAL_REPLACED of the result; NULL = none */
	const BfIceSnapshot *removed_head; /* of the old main, if this merge finds it removed */
	bool lost_definitions;			   /* FORCE: what was written under ours cannot stay */
} BfiMerge;

/* definitions.c */

/* NULL = the tree has none of that id. */
extern json_t *bfi_definition_find(const BfiDefinition *d, const json_t *root, int64_t id);
/* Do two definitions have the same fields, and with `defaults` the same default values? */
extern bool bfi_same_fields(const json_t *x, const json_t *y, bool defaults);
/* Definitions, properties and the format version. */
extern BfStatus bfi_merge_definitions(BfiMerge *m, BfError *err) BF_MUST_CHECK;

/* adopt.c: the snapshots of `outside` get the keys that the local copy knows of them. */
extern BfStatus bfi_merge_adopt(BfiMerge *m, BfError *err) BF_MUST_CHECK;

/* abandoned.c */

/* The three states that tell which snapshots are abandoned. */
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

/* A number in a snapshot's summary; 0 = there is none. */
extern int64_t bfi_summary_number(const BfIceSnapshot *s, const char *key);
extern bool bfi_histories_know(BfiHistories h, int64_t snapshot_id);
/* Is it a known snapshot of ours that another database has made again (take_back.c)? */
extern bool bfi_is_our_carried(BfiHistories h, const BfIceSnapshot *s);
extern bool bfi_is_abandoned(BfiHistories h, const BfIceSnapshot *s);
/* Adds the entries of our log that the snapshot has through abandoned ones to a coverage's text. */
extern BfStatus bfi_cover_abandoned(const BfiMerge *m, const BfIceSnapshot *s, const char **covered,
									BfError *err) BF_MUST_CHECK;

/* take_back.c: takes the abandoned snapshots off the result's main, and makes how->take_back. */
extern BfStatus bfi_merge_take_back(BfiMerge *m, BfError *err) BF_MUST_CHECK;

/* request.c: the update that sets main, which keeps the rules of retention that it has in `tree`.
 */
extern BfStatus
bfi_request_set_main(json_t *updates, const json_t *tree, int64_t id, BfError *err) BF_MUST_CHECK;

/* lost.c: has our snapshot lost a file, or a definition that it needs in the metadata `now`? */
extern BfStatus bfi_local_is_lost(BfArena *a, const BfIceTable *t, const BfIceSnapshot *s,
								  const BfIceMetadata *now, bool *out, BfError *err) BF_MUST_CHECK;

/* note.c: the note that main was seen set back. *covered = NULL: there is none. */
extern BfStatus bfi_local_read_note(BfArena *a, const BfIceTable *t, const char **covered,
									BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_local_write_note(BfArena *a, const BfIceTable *t, const char *covered,
									 BfError *err) BF_MUST_CHECK;

/* numbering.c. These change the trees of a local copy and of its base. */

extern BfStatus bfi_local_cut_to_seed(json_t *base, int32_t seed, BfError *err) BF_MUST_CHECK;
extern BfStatus
bfi_local_grow_from_seed(json_t *local, const json_t *base, BfError *err) BF_MUST_CHECK;
/* If the catalog has created the table with other ids, ours become changes to deliver. */
extern BfStatus
bfi_merge_numbering(BfiMerge *m, json_t *ours, json_t *base, BfError *err) BF_MUST_CHECK;

/* order.c: our snapshots of main that the base lacks, oldest first. */
extern BfStatus
bfi_local_undelivered(BfArena *a, const BfIceMetadata *local, const BfIceMetadata *base,
					  const BfIceSnapshot ***out, int32_t *n, BfError *err) BF_MUST_CHECK;

/* rebase.c: puts those that `outside` lacks too on top of its main. */
extern BfStatus bfi_merge_rebase(BfiMerge *m, BfError *err) BF_MUST_CHECK;

/* replay.c: makes the changes of our snapshot again on m->table, with that sequence number. A
 * compaction is left out if another writer has changed one of its inputs. */
extern BfStatus bfi_merge_replay(BfiMerge *m, const BfIceSnapshot *s, int64_t sequence_number,
								 BfError *err) BF_MUST_CHECK;
/* Adds the files that a snapshot of m->table has appended to that table's main, as a new snapshot.
 */
extern BfStatus
bfi_merge_append_again(BfiMerge *m, int64_t snapshot_id, BfError *err) BF_MUST_CHECK;

/* tree.c */

/* A copy of the tree that has the keys of version 2, whatever its version. */
extern BfStatus
bfi_local_tree(BfArena *a, const BfIceMetadata *m, json_t **out, BfError *err) BF_MUST_CHECK;
/* The reverse, and parsed. */
extern BfStatus
bfi_local_parse(BfArena *a, json_t *root, BfIceMetadata **out, BfError *err) BF_MUST_CHECK;
/* The id in the property BFI_OUTSIDE_LAST; -1 = there is none. */
extern int64_t bfi_local_last(const BfIceMetadata *outside, const char *local_uuid);
/* Parses m->root into m->table. */
extern BfStatus bfi_merge_parse(BfiMerge *m, BfError *err) BF_MUST_CHECK;
/* Makes the snapshot the head of main; -1 = none. With `ms` >= 0 the snapshot log says so. */
extern BfStatus
bfi_local_set_main(json_t *root, int64_t id, int64_t ms, BfError *err) BF_MUST_CHECK;
/* The snapshot's own JSON. */
extern json_t *bfi_local_snapshot_json(const BfIceMetadata *m, const BfIceSnapshot *s);

#endif
