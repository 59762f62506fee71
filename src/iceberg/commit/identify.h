/*
 * iceberg/commit/identify.h: commits that give a table identifier fields (spec/identifier.h).
 */
#ifndef BF_ICEBERG_IDENTIFY_H
#define BF_ICEBERG_IDENTIFY_H

#include "iceberg/commit/commit.h"
#include "iceberg/spec/identifier.h"

/*
 * Creates a table like bf_ice_create, with identifier fields, from a schema that has its field ids.
 * The identifier's fields must be required.
 */
extern BfStatus
bf_ice_create_identified(BfArena *a, BfStore *store, const char *dir, const char *location,
						 const BfSchema *schema, const BfIceIdentifier *identifier,
						 const BfIceSpec *spec, const BfIceProperties *properties,
						 const char **metadata_path, BfError *err) BF_MUST_CHECK;
/*
 * Makes the given top-level fields required, and the identifier fields of the current schema. An
 * empty list removes the identifier. The caller ensures that the fields have no NULLs.
 */
extern BfStatus
bf_ice_set_identifier(BfArena *a, const BfIceTable *t, const BfIceIdentifier *identifier,
					  const char **metadata_path, BfError *err) BF_MUST_CHECK;

/* Sets or removes "identifier-field-ids" in the JSON of a schema. Only for this folder. */
extern BfStatus
bf_ice_identify_schema(void *schema, const BfIceIdentifier *identifier, BfError *err) BF_MUST_CHECK;

#endif
