/*
 * iceberg/table/former.h: columns as a table's earlier schemas had them.
 */
#ifndef BF_ICEBERG_TABLE_FORMER_H
#define BF_ICEBERG_TABLE_FORMER_H

#include "iceberg/spec/metadata.h"

/*
 * Returns the column with this field id, or if that is 0 with this name, from the newest schema
 * that has it. Returns NULL if no schema does.
 */
extern const BfField *
bf_ice_former_column(const BfIceMetadata *m, int32_t field_id, const char *name);
extern bool bf_ice_column_had_name(const BfIceMetadata *m, int32_t field_id, const char *name);

#endif
