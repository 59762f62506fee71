/*
 * pg/rest/history.h: the archived snapshots that engines see.
 */
#ifndef BIFANG_PG_REST_HISTORY_H
#define BIFANG_PG_REST_HISTORY_H

#include "postgres.h"

#include <jansson.h>

#include "iceberg/serve/lineage.h"

/* Returns the archived snapshots that an answer adds to the metadata, or NULL if there are none. */
extern const BfIceLineage *bifang_rest_lineage(BfArena *a, int64 table_id, const BfIceMetadata *m);
/*
 * If a commit's request names archived snapshots, replaces *base by metadata that lists them, and
 * returns them. Otherwise returns NULL.
 */
extern const BfIceLineage *
bifang_rest_restore(BfArena *a, int64 table_id, const json_t *request, const BfIceMetadata **base);
/* Deletes the result of bifang_rest_restore from the archive, after the pointer has moved. */
extern void bifang_rest_unarchive(int64 table_id, const BfIceLineage *restored);

#endif
