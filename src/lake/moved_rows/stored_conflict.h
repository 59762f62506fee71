/*
 * lake/moved_rows/stored_conflict.h: the conflicts of a local copy with its outside catalog, as
 * files.
 *
 * A process that finds a conflict is about to fail, so it stores the conflict in the local copy's
 * directory, and not in its transaction. The file is never removed. Its first line says what the
 * conflict depends on, and the rest is the reason.
 *
 *   metadata/_conflict.rows       change, writer slot, the other engine's sequence number
 *   metadata/_conflict.catalog    the name of the local copy's base
 *
 * The first file keeps the table stopped after the traces of the conflict have expired.
 */
#ifndef BF_LAKE_MOVED_ROWS_STORED_CONFLICT_H
#define BF_LAKE_MOVED_ROWS_STORED_CONFLICT_H

#include "iceberg/table/table.h"

#include "scan/change_row.h"

typedef struct BfRowConflict
{
	int64_t change_id;
	int64_t lane;
	int64_t sequence_number;
	const char *why; /* the reason; NULL: there is no conflict */
} BfRowConflict;

/*
 * Records in a file that another engine's commit conflicts with our delete or update. A directory
 * that cannot be written is no error.
 */
extern BfStatus bf_conflict_store_rows(BfArena *a, const BfIceTable *t, const BfRowConflict *c,
									   BfError *err) BF_MUST_CHECK;
extern BfStatus bf_conflict_store_catalog(BfArena *a, const BfIceTable *t, const char *why,
										  BfError *err) BF_MUST_CHECK;

/* Reads the stored row conflict. There is none if main was set back to before the other engine's
 * snapshot. */
extern BfStatus bf_conflict_of_rows(BfArena *a, const BfIceTable *t, BfRowConflict *out,
									BfError *err) BF_MUST_CHECK;
/*
 * Reads the reason of the stored conflict with the outside catalog. *why is NULL if there is none,
 * or if the catalog's last known state (the base) has changed since.
 */
extern BfStatus bf_conflict_of_catalog(BfArena *a, const BfIceTable *t, const char **why,
									   BfError *err) BF_MUST_CHECK;

/* True if the change can still be in conflict: it is unpublished, or its snapshot has not reached
 * the outside catalog. */
extern bool bf_conflict_is_unsettled(const BfIceMetadata *m, const BfChangeRow *c);

#endif
