/*
 * pg/ingest/capture/shape.h: reads and checks the stored definitions of a source's tables.
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_SHAPE_H
#define BIFANG_PG_INGEST_CAPTURE_SHAPE_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "utils/jsonb.h"

#include "mirror/shape.h"

/*
 * Parses a source table's definition from jsonb. Its columns are not mapped to the mirror's yet
 * (`target` is 0).
 */
extern BfSourceShape *bifang_shape_parse(Jsonb *json);
/* Returns a scalar member of a JSON object as text, or NULL if it is null or missing. */
extern char *bifang_shape_member(Jsonb *json, const char *key);
/*
 * Returns a copy of a source table's jsonb definition, with `key` of the column at `position` set
 * to the JSON `value`.
 */
extern Datum bifang_shape_with(Datum stored, int position, const char *key, const char *value);
extern bool bifang_json_equal(const Jsonb *a, const Jsonb *b);

extern List *bifang_shape_leaf_oids(const BfSourceShape *shape);
/* Converts a List of integers or OIDs to a BfSourceIds. */
extern BfSourceIds bifang_source_ids(const List *list);
/* Raises if the table cannot be mirrored. */
extern void bifang_shape_check(const BfSourceShape *shape);

#endif
