/*
 * pg/ingest/capture/shape.h: reads a shape (mirror/shape.h) from the jsonb that describe.h gives,
 * and that a mirror stores.
 */
#ifndef BIFANG_PG_INGEST_CAPTURE_SHAPE_H
#define BIFANG_PG_INGEST_CAPTURE_SHAPE_H

#include "postgres.h"

#include "mirror/shape.h"
#include "nodes/pg_list.h"
#include "nodes/value.h"
#include "utils/jsonb.h"

#include "pg/ingest/capture/message.h"

/* Parses a shape. None of its columns has a target yet. */
extern BfSourceShape *bifang_shape_parse(Jsonb *json);
/* A member of a JSON object as text; NULL if it is null. */
extern char *bifang_shape_member(Jsonb *json, const char *key);
extern BfSourceCollation bifang_shape_parse_collation(Jsonb *json);
extern bool bifang_json_equal(const Jsonb *a, const Jsonb *b);

extern List *bifang_shape_leaf_oids(const BfSourceShape *shape);
/* Converts a list of integers or of OIDs. */
extern BfSourceIds bifang_source_ids(const List *list);
/* Raises if the table cannot be mirrored. */
extern void bifang_shape_check(const BfSourceShape *shape);

#endif
