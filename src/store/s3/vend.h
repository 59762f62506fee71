/*
 * store/s3/vend.h: temporary keys for a part of one directory, which are handed to another program.
 *
 * They come from STS's AssumeRole with an inline session policy, so they can do only what both the
 * policy and the store's own credentials allow.
 */
#ifndef BF_STORE_S3_VEND_H
#define BF_STORE_S3_VEND_H

#include "store/store.h"

/* The paths that vended keys may access. Each member is a NULL-terminated list of patterns below
 * the directory, with `*` for any text. NULL is an empty list. The keys can also list the
 * directory; without `writable`, only its data/ and metadata/. */
typedef struct BfS3Scope
{
	const char *const *readable; /* paths that may be read; must not be empty */
	const char *const *writable;
	/* Paths that may not be written, but may be deleted if `writable` has them. */
	const char *const *never_put;
	const char *const *denied; /* paths with no access; overrides the other lists */
} BfS3Scope;

/* The temporary keys and S3 settings with which a client reaches the directory. */
typedef struct BfS3Vended
{
	const char *access_key_id; /* the temporary key's id; NULL if no keys were issued */
	const char *secret_access_key;
	const char *session_token;
	int64_t expires_us; /* expiry of the keys, as Unix time */
	const char *region;
	bool is_path_style;
} BfS3Vended;

/* Issues temporary keys that are limited to `scope` within `dir`. Issues none unless the directory
 * is in S3 and the store's credentials have s3_vend_keys. Keys are cached for the first half of
 * their life. */
extern BfStatus bf_s3_vend(BfArena *a, BfStore *store, const char *dir, const BfS3Scope *scope,
						   BfS3Vended *out, BfError *err) BF_MUST_CHECK;

/* Builds the session policy for a scope, as JSON. `partition` is "aws" or another AWS partition, or
 * NULL for a store that is only S3-compatible. Such a store cannot escape wildcards, so a directory
 * with a wildcard in its name is BF_ERR_UNSUPPORTED there. */
extern BfStatus bf_s3_policy(BfArena *a, const BfUri *dir, const char *partition,
							 const BfS3Scope *scope, const char **out, BfError *err) BF_MUST_CHECK;

#endif
