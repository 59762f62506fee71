/*
 * pg/maintain/gc/orphans.h: ledgers' directories and offload files that lost transactions have
 * left.
 *
 * Such a left-over was never named by a committed row. It is told from a file of a running
 * transaction by the ledger's lock, which one that makes or offloads a ledger holds from before the
 * file exists until there is a row that names it, seen here although it is not committed.
 */
#ifndef BIFANG_PG_MAINTAIN_GC_ORPHANS_H
#define BIFANG_PG_MAINTAIN_GC_ORPHANS_H

#include "postgres.h"

#include "pg/maintain/gc/unnamed.h"

/* These remove what bifang_orphan_ledgers and bifang_orphan_offloads find. */
extern void bifang_remove_orphan_ledgers(BifangGarbageRun *run);
extern void bifang_remove_orphan_offloads(BifangFileSearch *files);

#endif
