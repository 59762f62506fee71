/*
 * pg/catalog/tables/engine_changes.h: rows of bifang.engine_change: the changes of columns that
 * foreign tables have taken over from engines.
 *
 * A row lasts until a statement repeats its change (pg/ddl/columns/repeated.h), or the foreign
 * table is dropped. A caller that writes holds the foreign table's exclusive lock.
 */
#ifndef BIFANG_PG_CATALOG_TABLES_ENGINE_CHANGES_H
#define BIFANG_PG_CATALOG_TABLES_ENGINE_CHANGES_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "storage/itemptr.h"

#define BIFANG_ENGINE_ADDED 'a'
#define BIFANG_ENGINE_DROPPED 'd'
#define BIFANG_ENGINE_RENAMED 'r'
/* The engine has dropped a column that the foreign table did not show. */
#define BIFANG_ENGINE_DROPPED_HIDDEN 'h'

typedef struct BifangEngineChange
{
	Oid relid;
	char kind;
	int32 attnum;
	const char *name;
	const char *new_name; /* of a renamed column; else NULL */
	ItemPointerData row;
} BifangEngineChange;

/* Returns the table's changes (BifangEngineChange *) of one kind. */
extern List *bifang_engine_changes(Oid relid, char kind);
extern void bifang_engine_change_store(BifangEngineChange change);
extern void bifang_engine_change_delete(const BifangEngineChange *change);
extern void bifang_engine_changes_forget(Oid relid);

#endif
