/*
 * pg/gc/garbage.h: files that nothing names.
 */
#ifndef BIFANG_PG_LAKE_GARBAGE_H
#define BIFANG_PG_LAKE_GARBAGE_H

#include "postgres.h"

#include "iceberg/table/table.h"
#include "pg/catalog/queue.h"
#include "pg/catalog/tables.h"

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
/* Removes those of all tables, as remove_garbage() does, and nothing else. */
extern void bifang_remove_orphans(void);

/* bifang.recover() takes a table's name from the marker in its directory. This writes the name of
 * a renamed table there. After a rename that was rolled back, remove_garbage() corrects it. */
extern void bifang_update_marked_name(const BifangLakeTable *row, const BfIceTable *t);

#endif
