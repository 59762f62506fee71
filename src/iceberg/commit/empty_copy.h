/*
 * iceberg/commit/empty_copy.h: a new table with the definition of another one.
 */
#ifndef BF_ICEBERG_EMPTY_COPY_H
#define BF_ICEBERG_EMPTY_COPY_H

#include "iceberg/table/table.h"

/*
 * Returns the properties for a table that takes over the rows of `m` in another directory. They are
 * those of `m` that say nothing of its files, snapshots or ledgers, and our own among `fresh`,
 * which a new table would get. The strings are borrowed.
 */
extern BfStatus
bf_ice_properties_of_copy(BfArena *a, const BfIceMetadata *m, const BfIceProperties *fresh,
						  BfIceProperties *out, BfError *err) BF_MUST_CHECK;
/* Writes the first metadata file of a table in `dir`. It has the format version, schemas, field
 * ids, partition specs and sort orders of `t`, a uuid of its own, and no snapshot. */
extern BfStatus bf_ice_create_empty_copy(BfArena *a, const BfIceTable *t, const char *dir,
										 const BfIceProperties *properties,
										 const char **metadata_path, BfError *err) BF_MUST_CHECK;

/*
 * Returns a table's definition as JSON in ASCII, for a dump. It has the members of the metadata
 * that give the format version, the current schema, partition spec and sort order, and the
 * properties that hold for a table with the same rows in new Parquet files.
 */
extern BfStatus
bf_ice_definition(BfArena *a, const BfIceMetadata *m, const char **out, BfError *err) BF_MUST_CHECK;
/*
 * Writes the first metadata file of a table in `dir` from such a text, which may come from anybody.
 * What a definition cannot have is ignored. Our own properties among `fresh` are added.
 */
extern BfStatus bf_ice_create_defined(BfArena *a, BfStore *store, const char *definition,
									  const char *dir, const BfIceProperties *fresh,
									  const char **metadata_path, BfError *err) BF_MUST_CHECK;

#endif
