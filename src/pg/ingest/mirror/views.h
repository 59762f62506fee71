/*
 * pg/ingest/mirror/views.h: the views of a mirror outlive a change of its columns' types.
 *
 * They are parsed again in place, so they keep their OIDs, privileges, options and comments.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_VIEWS_H
#define BIFANG_PG_INGEST_MIRROR_VIEWS_H

#include "postgres.h"

#include "access/attnum.h"
#include "nodes/pg_list.h"

/* The views that read the table, directly or through other views. Each comes after the views that
 * it reads. */
extern List *bifang_views_on(Oid relid);
/* Removes the dependencies of the views, which the caller has locked. Returns their definitions. */
extern List *bifang_views_detach(const List *views);
/* `retyped` has two OIDs for each column that has changed: its former type, and its new one. With
 * `types_go`, no constant may keep a former type. */
extern void
bifang_views_attach(const List *views, const List *definitions, const List *retyped, bool types_go);
/* Would DROP COLUMN need CASCADE? */
extern bool bifang_column_is_used(Oid relid, AttrNumber attnum);

#endif
