/*
 * iceberg/commit/relocate.h: moves a table's metadata to a copy's own directory, or back.
 */
#ifndef BF_ICEBERG_COMMIT_RELOCATE_H
#define BF_ICEBERG_COMMIT_RELOCATE_H

#include "iceberg/table/table.h"

/*
 * Table property that bf_ice_relocate sets: the table may have files in directories written by
 * copies of the cluster (spec/location.h).
 */
#define BF_ICE_RELOCATED "bifang.relocated"
/* Its value if the table had no file when it was last relocated, and so needs none from before. */
#define BF_ICE_RELOCATED_EMPTY "empty"

/*
 * Writes the next metadata file below `dir`, which is the table's root or the directory of a copy
 * of the cluster (spec/location.h). The hidden branch's file and the ledgers' deletion vectors are
 * referenced by number, so they are copied there. Every other file is named by its path, and stays.
 * `needs_original` is true if the table depends on its former directory even without a snapshot.
 */
extern BfStatus
bf_ice_relocate(BfArena *a, const BfIceTable *t, const char *dir, bool needs_original,
				const char **metadata_path, BfError *err) BF_MUST_CHECK;

#endif
