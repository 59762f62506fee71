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
/* `had` is the column's type so far, or InvalidOid. */
extern BifangColumnType
bifang_mirror_type(const BifangMirrorSet *set, const BfSourceColumn *c, bool is_key, Oid had);
/* The type that release 0.4 chose for the mirrors of a schema: a built-in one that Iceberg has, or
 * text. */
extern BifangColumnType bifang_portable_type(const BfSourceColumn *c, bool is_key);

/* enums.c */

/* The enum of the schema that has the source's name and labels, or else `had` if that has the
 * labels. InvalidOid: neither has. */
extern Oid bifang_enum_find(Oid schema, const BfSourceType *type, Oid had);
/* `had` has stood for the same type so far, perhaps under another name. */
extern void bifang_enum_provide(Oid schema, const BfSourceType *type, Oid had);

#endif
