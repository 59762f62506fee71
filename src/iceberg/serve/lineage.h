/*
 * iceberg/serve/lineage.h: fills the gaps in main's recent history with archived snapshots.
 *
 * An incremental reader walks from main's head to the snapshot at which it stopped. The metadata
 * file of a busy table lists only the last minutes of that walk, and the archive (table/archive.h)
 * has the rest. The catalog's answers have both:
 *
 *     the file                       a2          barrier <- a4      `overwrite`
 *     the archive   barrier <- a1          a3
 *     the answer    barrier <- a1 <- a2 <- a3 <- barrier <- a4      `overwrite`, `replace`
 *
 * So a new stream still fails where the history begins, and a running one passes the filled gap.
 */
#ifndef BF_ICEBERG_SERVE_LINEAGE_H
#define BF_ICEBERG_SERVE_LINEAGE_H

#include "iceberg/table/archive.h"

/* The state of a walk from main's head back to a horizon. */
typedef struct BfIceLineage
{
	const BfIceMetadata *metadata; /* borrowed */
	BfIceHorizon horizon;
	int64_t wanted_id;		  /* the next ancestor, which the metadata lacks; -1 at the end */
	int64_t passed_sequence;  /* of the last snapshot that the walk has passed */
	int64_t oldest_sequence;  /* main's snapshots before this one have expired */
	int64_t barrier_sequence; /* of the barrier that stops new streams; 0 if none has to */
	BfBuffer *found;		  /* BfIceArchived, the newest first */
} BfIceLineage;

/* Walks main's ancestors up to the first one that the metadata lacks. */
extern BfStatus bf_ice_lineage_begin(BfArena *a, const BfIceMetadata *m, BfIceHorizon horizon,
									 BfIceLineage *out, BfError *err) BF_MUST_CHECK;
/*
 * Offers the walk an archived snapshot, whose JSON it borrows. The caller offers them from the
 * newest to the oldest, until wanted_id is -1.
 */
extern BfStatus
bf_ice_lineage_offer(BfIceLineage *l, const BfIceArchived *archived, BfError *err) BF_MUST_CHECK;
/* Returns the number of archived snapshots that the walk has taken. */
extern size_t bf_ice_lineage_count(const BfIceLineage *l);
/* Returns the i-th of the archived snapshots that the walk has taken, the oldest first. */
extern const BfIceArchived *bf_ice_lineage_at(const BfIceLineage *l, size_t i);

/*
 * Returns the JSON text of `m` with the walk's snapshots, whose summaries lack our own keys. `m` is
 * the walk's metadata as engines see it.
 */
extern BfStatus bf_ice_lineage_text(BfArena *a, const BfIceLineage *l, const BfIceMetadata *m,
									BfView *out, BfError *err) BF_MUST_CHECK;
/* Returns the walk's metadata as if the walk's snapshots had never been thinned. */
extern BfStatus bf_ice_lineage_restore(BfArena *a, const BfIceLineage *l, BfIceMetadata **out,
									   BfError *err) BF_MUST_CHECK;

#endif
