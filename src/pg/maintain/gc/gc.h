/*
 * pg/maintain/gc/gc.h: garbage removal, for the folders above.
 */
#ifndef BIFANG_PG_MAINTAIN_GC_GC_H
#define BIFANG_PG_MAINTAIN_GC_GC_H

#include "postgres.h"

#include "datatype/timestamp.h"
#include "nodes/nodes.h"

#include "iceberg/table/table.h"
#include "pg/catalog/tables/tables.h"
#include "pg/catalog/work/queue.h"

/* The context of the worker's call of bifang.remove_garbage(). That call leaves out the tables
 * which the worker sweeps one by one. */
typedef struct BifangGarbageJob
{
	NodeTag type;			  /* T_Invalid */
	const ErrorData *failure; /* that has not ended the run; NULL = none */
} BifangGarbageJob;

/* Removes the orphans (orphans.c) of all tables, as remove_garbage() does, and nothing else. */
extern void bifang_remove_orphans(void);

/* sweep.c: the worker's job on one table. Returns a failure that has not ended the job, or NULL. */
extern const ErrorData *bifang_sweep_job(Oid relid, int64 table_id);
/* Writes a renamed table's name into the ownership marker of its directory, where bifang.recover()
 * finds it. After a rename that was rolled back, a sweep corrects the marker. */
extern void bifang_update_marked_name(const BifangLakeTable *row, const BfIceTable *t);

/* purge.c: makes the ledgers and directories of a dropped table garbage. The caller holds
 * BIFANG_TABLE_DROP, and has checked that the directory is ours to remove. The files stay for
 * bifang.garbage_grace, counted from `dropped_at`. */
extern void
bifang_purge_table(const BifangLakeTable *row, const BfIceTable *t, TimestampTz dropped_at);

/* ---- orphans.c and leftovers.c: finding garbage without removing it ---- */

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

typedef void (*BifangLeftVisit)(void *arg, const char *path, const char *what);

/* Directories of ledgers in `live_dir` that don't say whose they are and that no row names. */
extern void bifang_unmarked_ledgers(const char *live_dir, BifangLeftVisit visit, void *arg);
/* Stands in for a table whose metadata file cannot be read, so that it can be dropped and purged.
 * It has only a directory, a store and a uuid. */
extern BfIceTable *bifang_table_without_metadata(const BifangLakeTable *row);

/* A directory that its table has left becomes garbage. */
extern void bifang_purge_directory(const char *table_uuid, const char *dir);

#endif
