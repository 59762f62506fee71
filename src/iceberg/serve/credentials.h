/*
 * iceberg/serve/credentials.h: the keys that a client of the REST catalog gets for a table's files.
 *
 * They cover the files that manifests list, and none of our own state.
 */
#ifndef BF_ICEBERG_SERVE_CREDENTIALS_H
#define BF_ICEBERG_SERVE_CREDENTIALS_H

#include "store/s3/vend.h"

/* Returns the paths within a table that vended credentials may read and write. */
extern BfS3Scope bf_ice_serve_scope(bool may_write);
/*
 * Formats vended S3 credentials as the JSON object of a client's configuration. `renewal_path` is
 * the endpoint that refreshes them, or NULL.
 */
extern BfStatus
bf_ice_serve_credentials(BfArena *a, const BfS3Vended *keys, const BfStoreSettings *s,
						 const char *renewal_path, const char **out, BfError *err) BF_MUST_CHECK;

#endif
