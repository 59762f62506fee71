/*
 * pg/catalog/log/segment_cache.h: segments on local disk for the ledgers that are in bifang.tail.
 *
 * The table is the durable copy. Scans read the segments, on threads and by their index, and turn
 * to the table for the rest (log/ledger/live.h). Writers fill the cache now and then. A scan does
 * so if it finds the cache far behind, which is how a standby gets one.
 *
 * The cache has only committed entries. Those never change while the server runs, so neither a
 * rollback nor a promotion makes it wrong, and a restart gives it another name (local_cache.h).
 *
 * A cache is removed with its ledger's rows. A sweep removes those that were left behind, on a
 * standby or by DROP DATABASE.
 */
#ifndef BIFANG_PG_CATALOG_LOG_SEGMENT_CACHE_H
#define BIFANG_PG_CATALOG_LOG_SEGMENT_CACHE_H

#include "postgres.h"

#include "manifest/pins.h"
#include "pg/catalog/log/ledgers.h"
#include "pg/server/storage/local_cache.h"
#include "read/readers/ledger_columns.h"

/* Returns what caches know the ledger's committed entries by. The library must be preloaded. */
extern BifangCacheKey bifang_ledger_identity(int64 ledger_id, int64 created_at);
/* Returns the pinned ledger's tail, as bifang_tail_of does, with its segment cache if it has one.
 */
extern const BfLogTail *bifang_cached_tail(const BfScanLedger *l, Snapshot snap);
/* Returns its place in the column cache, which has no file if it is of no use or switched off. */
extern BfColumnCache bifang_ledger_columns(const BfScanLedger *l);
/* Copies the entries below `end`, which are committed and visible. A failure of the cache is no
 * error. */
extern void bifang_segment_cache_fill(int64 ledger_id, int64 created_at, int64 end, Snapshot snap);
/* Scans call it. It does its work only now and then. */
extern void bifang_segment_cache_sweep(void);
/* Deletes the ledger's rows of bifang.tail that the snapshot shows, and their segment cache. */
extern void bifang_ledger_delete_tail(const BifangLedger *l, Snapshot snap);

#endif
