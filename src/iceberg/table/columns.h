/*
 * iceberg/table/columns.h: a table's columns at a point in its history, for readers whose list of
 * columns is fixed.
 *
 * Reading the past uses the snapshot's schema (https://iceberg.apache.org/spec/), but who reads has
 * columns of other times too. What counts is the field id:
 *
 *   a column has                the snapshot's schema has    it is
 *   a field id                  the id                       that column, whatever its name was
 *   no field id, a name         the name                     that column, as every engine says
 *   no field id, a name         not the name, but the id     that column under its name of then
 *                               that another schema gives
 *                               the name
 *   an id or a name of another  not the id                   NULL, also where an initial default
 *   schema                                                   exists: the column was not there
 *   neither                     -                            unknown
 *
 * Other schemas are asked in this order: the current one, then the others from the newest. Names
 * that differ only by case are taken where just one does.
 *
 * The present and branches have the current schema alone: what it lacks is unknown.
 */
#ifndef BF_ICEBERG_COLUMNS_H
#define BF_ICEBERG_COLUMNS_H

#include "iceberg/table/table.h"

/* A dropped column that an earlier partition spec still needs stays in the schema. It is optional,
 * has this name with its id behind it, and its values mean nothing. */
#define BF_ICE_RETIRED_NAME "bifang_dropped_"

extern bool bf_ice_is_retired(const BfField *f);

/* A property with a field's id behind it. The field has taken the place of one with another type,
 * in which earlier snapshots have the column's values. The value is the sequence number of the last
 * of those snapshots. */
#define BF_ICE_REPLACED_KEY "bifang.replaced-after."
/* A property with the time of the last such replacement, in milliseconds. */
#define BF_ICE_REPLACED_AT_KEY "bifang.replaced-at-ms"

/* That number, or -1 if the field has replaced none. */
extern int64_t bf_ice_replaced_after(const BfIceMetadata *m, int32_t field_id);
/* Has that earlier schema the field's column in another field? True if that is not known. */
extern bool bf_ice_had_other_field(const BfIceMetadata *m, const BfSchema *then, int32_t field_id);
/* Has a field of `now` taken the place of one of `then` that had another type? This needs no
 * property, which other databases do not see. `then` may be NULL. */
extern bool
bf_ice_column_was_retyped(const BfIceMetadata *m, const BfSchema *then, const BfSchema *now);

/* A property. All rows were written again when this was the last field id, so all files have the
 * fields up to it. */
#define BF_ICE_REWRITTEN_KEY "bifang.rewritten-with-field-id"
/* A property with the sequence number of that rewrite's last snapshot on main. */
#define BF_ICE_REWRITTEN_AT_KEY "bifang.rewritten-at"

/* Has every schema the field, or were all rows written again after it was added? */
extern bool bf_ice_all_files_have(const BfIceMetadata *m, int32_t field_id);

/* The greater sequence number of the heads of main and of the branch bifang; -1 if both are
 * missing. */
extern int64_t bf_ice_last_head_sequence(const BfIceMetadata *m);

/* The name of a branch other than main and bifang, or NULL. Such a branch is read with the current
 * schema, but no rewrite reaches its files. */
extern const char *bf_ice_other_branch(const BfIceMetadata *m);

/* The columns of p->schema, first and in its order, then what it lacks of other schemas. Those have
 * ids that no file has, so that readers find NULLs everywhere. The result may be p->schema; else
 * its fields are new in `a` and what they point to belongs to the table. */
extern BfStatus bf_ice_point_columns(BfArena *a, const BfIceTable *t, const BfIcePoint *p,
									 const BfSchema **out, BfError *err) BF_MUST_CHECK;
/* Index in `columns`, made for the point; -1 = unknown. id 0 = none, then the name counts. */
extern int32_t bf_ice_column_find(const BfIceTable *t, const BfIcePoint *p, const BfSchema *columns,
								  int32_t id, const char *name);

/* The column that a field of any schema is in, in its newest type: the field itself, or for a
 * member of structs those structs with nothing else in them, made in `a`. A field in a list or map
 * gives that column as it is. *out = NULL: no schema has the id. */
extern BfStatus bf_ice_key_column(BfArena *a, const BfIceMetadata *m, int32_t field_id,
								  const BfField **out, BfError *err) BF_MUST_CHECK;

#endif
