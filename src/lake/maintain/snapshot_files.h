/*
 * lake/maintain/snapshot_files.h: the files that some snapshots of a table need, each once.
 *
 * These are manifest lists, manifests, and the files of live entries. The snapshots of our private
 * branch do not count.
 */
#ifndef BF_LAKE_MAINTAIN_SNAPSHOT_FILES_H
#define BF_LAKE_MAINTAIN_SNAPSHOT_FILES_H

#include "base/names.h"
#include "iceberg/table/table.h"

/* Lists the files of the snapshots that `before` has and `after` lacks, unless `after` still needs
 * them. */
extern BfStatus
bf_files_of_lost_snapshots(BfArena *a, const BfIceTable *before, const BfIceMetadata *after,
						   uint64_t seed, BfNames *out, BfError *err) BF_MUST_CHECK;
/* Removes from *paths the files that a snapshot may still need. */
extern BfStatus bf_files_exclude_needed(BfArena *a, const BfIceTable *t, uint64_t seed,
										BfNames *paths, BfError *err) BF_MUST_CHECK;

#endif
