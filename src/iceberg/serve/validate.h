/*
 * iceberg/serve/validate.h: examines how another engine's commit, through REST or JDBC, affects
 * rows.
 */
#ifndef BF_ICEBERG_SERVE_VALIDATE_H
#define BF_ICEBERG_SERVE_VALIDATE_H

#include "iceberg/table/history.h"

/* Returns the snapshots that main has gained between `base` and `next`. */
extern BfIceSince bf_ice_serve_new_on_main(const BfIceMetadata *base, const BfIceMetadata *next);

/* True if main has gained only our own snapshots since this one, or since its beginning for -1. */
extern bool bf_ice_only_ours_since(const BfIceMetadata *m, int64_t snapshot_id);

/* Returns true if every row of base's current schema is a valid row of next's. It is not if a field
 * gets a type that lacks some of its values, or becomes required. */
extern bool bf_ice_serve_keeps_rows_valid(const BfIceMetadata *base, const BfIceMetadata *next);

#endif
