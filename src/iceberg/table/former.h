/*
 * iceberg/table/former.h: columns as a table's earlier schemas had them.
 */
#ifndef BF_ICEBERG_TABLE_FORMER_H
#define BF_ICEBERG_TABLE_FORMER_H

#include "iceberg/spec/metadata.h"

/* The column that had that id, or with 0 that name, in the newest schema that has one; NULL = none
 * had. */
extern const BfField *
bf_ice_former_column(const BfIceMetadata *m, int32_t field_id, const char *name);
extern bool bf_ice_column_had_name(const BfIceMetadata *m, int32_t field_id, const char *name);

#endif
