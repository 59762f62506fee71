/*
 * iceberg/serve/confine.h: checks that a commit references only files in the table's directory.
 *
 * A reader opens whatever a manifest names. A writer who could name another table's file would get
 * that table's rows.
 */
#ifndef BF_ICEBERG_CONFINE_H
#define BF_ICEBERG_CONFINE_H

#include "iceberg/table/table.h"

/*
 * Finds a file outside the table's directory that a commit adds. Reads the manifests that `next`
 * adds to `base`, which is NULL for a new table. *outside gets the recorded path of a file that
 * they bring in from elsewhere, or NULL. Such a file is never opened. The base's write.data.path
 * and write.metadata.path count as part of the directory, and a file that the snapshot's parent has
 * already is not brought in. New statistics files count too.
 */
extern BfStatus
bf_ice_serve_find_outside(BfArena *a, const BfLocation *location, const BfIceMetadata *base,
						  BfIceMetadata *next, const char **outside, BfError *err) BF_MUST_CHECK;

#endif
