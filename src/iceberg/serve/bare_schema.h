/*
 * iceberg/serve/bare_schema.h: DuckDB's ALTER TABLE sends a schema without the comments and the
 * identifier fields. It cannot mean to remove them, so the catalog puts them back.
 *
 * DuckDB also takes the current schema's id plus one for the next schema, and fails if that id is
 * in use. So its schemas always get a new id, also when a change restores an earlier schema.
 */
#ifndef BF_ICEBERG_SERVE_BARE_SCHEMA_H
#define BF_ICEBERG_SERVE_BARE_SCHEMA_H

#include "iceberg/serve/serve.h"

/* Completes a commit's `updates`, and the schemas that they add from the current one of `base`. */
BfStatus bf_ice_serve_complete_schemas(const BfIceMetadata *base, json_t *updates, BfError *err);

#endif
