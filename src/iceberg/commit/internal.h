/*
 * iceberg/commit/internal.h: what the files of this folder share.
 */
#ifndef BF_ICEBERG_COMMIT_FOLDER_H
#define BF_ICEBERG_COMMIT_FOLDER_H

#include "iceberg/commit/commit.h"
#include "iceberg/plan/internal.h"

/* commit_avro.c */

typedef struct BfiPartitionSummary
{
	bool contains_null;
	int contains_nan; /* -1 = not known */
	BfView lower;	  /* ptr NULL = none */
	BfView upper;
} BfiPartitionSummary;

/* A manifest for a list: one that was read (summaries NULL) or a new one. */
typedef struct BfiListEntry
{
	BfIceManifest manifest;
	int32_t n_summaries;
	BfiPartitionSummary *summaries;
} BfiListEntry;

extern BfStatus
bfi_json_text(BfArena *a, const json_t *json, const char **out, BfError *err) BF_MUST_CHECK;
/* A line of a manifest. Sequence numbers -1 are left out: they are inherited from the list. */
typedef struct BfiNewEntry
{
	BfIceStatus status;
	int64_t snapshot_id;
	int64_t sequence_number;
	int64_t file_sequence_number;
	const BfIceNewFile *file; /* of the manifest's spec */
	bool has_row_ids;		  /* version 3; else they are inherited from the list */
	int64_t first_row_id;
} BfiNewEntry;

extern BfStatus
bfi_manifest_bytes(BfArena *a, const BfIceMetadata *m, const BfIceSpec *spec,
				   const BfiNewEntry *entries, int32_t n, BfView *out, BfError *err) BF_MUST_CHECK;

/* Java orders UUIDs as signed numbers and the specification as bytes, so no range of them is right
 * for both. A manifest with such a range gets no summaries: bounds that are null mean "all NULL".
 */
extern BfStatus
bfi_forget_uuid_ranges(const BfIceMetadata *m, BfiListEntry *e, BfError *err) BF_MUST_CHECK;

/* Whose list it is. */
typedef struct BfiListHeader
{
	int32_t format_version; /* of the table */
	int64_t snapshot_id;
	int64_t parent_id; /* -1 = none */
	int64_t sequence_number;
	int64_t first_row_id; /* version 3 */
} BfiListHeader;

extern BfStatus
bfi_manifest_list_bytes(BfArena *a, const BfiListEntry *entries, int32_t n,
						const BfiListHeader *header, BfView *out, BfError *err) BF_MUST_CHECK;

/* commit_branch.c */

typedef struct BfiBranch
{
	BfArena *arena;
	const BfIceTable *table;
	const BfIceSnapshot *main;		  /* NULL: has none */
	const BfIceSnapshot *branch_head; /* NULL: no such branch yet */
	BfiListEntry *list;				  /* the branch's next manifest list: logical, main's, new */
	int32_t n_list;
	int32_t n_logical_manifests;
	int32_t list_capacity;
	BfIceDataFile *logical; /* its logical files, old then new */
	int32_t n_logical;
	int32_t logical_capacity;
	const char *main_dir; /* of a local copy: for the manifests of main; NULL = not known yet */
	BfCoverage parquet;
	BfCoverage covered;
} BfiBranch;

/* Fills the list, with room for more entries, and the logical files. */
extern BfStatus bfi_branch_collect(BfiBranch *b, int32_t room, BfError *err) BF_MUST_CHECK;
/* Adds new logical files after checking that none of their entries is there; then fills the
 * coverages (`given` NULL: covered is what the branch has). */
extern BfStatus bfi_branch_add(BfiBranch *b, const BfIceNewFile *files, int32_t n_files,
							   const BfCoverage *given, BfError *err) BF_MUST_CHECK;

/* commit_create.c */

/* "bucket[16]"; not for unknown transforms. */
extern BfStatus
bfi_transform_text(BfArena *a, BfTransform t, const char **out, BfError *err) BF_MUST_CHECK;

/* commit_names.c */

/* Refuses the names of new and renamed columns that other engines cannot take. `before`: the table
 * that gets the schema; NULL = a new one. */
extern BfStatus bfi_check_names(BfArena *a, const BfIceMetadata *before, const BfSchema *schema,
								BfError *err) BF_MUST_CHECK;
/* Refuses the names that version 3 gives to columns of its own in data files. */
extern BfStatus
bfi_check_lineage_names(const BfField *fields, int32_t n, BfError *err) BF_MUST_CHECK;
/* Is it the full name of the column, or of a field in it? */
extern bool bfi_name_is_in_column(const BfField *column, const char *name);
/* A new entry of a name mapping, with those of the fields in `f`. */
extern BfStatus
bfi_mapping_json(const BfField *f, const char *name, json_t **out, BfError *err) BF_MUST_CHECK;
/* Would two partition fields have one name in a manifest, as "a b" and a_x20b? */
extern bool bfi_same_avro_name(const char *x, const char *y);

/* commit_metadata.c */

/* A random (version 4) uuid in its text form. */
extern BfStatus
bfi_uuid(const BfHost *host, char out[BF_UUID_TEXT_BYTES], BfError *err) BF_MUST_CHECK;
/* Writes the tree as <dir>/<version, 5 digits>-<uuid>.metadata.json; *path = the file. */
extern BfStatus
bfi_metadata_publish(BfArena *a, BfStore *store, const char *dir, int64_t version,
					 const json_t *root, const char **path, BfError *err) BF_MUST_CHECK;
/* Gives a version 1 tree the lists of schemas, specs and sort orders, which it need not have, in
 * place of its keys for the current schema and spec. */
extern BfStatus bfi_metadata_begin_v1(const BfIceMetadata *m, const BfHost *host, json_t *root,
									  BfError *err) BF_MUST_CHECK;
/* Puts those keys back. */
extern BfStatus bfi_metadata_end_v1(json_t *root, BfError *err) BF_MUST_CHECK;

/* Sets BF_ICE_SHRED_VARIANTS in the metadata, unless it has a value. */
extern BfStatus bfi_shred_variants(json_t *root, BfError *err) BF_MUST_CHECK;

#endif
