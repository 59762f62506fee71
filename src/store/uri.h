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
	const char *text;	   /* the whole URI or path, for messages; borrowed */
	const char *scheme;	   /* the scheme in lower case; "" for a local path */
	const char *authority; /* the bucket, container@account or host:port; "" for a local path */
	/* The path without its first slash, perhaps empty; a local path is kept whole. */
	const char *key;
	/* The HTTP protocol of the URI's driver (driver.h). store.c sets it; bf_uri_parse leaves it
	 * NULL. */
	const struct BfProtocol *protocol;
} BfUri;

/* Does the name begin with a scheme and "://"? */
extern bool bf_is_uri(const char *name);
/* Splits a URI or local path into its parts. A URI without an authority is BF_ERR_VALUE. */
extern BfStatus bf_uri_parse(BfArena *a, const char *name, BfUri *out, BfError *err) BF_MUST_CHECK;

#endif
