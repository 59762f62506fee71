/*
 * iceberg/commit/commit_internal.h: the steps that every commit is made of; the order is its own.
 */
#ifndef BF_ICEBERG_COMMIT_INTERNAL_H
#define BF_ICEBERG_COMMIT_INTERNAL_H

#include "base/map.h"
#include "iceberg/commit/internal.h"

/* Other writers make the names of their manifests with random UUIDs, of version 4 or 7. Version 8
 * is for custom ones, and marks manifests of our own files (commit_thin.h). */
#define BFI_UUID_VERSION_AT 14
#define BFI_UUID_OWN_FILES '8'

/* What leaves main; by BfIceContent. */
typedef struct BfiRemoved
{
	int64_t files[3];
	int64_t rows[3];
	int64_t bytes;
	int64_t vectors; /* of the files of position deletes */
} BfiRemoved;

typedef struct BfiCommit
{
	BfArena *arena;
	const BfIceTable *table;
	const BfIceNewFile *files; /* all logical, or none */
	int32_t n_files;
	const char *dir; /* of the metadata files */
	char uuid[BF_UUID_TEXT_BYTES];
	int64_t now_ms;

	BfiBranch branch;
	BfiRemoved removed;
	int64_t added_positions; /* of new delete files, and their bytes */
	int64_t added_delete_bytes;
	const BfIceLedgerDeletes *ledger_deletes; /* NULL = the table's */
	int64_t main_id;						  /* of a new snapshot of main, where one is made */
	int64_t parent_id;
	int64_t snapshot_id;	 /* of the branch's */
	int64_t sequence_number; /* the last one given */
	int32_t n_manifests;	 /* that were written */
	int64_t first_row_id;	 /* version 3: of the list that was written last */
	int64_t next_row_id;
	bool private_branch;   /* iceberg/table/private.h */
	int32_t n_new_logical; /* manifests at the end of the branch's list */
	BfMap partitions;	   /* that main's new snapshot adds files to or removes files from */
	BfBuffer *partition_key;

	json_t *root; /* the new metadata */
} BfiCommit;

extern void bfi_commit_init(BfiCommit *c, BfArena *a, const BfIceTable *t,
							const BfIceNewFile *files, int32_t n_files);
/* That no snapshot of the table has. */
extern BfStatus bfi_commit_new_id(const BfiCommit *c, int64_t *out, BfError *err) BF_MUST_CHECK;
/* Does the table's spec fit the file's values? */
extern BfStatus
bfi_commit_check_file(const BfiCommit *c, const BfIceNewFile *f, BfError *err) BF_MUST_CHECK;
/* Heads, ids and the copy of the metadata. */
extern BfStatus bfi_commit_begin(BfiCommit *c, BfError *err) BF_MUST_CHECK;
/* The same for a table that may be read-only, of which only the metadata is written again. */
extern BfStatus bfi_commit_open(BfiCommit *c, BfError *err) BF_MUST_CHECK;
/* Where the metadata files of a local copy's table lie in its catalog. */
extern BfStatus bfi_shared_metadata_dir(BfArena *a, const BfIceTable *t, const char **out,
										BfError *err) BF_MUST_CHECK;
/* Puts the file of `m` into the metadata log of its successor, and cuts off the oldest entries. */
extern BfStatus bfi_metadata_log(const BfIceMetadata *m, const char *recorded, json_t *root,
								 BfError *err) BF_MUST_CHECK;
/* Fills path, length, spec and content of `m`, which has no row ids yet. */
extern BfStatus
bfi_commit_write_manifest(BfiCommit *c, const BfIceSpec *spec, const BfiNewEntry *entries,
						  int32_t n, BfIceManifest *m, BfError *err) BF_MUST_CHECK;
/* One per field of the spec, over the files of all lines. Java looks for a DELETED line that
 * conflicts with its commit only in manifests whose summaries match. */
extern BfStatus
bfi_commit_summaries(const BfiCommit *c, const BfIceSpec *spec, const BfiNewEntry *entries,
					 int32_t n, BfiPartitionSummary **out, BfError *err) BF_MUST_CHECK;
/* A manifest of the new files per spec, at the end of the branch's list. */
extern BfStatus
bfi_commit_add_manifests(BfiCommit *c, int64_t snapshot_id, BfError *err) BF_MUST_CHECK;
/* In version 3 main's list gives row ids to the entries that have none. */
extern BfStatus
bfi_commit_write_list(BfiCommit *c, BfiListEntry *entries, int32_t n, int64_t id, int64_t parent_id,
					  int64_t sequence_number, const char **recorded, BfError *err) BF_MUST_CHECK;
