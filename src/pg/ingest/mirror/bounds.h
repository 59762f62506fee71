/*
 * pg/ingest/mirror/bounds.h: the rows of a source's partition, as a condition on the mirror.
 *
 * A condition is SQL with \1<attribute number of the source>\2 for each column, so it outlives a
 * rename. Only constants of a source's text get into it.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_BOUNDS_H
#define BIFANG_PG_INGEST_MIRROR_BOUNDS_H

#include "postgres.h"

#include "nodes/execnodes.h"
#include "utils/rel.h"

#include "mirror/kept.h"
#include "pg/ingest/capture/shape.h"

/* The condition for a leaf's rows. NULL: the mirror's values do not tell them, as for a hash or an
 * expression. The shape must have its targets. */
extern char *bifang_bounds_of(const BfSourceShape *shape, const BfSourceLeaf *leaf, Oid target);
/* The same for the leaves with these OIDs. */
extern char *bifang_bounds_of_some(const BfSourceShape *shape, const List *leaves, Oid target);
/* The same, but NULL if one of them is vague. */
extern char *bifang_bounds_of_all(const BfSourceShape *shape, const List *leaves, Oid target);
/* Those of the leaves whose own bounds do not tell their rows from those of other leaves, such as a
 * default partition. */
extern List *bifang_bounds_vague(const BfSourceShape *shape, const List *together, Oid target);

/* The condition as SQL, with the names of the mirror's columns. */
extern char *bifang_bounds_sql(const char *condition, const BfSourceShape *shape, Oid target);
/* Deletes the mirror's rows that meet the condition. */
extern void bifang_bounds_delete(const char *condition, const BfSourceShape *shape, Oid target);
/* Compiles the condition for ExecQual(), with a row of the mirror as the scan tuple. */
extern ExprState *
bifang_bounds_compile(const char *condition, const BfSourceShape *shape, Relation target);
/* Rewrites the condition for the columns of the same names in another shape. NULL gives NULL. */
extern char *
bifang_bounds_renumber(const char *condition, const BfSourceShape *old, const BfSourceShape *now);

/* Adds a dropped leaf's rows to those that are kept, which may be NULL. */
extern char *bifang_bounds_keep(const char *kept, Oid leaf, const char *condition);

#endif
