/*
 * maintain/traces.h: what a table's metadata says about our earlier work on it.
 */
#ifndef BF_MAINTAIN_TRACES_H
#define BF_MAINTAIN_TRACES_H

#include "iceberg/spec/metadata.h"

/* Have we ever committed rows to it, or given it a private branch? */
extern bool bf_has_our_commits(const BfIceMetadata *m);
/* Does a local copy have a snapshot with deletes that its catalog lacks? Such a snapshot may have
 * to be written again from its changes. */
extern bool bf_has_undelivered_deletes(const BfIceMetadata *m);

#endif
