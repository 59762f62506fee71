/*
 * pg/catalog/tables/subsets.h: rows of bifang.engine_change: the foreign tables that left out a
 * column which an engine has dropped since.
 *
 * Such a table shows all columns again, but its owner has chosen a subset. So it gets none of an
 * engine's new columns. A caller that writes holds the foreign table's exclusive lock.
 */
#ifndef BIFANG_PG_CATALOG_TABLES_SUBSETS_H
#define BIFANG_PG_CATALOG_TABLES_SUBSETS_H

#include "postgres.h"

extern bool bifang_subset_is_recorded(Oid relid);
/* Records that the foreign table has left out the column `hidden`, unless it has a row already. */
extern void bifang_subset_record(Oid relid, const char *hidden);
extern void bifang_subset_forget(Oid relid);

#endif
