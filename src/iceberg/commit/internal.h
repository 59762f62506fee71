/*
 * iceberg/commit/internal.h: private declarations for writing manifests, manifest lists and
 * metadata.
 */
#ifndef BF_ICEBERG_COMMIT_FOLDER_H
#define BF_ICEBERG_COMMIT_FOLDER_H

#include "iceberg/commit/commit.h"
#include "iceberg/plan/internal.h"

/* ---- encoding manifests and manifest lists (commit_avro.c) ---- */

typedef struct BfiPartitionSummary
{
	bool contains_null;
	int contains_nan; /* 1 if a partition value is NaN, 0 if none is, -1 if unknown */
	BfView lower;	  /* serialized lower bound of the partition values; ptr is NULL if absent */
	BfView upper;
} BfiPartitionSummary;

/*
 * An entry of a manifest list to write: a new manifest, or an existing one (`summaries` is NULL).
 */
typedef struct BfiListEntry
{
	BfIceManifest manifest;
	int32_t n_summaries;
	BfiPartitionSummary *summaries;
} BfiListEntry;

extern BfStatus
bfi_json_text(BfArena *a, const json_t *json, const char **out, BfError *err) BF_MUST_CHECK;
/*
 * A manifest entry to write. A sequence number of -1 is omitted, and so inherited from the manifest
 * list.
 */
typedef struct BfiNewEntry
{
	BfIceStatus status;
	int64_t snapshot_id;
	int64_t sequence_number;
	int64_t file_sequence_number;
	const BfIceNewFile *file; /* the data or delete file; must have the manifest's partition spec */
	bool has_row_ids; /* true if first_row_id is set (version 3); else row ids are inherited */
	int64_t first_row_id;
} BfiNewEntry;

extern BfStatus
bfi_manifest_bytes(BfArena *a, const BfIceMetadata *m, const BfIceSpec *spec,
				   const BfiNewEntry *entries, int32_t n, BfView *out, BfError *err) BF_MUST_CHECK;

/*
 * Removes a manifest's partition summaries if they contain a range of UUIDs. Java orders UUIDs as
 * signed numbers and the specification as bytes, so no range is right for both. Omitting only the
 * bounds would mean "all NULL".
 */
extern BfStatus
bfi_forget_uuid_ranges(const BfIceMetadata *m, BfiListEntry *e, BfError *err) BF_MUST_CHECK;

/* The header of a manifest list, which identifies the list's snapshot. */
typedef struct BfiListHeader
{
	int32_t format_version; /* the table's Iceberg format version */
	int64_t snapshot_id;
	int64_t parent_id; /* id of the parent snapshot, or -1 */
	int64_t sequence_number;
	int64_t first_row_id; /* first row id that the snapshot assigns; only in version 3 */
} BfiListHeader;

extern BfStatus
bfi_manifest_list_bytes(BfArena *a, const BfiListEntry *entries, int32_t n,
						const BfiListHeader *header, BfView *out, BfError *err) BF_MUST_CHECK;

/* ---- the manifests of the branch bifang (commit_branch.c) ---- */

/* The manifests and logical files of the branch bifang, while a commit is built. */
typedef struct BfiBranch
{
	BfArena *arena;
	const BfIceTable *table;
	const BfIceSnapshot *main; /* head of the branch main; NULL if main has no snapshot */
	/* Head of the branch bifang; NULL if the branch does not exist yet. */
	const BfIceSnapshot *branch_head;
	/*
	 * The branch's next manifest list: manifests of logical files, then main's, then new manifests.
	 */
	BfiListEntry *list;
	int32_t n_list;
	int32_t n_logical_manifests;
	int32_t list_capacity;
	BfIceDataFile *logical; /* the branch's logical files, existing before new */
	int32_t n_logical;
	int32_t logical_capacity;
	/*
	 * The directory for main's manifests, if an outside catalog owns the table; NULL until known.
	 */
	const char *main_dir;
	BfCoverage parquet;
	BfCoverage covered;
} BfiBranch;

/*
 * Reads the current manifests of both branches into b->list, with space for `room` more, and the
 * logical files into b->logical.
 */
extern BfStatus bfi_branch_collect(BfiBranch *b, int32_t room, BfError *err) BF_MUST_CHECK;
/*
 * Adds new logical files, after checking that the table has none of their ledger entries yet. Then
 * sets b->parquet and b->covered; a non-NULL `given` is used as b->covered.
 */
extern BfStatus bfi_branch_add(BfiBranch *b, const BfIceNewFile *files, int32_t n_files,
							   const BfCoverage *given, BfError *err) BF_MUST_CHECK;

/*
 * Formats a transform as metadata spells it, such as "bucket[16]". The transform must be known. See
 * commit_create.c.
 */
extern BfStatus
bfi_transform_text(BfArena *a, BfTransform t, const char **out, BfError *err) BF_MUST_CHECK;

/* ---- checking and mapping field names (commit_names.c) ---- */

/*
 * Refuses names of new and renamed columns that other engines cannot handle. `before` is the
 * table's current metadata, or NULL for a new table.
 */
extern BfStatus bfi_check_names(BfArena *a, const BfIceMetadata *before, const BfSchema *schema,
								BfError *err) BF_MUST_CHECK;
/* Refuses column names that format version 3 reserves for row lineage in data files. */
extern BfStatus
bfi_check_lineage_names(const BfField *fields, int32_t n, BfError *err) BF_MUST_CHECK;
/* True if `name` is the full name of the column, or of a field nested in it. */
extern bool bfi_name_is_in_column(const BfField *column, const char *name);
/* Builds the name mapping entry for the field `f`, including its nested fields. */
extern BfStatus
bfi_mapping_json(const BfField *f, const char *name, json_t **out, BfError *err) BF_MUST_CHECK;
/* True if two partition field names become one Avro name in a manifest, as "a b" and a_x20b do. */
extern bool bfi_same_avro_name(const char *x, const char *y);

/* ---- writing metadata JSON (commit_metadata.c) ---- */

/* Generates a random (version 4) uuid in its text form. */
extern BfStatus
bfi_uuid(const BfHost *host, char out[BF_UUID_TEXT_BYTES], BfError *err) BF_MUST_CHECK;
/*
 * Writes the JSON `root` as <dir>/<version, 5 digits>-<uuid>.metadata.json, and returns its path.
 */
extern BfStatus
bfi_metadata_publish(BfArena *a, BfStore *store, const char *dir, int64_t version,
					 const json_t *root, const char **path, BfError *err) BF_MUST_CHECK;
/*
 * Prepares version 1 metadata for editing: replaces its keys for the current schema and spec by the
 * lists of schemas, specs and sort orders, which version 1 need not have.
 */
extern BfStatus bfi_metadata_begin_v1(const BfIceMetadata *m, const BfHost *host, json_t *root,
									  BfError *err) BF_MUST_CHECK;
/* Restores version 1's keys for the current schema and spec, after bfi_metadata_begin_v1. */
extern BfStatus bfi_metadata_end_v1(json_t *root, BfError *err) BF_MUST_CHECK;

/* Enables variant shredding (BF_ICE_SHRED_VARIANTS) in the metadata, unless the property is set. */
extern BfStatus bfi_shred_variants(json_t *root, BfError *err) BF_MUST_CHECK;

#endif