/* Appends a snapshot to the tree and makes the ref point to it; *summary = its empty summary. */
extern BfStatus
bfi_commit_add_snapshot(BfiCommit *c, const char *ref_name, int64_t id, int64_t parent_id,
						int64_t sequence_number, const char *manifest_list, json_t **summary,
						BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_commit_log_main(BfiCommit *c, BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_commit_end_branch(BfiCommit *c, const char *operation, json_t **summary,
									  BfError *err) BF_MUST_CHECK;
/* The log of metadata files and the next one itself. */
extern BfStatus
bfi_commit_publish(BfiCommit *c, const char **metadata_path, BfError *err) BF_MUST_CHECK;
/* The same with what snapshots change besides: sequence number, properties, what expires. */
extern BfStatus
bfi_commit_finish(BfiCommit *c, const char **metadata_path, BfError *err) BF_MUST_CHECK;

/* commit_layout.c: these set the default in c->root, for `schema`, and say whether it is another
 * one. `spec` is as for bf_ice_set_spec. `fields` is the JSON of a sort order. */
extern BfStatus bfi_commit_use_spec(BfiCommit *c, const BfSchema *schema, const BfIceSpec *spec,
									bool *is_changed, BfError *err) BF_MUST_CHECK;
extern BfStatus
bfi_commit_use_order(BfiCommit *c, json_t *fields, bool *is_changed, BfError *err) BF_MUST_CHECK;

/* What a summary has of the new files. */
extern BfStatus bfi_commit_put_added(BfiCommit *c, const char *operation, json_t *summary,
									 BfError *err) BF_MUST_CHECK;
/* Totals: what the manifests tell, and for sizes what main's summary tells. */
extern BfStatus bfi_commit_put_totals(BfiCommit *c, const BfiListEntry *list, int32_t n_list,
									  const BfIceDataFile *logical, int32_t n_logical,
									  json_t *summary, BfError *err) BF_MUST_CHECK;
extern BfStatus
bfi_commit_set_count(json_t *summary, const char *key, int64_t value, BfError *err) BF_MUST_CHECK;
/* The empty coverage is only written over another one. */
extern BfStatus bfi_commit_set_coverage(BfiCommit *c, json_t *object, const char *key,
										const BfCoverage *coverage, BfError *err) BF_MUST_CHECK;

/* commit_metadata.c. An outbox that holds drafts (store/outbox.h) keeps these files in memory.
 * Thinning drops each draft that no snapshot's list names, so this is only for manifests, their
 * lists and the file of a private branch, which every commit writes anew. */
extern BfStatus
bfi_commit_put(const BfiCommit *c, const char *path, BfView bytes, BfError *err) BF_MUST_CHECK;
/* c->root does not change afterwards. */
extern BfStatus bfi_commit_put_metadata(const BfiCommit *c, int64_t version, const char **path,
										BfError *err) BF_MUST_CHECK;
/* Is the file of that recorded path such a draft? */
extern bool bfi_commit_is_draft(const BfiCommit *c, const char *recorded);

/* commit_expire.c: in the new tree, which has the commit's own snapshots. */
extern BfStatus bfi_commit_expire(BfiCommit *c, const BfIceExpiry *rule, BfIceExpired *gone,
								  BfError *err) BF_MUST_CHECK;

/* commit_merge.c: after the branch was collected. Sets the parent of the commit's own snapshot when
 * it makes one before it. */
extern BfStatus bfi_commit_merge(BfiCommit *c, BfError *err) BF_MUST_CHECK;

typedef struct BfiMergeRule
{
	int64_t min_count; /* of manifests; INT64_MAX = they are never merged */
	int64_t target_bytes;
} BfiMergeRule;

extern BfiMergeRule bfi_merge_rule(const BfIceMetadata *m);

/* commit_main.c */

/* Asked of each live entry; `path` is local. */
typedef BfStatus (*BfiNewLeaves)(void *arg, const BfIceFile *file, const char *path, bool *out,
								 BfError *err);

/* Checks the new files, and gives them the paths that metadata has. */
extern BfStatus bfi_main_record_files(BfiCommit *c, BfError *err) BF_MUST_CHECK;
/* After the branch was collected, before manifests are added. */
extern BfStatus
bfi_main_remove(BfiCommit *c, BfiNewLeaves leaves, void *arg, BfError *err) BF_MUST_CHECK;
extern BfStatus
bfi_main_put_removed(const BfiCommit *c, json_t *summary, BfError *err) BF_MUST_CHECK;
/* Its live lines, of which it has some, in a manifest of that snapshot. */
extern BfStatus
bfi_manifest_renew(BfiCommit *c, BfiListEntry *e, int64_t snapshot_id, BfError *err) BF_MUST_CHECK;
/* Main's list and snapshot, which covers c->branch.parquet. */
extern BfStatus
bfi_main_end(BfiCommit *c, const char *operation, json_t **summary, BfError *err) BF_MUST_CHECK;

typedef struct BfiSameFiles
{
	const char *flag;				 /* a key for the summary of main's snapshot, or NULL */
	const BfIceSnapshot *checkpoint; /* that summary repeats this one's checkpoint; may be NULL */
	bool renews_all; /* manifests of unpartitioned files lose their DELETED lines too */
} BfiSameFiles;

/* commit_forget.c: a whole commit of `replace` snapshots that add and remove no file. */
extern BfStatus bfi_commit_same_files(BfiCommit *c, BfiSameFiles how, const char **metadata_path,
									  BfError *err) BF_MUST_CHECK;

/* commit_hide.c: moves the branch from the new tree to a file of its own. */
extern BfStatus bfi_commit_hide_branch(BfiCommit *c, BfError *err) BF_MUST_CHECK;

/* commit_gather.c: copies our files from `metadata` to the private directory. */
extern BfStatus bfi_commit_gather(BfiCommit *c, BfError *err) BF_MUST_CHECK;

/* commit_deletes.c */

/* The table's property, and main's snapshot where it needs one; before the branch's new manifests.
 */
extern BfStatus
bfi_commit_deletes(BfiCommit *c, const BfIceDeleting *d, BfError *err) BF_MUST_CHECK;
/* The `delete` snapshot of main alone. */
extern BfStatus
bfi_main_thin(BfiCommit *c, const BfIceDeleting *d, json_t **summary, BfError *err) BF_MUST_CHECK;
/* Adds the manifests of its delete files to main's list, and returns the number of those files. */
extern BfStatus bfi_commit_add_deletes(BfiCommit *c, const BfIceDeleting *d, int32_t *n,
									   BfError *err) BF_MUST_CHECK;
/* Counts them in main's summary, beside the commit's other new files. */
extern BfStatus bfi_commit_put_added_deletes(const BfiCommit *c, int32_t n, json_t *summary,
											 BfError *err) BF_MUST_CHECK;

/* commit_ledgers.c */

/* These count from now on; borrowed. */
extern BfStatus bfi_commit_set_ledger_deletes(BfiCommit *c, const BfIceLedgerDeletes *d,
											  BfError *err) BF_MUST_CHECK;
/* Into a summary of the branch: the vectors of the ledgers that it names. */
extern BfStatus
bfi_commit_put_ledger_deletes(BfiCommit *c, json_t *summary, BfError *err) BF_MUST_CHECK;

/* commit_rewrite.c */

/* The source of a field may have been dropped, its transform not be known. */
extern bool bfi_spec_is_writable(const BfIceMetadata *m, const BfIceSpec *spec);
/* False: its manifest lacks a field, and a NULL in its place would say that rows have NULL. */
extern bool bfi_partition_is_whole(const BfValue *values, int32_t n);

/* Describes the file of a manifest's entry for a new manifest. *out borrows from `file`. */
extern BfStatus bfi_entry_as_new(BfArena *a, const BfIceFile *file, bool with_metrics,
								 BfIceNewFile *out, BfError *err) BF_MUST_CHECK;

/* Lines of manifests on their way into a new one; all of one spec. */
typedef struct BfiRewrite
{
	BfiCommit *c;
	BfArena *arena; /* of the lines; what is written is the commit's */
	bool (*goes)(void *arg, const BfIceFile *file);
	void *arg;
	int64_t snapshot_id; /* that deletes and adds; the branch's unless it is set */
	BfiNewEntry *entries;
	int32_t n;
	int32_t capacity;
	int64_t bytes_gone;
	BfIceManifest manifest; /* the new one: as the last that was read, with the counts of all */
} BfiRewrite;

/* `goes` is asked of each file. */
extern void bfi_rewrite_begin(BfiRewrite *r, BfiCommit *c, BfArena *arena,
							  bool (*goes)(void *arg, const BfIceFile *file), void *arg);
extern BfStatus
bfi_rewrite_read(BfiRewrite *r, const BfIceManifest *old, BfError *err) BF_MUST_CHECK;
/* A new file of rows that the table has had since `sequence_number`. */
extern BfStatus bfi_rewrite_add(BfiRewrite *r, const BfIceNewFile *file, int64_t sequence_number,
								BfError *err) BF_MUST_CHECK;
/* Sequence number and snapshot of r->manifest are the caller's to set before. */
extern BfStatus bfi_rewrite_write(BfiRewrite *r, BfError *err) BF_MUST_CHECK;
/* The same, as the entry of a list, with summaries of the partitions that are left. */
extern BfStatus bfi_rewrite_into(BfiRewrite *r, BfiListEntry *out, BfError *err) BF_MUST_CHECK;
/* BF_ERR_CORRUPT: negative, or too much. */
extern BfStatus bfi_count_add(int64_t *sum, int64_t more, BfError *err) BF_MUST_CHECK;

#endif
