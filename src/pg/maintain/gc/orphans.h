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

#include "pg/maintain/gc/commits.h"

/* Left-overs of lost transactions, found by looking: ledgers' directories that are marked as ours,
 * and offload files of a table, that no ledger row and no queue row names and that nobody is
 * writing. The ledger's number is locked while `visit` is called. table_uuid NULL: of any table.
 *
 * `unknown` gets finished offload files of ledgers that the catalog does not have: a lost
 * transaction made both, or a catalog that was dropped had them, and they are all that there is of
 * its rows. Nobody can tell, so they are not removed. */
typedef void (*BifangOrphanVisit)(void *arg, const BifangGarbage *g);
extern void bifang_orphan_ledgers(const char *live_dir, const char *table_uuid,
								  BifangOrphanVisit visit, void *arg);
extern void bifang_orphan_offloads(const BifangLakeTable *row, const BfIceTable *t,
								   BifangOrphanVisit visit, BifangOrphanVisit unknown, void *arg);

/* These remove what the two above find. */
extern void bifang_remove_orphan_ledgers(BifangGarbageRun *run);
extern void bifang_remove_orphan_offloads(BifangFileSearch *files);

#endif
