/*
 * iceberg/plan/internal.h: manifest helpers of the planner, for the other folders of iceberg/.
 */
#ifndef BF_ICEBERG_PLAN_FOLDER_H
#define BF_ICEBERG_PLAN_FOLDER_H

#include "iceberg/plan/cache.h"
#include "iceberg/table/internal.h"

/* ---- choosing the manifests to read (table_plan.c) ---- */

/* Returns the indexes of the manifests in `from` whose path is not in `in`. */
extern BfStatus bfi_manifests_missing(BfArena *a, const BfIceManifest *from, int32_t n_from,
									  const BfIceManifest *in, int32_t n_in, int32_t **out,
									  int32_t *n, BfError *err) BF_MUST_CHECK;
/* True if the manifest list's counts show that the manifest has no live entry. */
extern bool bfi_manifest_is_empty(const BfIceManifest *m);

#endif
