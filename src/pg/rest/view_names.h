/*
 * pg/rest/view_names.h: the views that a role sees, and the names that they share with tables.
 *
 * A view has no privileges of its own. Its owner reads it. So does a role that has USAGE on the
 * namespace's schema, and may read a table of another role.
 */
#ifndef BIFANG_PG_REST_VIEW_NAMES_H
#define BIFANG_PG_REST_VIEW_NAMES_H

#include "pg/catalog/tables/engine_views.h"
#include "pg/rest/request.h"

/* False if the namespace is a schema that is closed to the role. */
extern bool bifang_rest_may_use_views_in(const BifangRest *r, const char *ns);
extern bool bifang_rest_owns_view(const BifangRest *r, const BifangEngineView *view);
extern bool bifang_rest_may_read_view(const BifangRest *r, const BifangEngineView *view);
/* Returns the views in and below `ns` that the role may read, as BifangEngineView *. A NULL `ns`
 * stands for the root. */
extern List *bifang_rest_visible_views(const BifangRest *r, const char *ns);
/* True if any role has a view in or below the namespace. */
extern bool bifang_rest_has_views(const BifangRest *r, const char *ns);
/* Refuses the request if a view has the name that a table is to get. `from` is the table's present
 * name, or NULL for a new table. */
extern void bifang_rest_refuse_view_name(BifangRest *r, const BifangName *from, BifangName name);
/* Refuses the request because a "Table" or a "View", as `kind` says, has the name. */
extern void
bifang_rest_refuse_taken(BifangRest *r, const char *kind, const BifangName *from, BifangName name);

#endif
