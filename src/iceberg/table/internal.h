/*
 * iceberg/table/internal.h: what this folder shares with the other folders of iceberg/.
 */
#ifndef BF_ICEBERG_TABLE_FOLDER_H
#define BF_ICEBERG_TABLE_FOLDER_H

#include "iceberg/spec/internal.h"
#include "iceberg/table/boundary.h"
#include "iceberg/table/ledger_deletes.h"

/* table.c */

/* The number in a metadata file's name, -1 when it has none. */
extern int64_t bfi_metadata_version(const char *name);
/* Those that the snapshot's list names, or, without a list, the snapshot itself. */
extern BfStatus
bfi_snapshot_manifests(BfArena *a, const BfIceTable *t, const BfIceSnapshot *s, BfIoCounters *io,
					   BfIceManifest **out, int32_t *n, BfError *err) BF_MUST_CHECK;
/* The greatest id of a current column that has taken the place of another field, or 0. */
extern int32_t bfi_last_replacing_field(const BfIceMetadata *m);
/* Starts to fetch a manifest from a store, for reads while the arena lives. */
extern void bfi_manifest_announce(BfArena *a, const BfIceTable *t, const BfIceManifest *m);

/* draft.c */

/* The copy belongs to the arena. It shares the items of the lists of snapshots and of both logs. */
extern BfStatus
bfi_metadata_copy(BfArena *a, json_t *root, json_t **out, BfError *err) BF_MUST_CHECK;
/* Replaces an item of such a list by a copy, which may be changed. */
extern BfStatus
bfi_metadata_unshare(json_t *list, size_t i, json_t **out, BfError *err) BF_MUST_CHECK;

/* private.c: gives a table that was just loaded its private branch. */
extern BfStatus bfi_private_load(BfArena *a, BfArena *scratch, BfIceTable *t, BfIoCounters *io,
								 BfError *err) BF_MUST_CHECK;

/* table_coverage.c */

/* Shares range sets with x and y. */
extern BfStatus bfi_coverage_union(BfArena *a, const BfCoverage *x, const BfCoverage *y,
								   BfCoverage *out, BfError *err) BF_MUST_CHECK;
/* One range of one logical file, while they are collected. */
typedef struct BfiNamedRange
{
	int64_t ledger_id;
	BfRange range;
	uint64_t file; /* which file, as the collector numbers them */
} BfiNamedRange;

/* By ledger, by first entry, by last, by file. */
extern void bfi_named_sort(BfiNamedRange *named, int64_t n);
/* What sorted ranges, which may overlap, name together; uses them up. */
extern BfStatus bfi_named_coverage(BfArena *a, BfiNamedRange *named, int64_t n, BfCoverage *out,
								   BfError *err) BF_MUST_CHECK;
/* What the logical ones among the files name; an entry in two of them is corrupt. */
extern BfStatus bfi_coverage_of_files(BfArena *a, const BfIceDataFile *files, int32_t n_files,
									  BfCoverage *out, BfError *err) BF_MUST_CHECK;

/* boundary.c: its first rule, in the new tree `root` of the metadata m. */
extern BfStatus bfi_commit_keep_boundary(BfArena *a, const BfIceMetadata *m, const json_t *root,
										 BfError *err) BF_MUST_CHECK;

/* As bf_ice_find_metadata(). With `passed`, a file with a catalog's naming and a higher number goes
 * before the version hint, and only then *passed is set, to the hint's file. */
extern BfStatus
bfi_find_metadata(BfArena *a, BfStore *store, const char *dir_or_file, const char **passed,
				  const char **out, BfError *err) BF_MUST_CHECK;

#endif
