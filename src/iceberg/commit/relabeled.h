/*
 * iceberg/commit/relabeled.h: tracks which snapshots predate the rename of an enum label.
 *
 * Rows store the names of labels, so a rename writes them again. The table property
 * bifang.relabeled-ms has the timestamp of main's first snapshot with the newest names.
 */
#ifndef BF_ICEBERG_COMMIT_RELABELED_H
#define BF_ICEBERG_COMMIT_RELABELED_H

#include "iceberg/table/table.h"

/*
 * Records that main's head has the current enum labels. *metadata_path is NULL if nothing changed.
 */
extern BfStatus bf_ice_note_relabeled(BfArena *a, const BfIceTable *t, const char **metadata_path,
									  BfError *err) BF_MUST_CHECK;
/* True if `at` is a past state whose rows may have enum labels from before a rename. */
extern bool bf_ice_has_former_labels(const BfIceMetadata *m, const BfIcePoint *at);

#endif
