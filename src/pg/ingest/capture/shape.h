/*
 * pg/ingest/capture/shape.h: reads and checks the stored shapes of a source's tables.
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_SHAPE_H
#define BIFANG_PG_INGEST_CAPTURE_SHAPE_H

#include "postgres.h"

#include "nodes/pg_list.h"
#include "utils/jsonb.h"

#include "mirror/shape.h"

/* Parses a shape. None of its columns has a target yet. */
extern BfSourceShape *bifang_shape_parse(Jsonb *json);
/* A member of a JSON object as text; NULL if it is null. */
extern char *bifang_shape_member(Jsonb *json, const char *key);
/* Returns a stored shape in which a member of the column at that position has this JSON. */
extern Datum bifang_shape_with(Datum stored, int position, const char *key, const char *value);
extern bool bifang_json_equal(const Jsonb *a, const Jsonb *b);

extern List *bifang_shape_leaf_oids(const BfSourceShape *shape);
/* Converts a list of integers or of OIDs. */
extern BfSourceIds bifang_source_ids(const List *list);
/* Raises if the table cannot be mirrored. */
extern void bifang_shape_check(const BfSourceShape *shape);

#endif
