/*
 * pg/rest/view_names.h: the views that a role sees, and the names that they share with tables.
 */
#ifndef BIFANG_PG_REST_VIEW_NAMES_H
#define BIFANG_PG_REST_VIEW_NAMES_H

#include "pg/rest/request.h"

extern bool bifang_rest_may_read_views(const BifangRest *r);
/* Returns the views that the role sees, as BifangEngineView *. */
extern List *bifang_rest_visible_views(const BifangRest *r);
/* Returns the namespaces of the views in and below `ns` that the role sees, with repetitions. A
 * NULL `ns` stands for the root. */
extern List *bifang_rest_view_namespaces(const BifangRest *r, const char *ns);
/* Refuses the request if a view has the name that a table is to get. `from` is the table's present
 * name, or NULL for a new table. */
extern void bifang_rest_refuse_view_name(BifangRest *r, const BifangName *from, BifangName name);
/* Refuses the request because a "Table" or a "View", as `kind` says, has the name. */
extern void
bifang_rest_refuse_taken(BifangRest *r, const char *kind, const BifangName *from, BifangName name);

#endif
