/*
 * pg/rest/statements.h: an engine's statement keeps the state of its load until it commits.
 *
 * Iceberg for Java refreshes a table just before it commits, and refuses an UPDATE or MERGE if any
 * delete file has been added since the load, whichever rows that file deletes. Beside steady
 * updates the commit would never reach us. So under the URL /statements, a client's first two
 * refreshes of a table repeat that client's latest load, and the commit is rebased here, row by row
 * (rebase.h). Each later refresh is fresh, so retries and streams go on as usual.
 *
 * A client is known by its token. A load has the parameter "snapshots", which a refresh lacks. The
 * loads are rows of the unlogged table bifang.engine_load, which all instances of the program
 * share. A refresh that finds no row is fresh.
 */
#ifndef BIFANG_PG_REST_STATEMENTS_H
#define BIFANG_PG_REST_STATEMENTS_H

#include "pg/rest/internal.h"

/* Returns true if the request came through /statements. */
extern bool bifang_rest_is_of_statement(const BifangRest *r);
/* Returns the state that a refresh repeats, or NULL. Call it before any load opens the table. */
extern const BifangRestTable *bifang_rest_repeated_load(BifangRest *r, BifangName name);
/* Records the state with which a load is answered. */
extern void bifang_rest_record_load(const BifangRest *r, const BifangRestTable *t);
/* Forgets the client's load, because the answer to its commit has a later state. */
extern void bifang_rest_forget_load(const BifangRest *r, int64 table_id);

#endif
