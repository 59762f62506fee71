/*
 * iceberg/serve/name_mapping.h: the name mapping that comes with files which lack field ids.
 *
 * An engine that adds such files to a table without a name mapping also sets one, in which each
 * field has just its current name. That mapping is part of adding the rows, and needs no more
 * privileges. Every other mapping changes the table's definition.
 */
#ifndef BF_ICEBERG_SERVE_NAME_MAPPING_H
#define BF_ICEBERG_SERVE_NAME_MAPPING_H

#include "iceberg/spec/metadata.h"

/* Returns true if the property gives `base` that first mapping. `base` may be NULL. */
extern bool bf_ice_is_first_name_mapping(BfArena *a, const BfIceMetadata *base, const char *key,
										 const char *value);

#endif
