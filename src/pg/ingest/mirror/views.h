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

/* A label that an enum of a column has had, and what stands for it now. */
typedef struct BifangRelabel
{
	Oid typid;
	const char *from;
	const char *to;
} BifangRelabel;

typedef struct BifangViewChange
{
	const List *retyped; /* two OIDs for each column: its former type, and its new one */
	const List *relabeled;
} BifangViewChange;

/* The views that read the table, directly or through other views. Each comes after the views that
 * it reads. */
extern List *bifang_views_on(Oid relid);
/* Removes the dependencies of the views, which the caller has locked. Returns their definitions. */
extern List *bifang_views_detach(const List *views);
extern void
bifang_views_attach(const List *views, const List *definitions, const BifangViewChange *change);
/* Would DROP COLUMN need CASCADE? */
extern bool bifang_column_is_used(Oid relid, AttrNumber attnum);

#endif
