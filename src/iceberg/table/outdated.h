/*
 * iceberg/table/outdated.h: detects our files whose schema or partition spec another engine has
 * removed or replaced.
 *
 * Other engines know nothing of logical files, loads and undelivered snapshots. Their expiry may
 * remove the partition spec or the schema of those as unused, and CREATE OR REPLACE TABLE may give
 * a field id another type. The rows are still in the log, so such metadata is given up, and the
 * rows are written again under the present definitions.
 */
#ifndef BF_ICEBERG_OUTDATED_H
#define BF_ICEBERG_OUTDATED_H

#include "iceberg/spec/manifest.h"
#include "iceberg/spec/metadata.h"

/* True if files of the schema `then` cannot be read under `now`. A removed `then` is NULL. */
extern bool bf_ice_schema_is_outdated(const BfSchema *then, const BfSchema *now);
/*
 * True if a manifest of the branch bifang is unusable, because its partition spec or schema is gone
 * or incompatible. Its rows count as live log rows until the next commit.
 */
extern bool bf_ice_manifest_is_outdated(const BfIceMetadata *m, const BfIceSnapshot *s,
										const BfIceManifest *of);

#endif
