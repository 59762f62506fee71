/*
 * pg/rest/views.h: the views of other engines.
 *
 * A view is a row with Iceberg's view metadata, and has no file. PostgreSQL never runs its text,
 * and never opens its location. An engine runs the text, and loads each table with the reader's own
 * privileges. So a view gives no access to rows, and, as with pg_views, its text is no secret:
 * every role that can use the catalog may read it.
 *
 * Tables and views share their names. If a table has a view's name all the same, as one that came
 * through JDBC can, loads find the table.
 */
#ifndef BIFANG_PG_REST_VIEWS_H
#define BIFANG_PG_REST_VIEWS_H

#include "pg/rest/request.h"

/* The operations of the protocol, as in internal.h. */
extern void bifang_rest_list_views(BifangRest *r);
extern void bifang_rest_load_view(BifangRest *r);
extern void bifang_rest_view_exists(BifangRest *r);
extern void bifang_rest_create_view(BifangRest *r);
extern void bifang_rest_register_view(BifangRest *r);
extern void bifang_rest_replace_view(BifangRest *r);
extern void bifang_rest_rename_view(BifangRest *r);
extern void bifang_rest_drop_view(BifangRest *r);

#endif
