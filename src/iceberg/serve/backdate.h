/*
 * iceberg/serve/backdate.h: metadata for a client that chooses its snapshot by time.
 *
 * DuckDB reads the last snapshot before its transaction's start, and no request tells that time.
 * The flush of its own load is always later. So it gets each flush with the time of the flush's
 * changes in PostgreSQL (BF_ICE_CHANGED).
 *
 * A flush can have changes from both sides of the wanted time. A transaction needs that flush, or
 * it misses commits. Time travel needs the one before, or it shows later changes. The two look the
 * same, so a time within the last minute gets the flush, and an earlier time gets the one before.
 */
#ifndef BF_ICEBERG_SERVE_BACKDATE_H
#define BF_ICEBERG_SERVE_BACKDATE_H

#include "iceberg/table/table.h"

/*
 * Changes the times in the JSON tree of `m`, which shares nothing with other trees. No time of main
 * stays later than `latest_ms`.
 */
extern BfStatus
bf_ice_backdate(const BfIceMetadata *m, int64_t latest_ms, BfError *err) BF_MUST_CHECK;
/* True if a client that chooses by time must not see the snapshot, because it is no table state. */
extern bool bf_ice_is_no_state(const BfIceMetadata *m, const BfIceSnapshot *s);

#endif
