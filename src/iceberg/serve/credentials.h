/*
 * iceberg/serve/credentials.h: the keys that a client of the REST catalog gets for a table's files.
 *
 * They cover the files that manifests list, and none of our own state.
 */
#ifndef BF_ICEBERG_SERVE_CREDENTIALS_H
#define BF_ICEBERG_SERVE_CREDENTIALS_H

#include "store/s3/vend.h"

extern BfS3Scope bf_ice_serve_scope(bool may_write);
/* The JSON object with the keys as a client's configuration. `renewal_path` may be NULL. */
extern BfStatus
bf_ice_serve_credentials(BfArena *a, const BfS3Vended *keys, const BfStoreSettings *s,
						 const char *renewal_path, const char **out, BfError *err) BF_MUST_CHECK;

#endif
