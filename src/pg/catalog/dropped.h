/*
 * pg/catalog/dropped.h: rows of bifang.dropped_table: managed tables that DROP took out of the
 * catalog. Their ledgers and files stay until pg/maintain/gc/purge.c removes them.
 */
#ifndef BIFANG_PG_CATALOG_DROPPED_H
#define BIFANG_PG_CATALOG_DROPPED_H

#include "postgres.h"

#include "datatype/timestamp.h"
#include "nodes/pg_list.h"
#include "storage/itemptr.h"

#include "pg/catalog/tables/ownership.h"

typedef struct BifangDropped
{
	BifangLakeTable table; /* the table's catalog row at the time of the drop */
	TimestampTz dropped_at;
	bool keeps_files; /* garbage removal deletes only this row */
	ItemPointerData row;
} BifangDropped;

extern void bifang_dropped_insert(const BifangLakeTable *t, bool keeps_files);
/* Returns all dropped tables (BifangDropped *). */
extern List *bifang_dropped_tables(void);
/* Returns the most recently dropped table of this name, or NULL. */
extern const BifangDropped *bifang_dropped_last(const char *catalog, BifangName name);
/*
 * Returns a hint on how to bring back the dropped lake table that `o` names, or NULL if
 * undrop_table() cannot.
 */
extern const char *bifang_dropped_hint(const BifangOptions *o, const char *catalog);
/* Deletes the row of bifang.dropped_table. Returns false if another transaction has done so. */
extern bool bifang_dropped_take(const BifangDropped *d);

#endif
