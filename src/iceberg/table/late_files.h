/*
 * iceberg/table/late_files.h: files that an engine wrote before a column got another type, and
 * commits afterwards.
 *
 * Such a column is a new field, which those files lack, so their rows would have NULL in it. The
 * metrics of a manifest's entry tell which fields a file has, or else its own schema does. An
 * equality delete whose key has the former field would delete no row.
 *
 * We cannot read an ORC file's schema. Unless its metrics show the new field, such a file counts as
 * late for three days after the change.
 */
#ifndef BF_ICEBERG_LATE_FILES_H
#define BF_ICEBERG_LATE_FILES_H

#include "iceberg/table/table.h"

/*
 * Returns BF_ERR_CONFLICT if a snapshot that `next` adds to `old` has a file written before a
 * column changed its type, or a file that cannot be examined. It reads manifests only if a column
 * of `old` has replaced a field.
 */
extern BfStatus bf_ice_refuse_late_files(BfArena *a, const BfIceMetadata *old,
										 const BfIceTable *next, BfError *err) BF_MUST_CHECK;

#endif
