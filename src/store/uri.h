/*
 * store/uri.h: the names of files.
 *
 *   /srv/lake/t/data/x.parquet                      a local path
 *   s3://bucket/lake/t/data/ts=10%3A00/x.parquet    scheme, authority, key
 *   abfss://container@account.dfs.core.windows.net/lake/t
 *
 * A key is literal, as in Hadoop's Path: `%3A`, `+`, `?` and `#` are characters of the name.
 */
#ifndef BF_STORE_URI_H
#define BF_STORE_URI_H

#include "base/bytes.h"

typedef struct BfUri
{
	const char *text;	   /* borrowed: the whole name, for messages */
	const char *scheme;	   /* in lower case; "" for a local path */
	const char *authority; /* the bucket, container@account or host:port; "" for a local path */
	const char *key;	   /* without the first slash, perhaps empty; a local path as it is */
	/* Of the driver that the store has found for it (driver.h); NULL from bf_uri_parse. */
	const struct BfProtocol *protocol;
} BfUri;

/* Does the name begin with a scheme and "://"? */
extern bool bf_is_uri(const char *name);
/* BF_ERR_VALUE for a URI without authority. */
extern BfStatus bf_uri_parse(BfArena *a, const char *name, BfUri *out, BfError *err) BF_MUST_CHECK;

#endif
