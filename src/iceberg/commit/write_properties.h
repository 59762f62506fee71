/*
 * iceberg/commit/write_properties.h: how writes follow a table's format version and its write
 * properties (https://iceberg.apache.org/docs/latest/configuration/#write-properties).
 *
 * A setting is followed, or the write is refused with BF_ERR_UNSUPPORTED and the property's name.
 *
 *   format-version                    followed; version 1 has no delete files, so no DELETE or
 * UPDATE write.data.path                   followed where it is local write.object-storage.enabled
 * followed: files are spread over directories write.metadata.path               followed where the
 * current metadata file lies there write.format.default              parquet, else refused;
 * write.delete.format.default likewise write.parquet.compression-codec   followed, but for brotli
 * and lzo write.location-provider.impl      refused write.delete.mode                 copy-on-write
 * refuses DELETE; write.update.mode likewise write.wap.enabled                 as in Spark, a write
 * without a WAP id goes to main gc.enabled                        false refuses the expiry of
 * snapshots
 */
#ifndef BF_ICEBERG_COMMIT_WRITE_PROPERTIES_H
#define BF_ICEBERG_COMMIT_WRITE_PROPERTIES_H

#include "codec/codec.h"
#include "iceberg/table/table.h"

#define BF_ICE_DATA_PATH "write.data.path"
#define BF_ICE_METADATA_PATH "write.metadata.path"
#define BF_ICE_GC_ENABLED "gc.enabled"
/*
 * Table property that enables variant shredding. We set it to "true" when we add the table's first
 * variant column.
 */
#define BF_ICE_SHRED_VARIANTS "write.parquet.shred-variants"

/*
 * Checks that we can write new files as the table's properties demand. `only` restricts the check
 * to one property; NULL checks all.
 */
extern BfStatus
bf_ice_check_choices(BfArena *a, const BfIceTable *t, const char *only, BfError *err) BF_MUST_CHECK;
/* Checks that the table allows DELETE, or with `update` UPDATE, by means of delete files. */
extern BfStatus
bf_ice_check_row_changes(const BfIceMetadata *m, bool update, BfError *err) BF_MUST_CHECK;

/*
 * Returns the directory for new data and delete files. *key is the property that sets it, or NULL
 * for the default, the table's directory `data`.
 */
extern BfStatus bf_ice_data_dir(BfArena *a, const BfIceTable *t, const char **dir, const char **key,
								BfError *err) BF_MUST_CHECK;
extern BfStatus
bf_ice_parquet_codec(const BfIceMetadata *m, BfCodec *out, BfError *err) BF_MUST_CHECK;

/*
 * True if the table's property asks for a short snapshot history, and the table allows it: its
 * format version is at least 2, no outside catalog owns it, and gc.enabled is not false.
 */
extern bool bf_ice_has_short_history(const BfIceMetadata *m);

#endif
