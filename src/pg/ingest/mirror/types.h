/*
 * pg/ingest/mirror/types.h: the type and the collation that a mirror's column gets.
 *
 * A single mirror has those of its source. The mirrors of a schema depend on nothing that their
 * source may drop: a domain becomes its base type, and their schema has copies of the source's
 * enums and collations. Such an enum only ever gains labels, so older rows and snapshots stay
 * readable.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_TYPES_H
#define BIFANG_PG_INGEST_MIRROR_TYPES_H

#include "postgres.h"

#include "pg/ddl/tables/redefine.h"
#include "pg/ingest/capture/set.h"

/* Creates and alters the enums and collations that the columns of a schema's mirror need. */
extern void bifang_types_provide(const BifangMirrorSet *set, BifangMirror *m, Jsonb *json);
/* Returns false if that would have nothing to do. */
extern bool bifang_types_may_change(const BifangMirrorSet *set, const BfSourceShape *shape);
/* `had` is the column's type so far, or InvalidOid. */
extern BifangColumnType
bifang_mirror_type(const BifangMirrorSet *set, const BfSourceColumn *c, bool is_key, Oid had);
/* The built-in type for a column of this database whose own type is in the way of a command. */
extern BifangColumnType bifang_builtin_type(const BifangMirrorSet *set, const BfSourceColumn *c);
/* Returns the type itself if it is no array. */
extern Oid bifang_element_of(Oid typid);

/* enums.c */

/* The schema's copy of the enum, or else `had` if that has its labels. InvalidOid: neither is
 * there. */
extern Oid bifang_enum_find(Oid schema, const BfSourceType *type, Oid had);
/* `had` has stood for the type so far, or is InvalidOid. */
extern void bifang_enum_provide(Oid schema, const BfSourceColumn *c, Oid had);
/* Renames a copy that has the name which a table is to get. */
extern void bifang_enum_make_room(Oid schema, const char *name);

#endif
