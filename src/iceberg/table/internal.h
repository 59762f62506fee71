/*
 * iceberg/table/internal.h: helpers for loading tables and computing coverage, for the other
 * folders of iceberg/.
 */
#ifndef BF_ICEBERG_TABLE_FOLDER_H
#define BF_ICEBERG_TABLE_FOLDER_H

#include "iceberg/spec/internal.h"
#include "iceberg/table/boundary.h"
#include "iceberg/table/ledger_deletes.h"

/* ---- loading a table's metadata (table.c) ---- */

/* Returns the version number in a metadata file's name, or -1 if it has none. */
extern int64_t bfi_metadata_version(const char *name);
/* Reads a snapshot's manifests from its manifest list, or without one from the snapshot itself. */
extern BfStatus
bfi_snapshot_manifests(BfArena *a, const BfIceTable *t, const BfIceSnapshot *s, BfIoCounters *io,
					   BfIceManifest **out, int32_t *n, BfError *err) BF_MUST_CHECK;
/* Returns the greatest field id of a current column that has replaced another field, or 0. */
extern int32_t bfi_last_replacing_field(const BfIceMetadata *m);
/* Starts to prefetch a manifest from its store. Reads can use the result while the arena lives. */
extern void bfi_manifest_announce(BfArena *a, const BfIceTable *t, const BfIceManifest *m);

/* ---- editable copies of metadata (draft.c) ---- */

/*
 * Copies metadata JSON for editing. The copy belongs to the arena, and shares the items of the
 * snapshot list and of both logs with the original.
 */
extern BfStatus
bfi_metadata_copy(BfArena *a, json_t *root, json_t **out, BfError *err) BF_MUST_CHECK;
/* Replaces a shared list item (see bfi_metadata_copy) by a private copy, which may be changed. */
extern BfStatus
bfi_metadata_unshare(json_t *list, size_t i, json_t **out, BfError *err) BF_MUST_CHECK;

/*
 * Reads the file of the hidden (private) branch bifang into a table that was just loaded. A missing
 * file is no error. See private.c.
 */
extern BfStatus bfi_private_load(BfArena *a, BfArena *scratch, BfIceTable *t, BfIoCounters *io,
								 BfError *err) BF_MUST_CHECK;

/* ---- the ledger entries that logical files reference (table_coverage.c) ---- */

/* Computes the union of two sets of ledger entries. The result shares range sets with x and y. */
extern BfStatus bfi_coverage_union(BfArena *a, const BfCoverage *x, const BfCoverage *y,
								   BfCoverage *out, BfError *err) BF_MUST_CHECK;
/* A range of ledger entries that one logical file references. */
typedef struct BfiNamedRange
{
	int64_t ledger_id;
	BfRange range;
	uint64_t file; /* identifies the logical file, in the caller's numbering */
} BfiNamedRange;

/* Sorts the ranges by ledger, first entry, last entry and file. */
extern void bfi_named_sort(BfiNamedRange *named, int64_t n);
/* Computes the set of ledger entries in sorted ranges, which may overlap. Overwrites the array. */
extern BfStatus bfi_named_coverage(BfArena *a, BfiNamedRange *named, int64_t n, BfCoverage *out,
								   BfError *err) BF_MUST_CHECK;
/*
 * Computes the ledger entries that the logical files among `files` reference. An entry in two files
 * is BF_ERR_CORRUPT.
 */
extern BfStatus bfi_coverage_of_files(BfArena *a, const BfIceDataFile *files, int32_t n_files,
									  BfCoverage *out, BfError *err) BF_MUST_CHECK;

/*
 * Records in each snapshot's own summary which ledger entries it has as Parquet, wherever the table
 * property would say otherwise (rule 1 of boundary.h). `root` is the JSON that succeeds the
 * metadata m.
 */
extern BfStatus bfi_commit_keep_boundary(BfArena *a, const BfIceMetadata *m, const json_t *root,
										 BfError *err) BF_MUST_CHECK;

/*
 * Finds a table's current metadata file, like bf_ice_find_metadata(). If `passed` is not NULL, a
 * file with a catalog's naming and a higher number wins over the version hint. Only then is *passed
 * set, to the hint's file.
 */
extern BfStatus
bfi_find_metadata(BfArena *a, BfStore *store, const char *dir_or_file, const char **passed,
				  const char **out, BfError *err) BF_MUST_CHECK;

#endif
