/*
 * lake/maintain/own_commits.h: finds evidence of our own earlier commits in a table's metadata.
 */
#ifndef BF_LAKE_MAINTAIN_OWN_COMMITS_H
#define BF_LAKE_MAINTAIN_OWN_COMMITS_H

#include "iceberg/table/table.h"

/* Have we ever committed rows to the table, or given it a hidden (private) branch bifang? */
extern bool bf_has_our_commits(const BfIceMetadata *m);
/*
 * True if our local copy of an outside catalog's table has a snapshot with deletes that the catalog
 * lacks. Such a snapshot may have to be written again from its changes.
 */
extern bool bf_has_undelivered_deletes(const BfIceMetadata *m);
/*
 * True if the data file was added by a commit of ours that the outside catalog lacks. A
 * compaction's files do not count, because they have other engines' rows too.
 */
extern bool bf_file_is_undelivered(const BfIceMetadata *m, const BfIceDataFile *f);

#endif
