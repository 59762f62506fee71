/*
 * options/maintenance.h: what the option lake_maintenance means for a table.
 */
#ifndef BF_OPTIONS_MAINTENANCE_H
#define BF_OPTIONS_MAINTENANCE_H

#include "iceberg/spec/shared.h"
#include "options/words.h"

/* Do we compact the table, expire its snapshots and remove its files? Only local copies can opt
 * out. */
extern bool bf_table_is_maintained(BfMaintenance option, const BfIceMetadata *m);

#endif
