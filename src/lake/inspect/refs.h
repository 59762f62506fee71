/*
 * lake/inspect/refs.h: the branches and tags that the functions show, and what happened on main.
 */
#ifndef BF_LAKE_INSPECT_REFS_H
#define BF_LAKE_INSPECT_REFS_H

#include "iceberg/spec/metadata.h"

extern bool bf_inspect_shows_ref(const BfIceMetadata *m, const BfIceRef *ref);
/* Returns the comma-separated names of the branches and tags that point at the snapshot, or
 * NULL. */
extern BfStatus bf_inspect_refs_at(BfArena *a, const BfIceMetadata *m, int64_t snapshot_id,
								   const char **out, BfError *err) BF_MUST_CHECK;
/* Lists the newest snapshots of main in which another engine deleted or replaced rows, at most
 * `n_max`. Returns their number. */
extern int32_t
bf_inspect_overwrites(const BfIceMetadata *m, const BfIceSnapshot **out, int32_t n_max);

#endif
