/*
 * pg/catalog/replaced.h: rows of bifang.replaced_id: the part of a dump's catalog that is left out.
 *
 * A dump with rows also has the original tables' logs, deletes and keys, which the new lake tables
 * replace. They arrive in any order, before and after the rows. So the numbers of replaced tables
 * are recorded, and lead to those of their ledgers and changes. Callers hold
 * bifang_restoring_lock().
 */
#ifndef BIFANG_PG_CATALOG_REPLACED_H
#define BIFANG_PG_CATALOG_REPLACED_H

#include "postgres.h"

/* Empties bifang.replaced_id of the ids that an earlier restore has recorded. */
extern void bifang_replaced_reset(void);
/* Records that the new lake table `successor` takes the place of one in the dump. */
extern void bifang_replaced_add(int64 table_id, int64 successor);
/*
 * Deletes the catalog rows restored so far for the lake tables that a restore replaces with new
 * ones, except in bifang.iceberg_tables. Offsets of feeds and consumers pass to the new ones.
 */
extern void bifang_replaced_sweep(void);
/*
 * Advances the id sequences of tables, ledgers and queued catalog changes, to avoid the ids in a
 * dump's catalog.
 */
extern void bifang_replaced_avoid_ids(void);

#endif
