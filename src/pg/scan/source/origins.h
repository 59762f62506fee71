/*
 * pg/scan/source/origins.h: a flush or a compaction tells the aggregate cache where the rows of its
 * data files come from (lake/maintain/file_origins.h).
 *
 * The note is an entry of that cache. Where it is missing, as on a standby, a query reads the file.
 */
#ifndef BIFANG_PG_SCAN_SOURCE_ORIGINS_H
#define BIFANG_PG_SCAN_SOURCE_ORIGINS_H

#include "postgres.h"

#include "iceberg/commit/commit.h"
#include "lake/maintain/file_origins.h"

/* For a job with these inputs, in the current memory context. NULL: the cache is off. */
extern BfFileOrigins *bifang_origins_begin(const BfInputs *inputs);
/* Stores the origins of the next file that the job has written. */
extern void bifang_origins_put(BfFileOrigins *origins, const BfIceTable *t, const BfIceNewFile *f);
/* Returns the number of a file's known origins, and palloc's them. */
extern int32 bifang_origins_get(const BfIceTable *t, const BfIceDataFile *f, BfFileOrigin **out);

#endif
