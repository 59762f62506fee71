/*
 * pg/rest/load.h: a table's metadata as an answer.
 */
#ifndef BIFANG_PG_REST_LOAD_H
#define BIFANG_PG_REST_LOAD_H

#include "pg/rest/privileges.h"

/* Answers with the protocol's LoadTableResult for the table's current state. */
extern void bifang_rest_put_table(BifangRest *r, const BifangRestTable *t);
/* The same for metadata in memory, which the role may change. `metadata_path` is NULL for a staged
 * table. `table_dir` is NULL in the answer to a commit, which has no credentials. */
extern void bifang_rest_put_metadata(BifangRest *r, const BfIceMetadata *m,
									 const char *metadata_path, const char *table_dir);
/* Makes the directories of a local table in which engines write. */
extern BfStatus bifang_rest_make_directories(const char *table_dir, int file_mode, BfError *err);
/* The current metadata file as other engines see it, without the private branch. */
extern BfIceMetadata *bifang_rest_public_metadata(const BifangRest *r, const BifangTable *t);

#endif
