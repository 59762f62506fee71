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

/* Forgets the numbers of an earlier restore. */
extern void bifang_replaced_reset(void);
extern void bifang_replaced_add(int64 table_id);
/* Deletes all rows of replaced tables that have arrived, except those of bifang.iceberg_tables. */
extern void bifang_replaced_sweep(void);
/* Makes new tables, ledgers and intents take numbers that the dump's catalog does not have. */
extern void bifang_replaced_avoid_ids(void);

#endif
