/*
 * pg/ingest/mirror/plan.h: the columns and the key that a mirror is to have for a shape of its
 * source.
 *
 * A mirror of a schema has the source's columns, with the types of types.h, and its key. A single
 * mirror keeps what its owner has chosen: a column's name or type changes only while it is the
 * source's.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_PLAN_H
#define BIFANG_PG_INGEST_MIRROR_PLAN_H

#include "postgres.h"

#include "pg/ingest/capture/set.h"
#include "pg/ddl/tables/redefine.h"

/* The target of a column that was left out, and is to be mirrored from now on. */
#define BIFANG_TARGET_ADMITTED (-1)

typedef struct BifangPlannedColumn
{
	AttrNumber attnum;	  /* 0: it is new */
	const char *old_name; /* NULL likewise */
	const char *name;
	BifangColumnType type;
	BfSourceColumn *source; /* NULL: it has none */
	const char *initial;	/* of a new column: the value that the mirror's rows have, or NULL */
	bool is_dropped;
	bool is_retyped;
	bool is_variant;	  /* its owner has given it lake_type 'variant', and it stays jsonb */
	bool is_computed;	  /* generated, or a metadata column */
	BifangRedefined lake; /* target.c */
} BifangPlannedColumn;

typedef struct BifangPlan
{
	BfSourceShape *shape; /* target.c sets its targets */
	List *columns;		  /* BifangPlannedColumn * */
	List *key;			  /* the columns of the key */
	List *left_out;
	const char *kept;
	List *fields;	  /* as in BifangMirrored; bifang_target_find_fields() brings them up to date */
	const char *name; /* the foreign table's new name; NULL: it keeps its name */
	bool alters;	  /* the mirror's columns or its key change */
	bool needs_copy;
	bool types_go;	  /* the former types of its columns are about to be dropped */
	bool needs_empty; /* the lake table can change so only without rows */
} BifangPlan;

/* Makes the plan, and changes nothing. The mirror's foreign table must be locked, if it has one. */
extern BifangPlan *bifang_plan(const BifangMirrorSet *set, BifangMirror *m, Jsonb *json);
/* The key as the value of the option primary_key; NULL: there is none. */
extern char *bifang_plan_key(const BifangPlan *p);

#endif
