/*
 * iceberg/spec/identifier.h: the fields that identify a table's rows
 * (https://iceberg.apache.org/spec/#identifier-field-ids).
 */
#ifndef BF_ICEBERG_IDENTIFIER_H
#define BF_ICEBERG_IDENTIFIER_H

#include "iceberg/spec/metadata.h"

#define BF_ICE_IDENTIFIER_MAX 32

typedef struct BfIceIdentifier
{
	int32_t n;
	int32_t ids[BF_ICE_IDENTIFIER_MAX];
} BfIceIdentifier;

/*
 * Returns the identifier fields of the current schema. A list that is too long, or is no list of
 * field ids, counts as empty.
 */
extern BfIceIdentifier bf_ice_identifier(const BfIceMetadata *m);
/* True if any of the schemas, also an earlier one, has identifier fields. */
extern bool bf_ice_has_had_identifier(const BfIceMetadata *m);
/* True if both have the same fields, in any order, because other engines keep them as a set. */
extern bool bf_ice_identifier_equal(const BfIceIdentifier *a, const BfIceIdentifier *b);

#endif
