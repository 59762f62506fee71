/*
 * lake/maintain/traces.h: what a table's metadata says about our earlier work on it.
 */
#ifndef BF_LAKE_MAINTAIN_TRACES_H
#define BF_LAKE_MAINTAIN_TRACES_H

#include "iceberg/table/table.h"

/* Have we ever committed rows to it, or given it a private branch? */
extern bool bf_has_our_commits(const BfIceMetadata *m);
/* Does a local copy have a snapshot with deletes that its catalog lacks? Such a snapshot may have
 * to be written again from its changes. */
extern bool bf_has_undelivered_deletes(const BfIceMetadata *m);
/* Did one of our commits that the catalog lacks add the data file? A compaction's files do not
 * count, because they have other engines' rows too. */
extern bool bf_file_is_undelivered(const BfIceMetadata *m, const BfIceDataFile *f);

#endif
