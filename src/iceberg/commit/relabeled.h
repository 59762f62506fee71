/*
 * iceberg/commit/relabeled.h: the snapshots that are older than the new name of an enum's label.
 *
 * Rows store the names of labels, so a rename writes them again. The table property
 * bifang.relabeled-ms has the timestamp of main's first snapshot with the newest names.
 */
#ifndef BF_ICEBERG_COMMIT_RELABELED_H
#define BF_ICEBERG_COMMIT_RELABELED_H

#include "iceberg/table/table.h"

/* Records that main's head has the newest names. *metadata_path = NULL: nothing has changed. */
extern BfStatus bf_ice_note_relabeled(BfArena *a, const BfIceTable *t, const char **metadata_path,
									  BfError *err) BF_MUST_CHECK;
/* Is the point a past state that may have former names? */
extern bool bf_ice_has_former_labels(const BfIceMetadata *m, const BfIcePoint *at);

#endif
