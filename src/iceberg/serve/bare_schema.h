/*
 * iceberg/serve/bare_schema.h: DuckDB's ALTER TABLE sends a schema without the comments and the
 * identifier fields. It cannot mean to remove them, so the catalog puts them back.
 */
#ifndef BF_ICEBERG_SERVE_BARE_SCHEMA_H
#define BF_ICEBERG_SERVE_BARE_SCHEMA_H

#include "iceberg/serve/serve.h"

/* Completes the schemas that a commit's `updates` add, from the current schema of `base`. */
BfStatus bf_ice_serve_complete_schemas(const BfIceMetadata *base, json_t *updates, BfError *err);

#endif
