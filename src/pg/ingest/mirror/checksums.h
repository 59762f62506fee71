/*
 * pg/ingest/mirror/checksums.h: counts and sums of row hashes, for ranges of the keys' hashes.
 *
 * The source's rows are added and the mirror's subtracted, so a range whose rows are equal ends at
 * zero. Another server computes its sums itself, and sends no rows. Its hashes differ from ours if
 * a value was converted on its way, so a range that is not zero proves no difference.
 */
#ifndef BIFANG_PG_INGEST_MIRROR_CHECKSUMS_H
#define BIFANG_PG_INGEST_MIRROR_CHECKSUMS_H

#include "postgres.h"

#include "pg/dml/apply/key_values.h"
#include "pg/ingest/mirror/run.h"

typedef struct BifangChecksums BifangChecksums;

/* `keys` describes the mirror, to whose columns those of the shape must be mapped. */
extern BifangChecksums *
bifang_checksums_new(const BfSourceShape *shape, const BifangKeyColumns *keys);
/* Adds a row of the mirror's type with the `sign` 1, or subtracts it with -1. */
extern void bifang_checksums_add(BifangChecksums *s, TupleTableSlot *row, int sign);
/* Adds all rows of these leaves of another server, under its open snapshot. */
extern void bifang_checksums_add_remote(BifangChecksums *s, const BifangRun *r, const List *leaves);
/* True if all ranges are zero. */
extern bool bifang_checksums_agree(const BifangChecksums *s);
/* True if the row belongs to a range that is not zero. */
extern bool bifang_checksums_doubt(BifangChecksums *s, TupleTableSlot *row);

#endif
