/*
 * pg/rest/rebase.h: puts an engine's commit on top of the flushes that came after its load.
 */
#ifndef BIFANG_PG_REST_REBASE_H
#define BIFANG_PG_REST_REBASE_H

#include "pg/rest/internal.h"

#include "iceberg/serve/rebase.h"

/*
 * Writes the request's snapshots again, and returns the request that commits them. The caller has
 * locked the table's pointer, and `store` is the one to write to. Refuses the request with the text
 * of `conflict` if its snapshots cannot move.
 */
extern const json_t *bifang_rest_rebase(BifangRest *r, const BifangTable *t, BfStore *store,
										BfIceRebase *rebase, const BfError *conflict);

#endif
