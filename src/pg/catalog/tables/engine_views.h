/*
 * pg/catalog/tables/engine_views.h: rows of bifang.iceberg_view, the views of other engines.
 *
 * All functions see the latest rows.
 */
#ifndef BIFANG_PG_CATALOG_TABLES_ENGINE_VIEWS_H
#define BIFANG_PG_CATALOG_TABLES_ENGINE_VIEWS_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "storage/itemptr.h"

typedef struct BifangEngineView
{
	const char *catalog;
	const char *ns;
	const char *name;
	const char *owner;	   /* as creators.h stores it */
	const char *metadata;  /* JSON in UTF-8 */
	ItemPointerData place; /* the row's TID; invalid for a new view */
} BifangEngineView;

/* Returns false if there is no such view. `out` may be NULL. */
extern bool bifang_engine_view_find(const char *catalog, const char *ns, const char *name,
									BifangEngineView *out);
/* Returns a catalog's views as BifangEngineView *, without their metadata. */
extern List *bifang_engine_views(const char *catalog);

/* These insert or update, and delete, a view's row. The caller has locked its name. */
extern void bifang_engine_view_write(const BifangEngineView *view);
extern void bifang_engine_view_delete(const BifangEngineView *view);
/* Deletes all views of a catalog, with a NOTICE if it has any. */
extern void bifang_engine_views_drop(const char *catalog);

/* Raises an error if a view has the name that a lake table is to get. */
extern void bifang_engine_view_refuse_name(const char *catalog, const char *ns, const char *name);

#endif
