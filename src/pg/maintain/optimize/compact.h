/*
 * pg/maintain/optimize/compact.h: a worker compacts a table beside its flushes.
 *
 *   1. with BIFANG_TABLE_MAINTAIN: check rights and ownership, choose the inputs
 *   2. with the staging lock:      read them, write the new files and index their keys
 *   3. with BIFANG_TABLE_MAINTAIN: carry over the deletes that were published meanwhile, commit
 *
 * Deletes that are still pending follow their rows as in a flush (dml/change/concurrent_move.h).
 * The job gives way, and is tried again, if somebody else has rewritten an input, or if one has new
 * equality deletes or has lost deletes to a rollback.
 */
#ifndef BIFANG_PG_MAINTAIN_OPTIMIZE_COMPACT_H
#define BIFANG_PG_MAINTAIN_OPTIMIZE_COMPACT_H

#include "postgres.h"

/* Inside bifang_concurrent_move_begin; the caller has taken BIFANG_TABLE_MAINTAIN once. False: the
 * table has to be compacted under that lock, by bifang.optimize(). */
extern bool bifang_compact_concurrently(Oid relid);

#endif
