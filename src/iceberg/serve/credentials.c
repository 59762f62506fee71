/*
 * iceberg/serve/credentials.c: see credentials.h.
 */
#include "iceberg/serve/credentials.h"

#include <string.h>

#include "base/text.h"
#include "iceberg/table/private.h"

#define CONFIG_BYTES_MAX ((size_t) 1 << 30)

/* The files of a direct load stay in the private directory when a snapshot takes them in, and a
 * migrated table has its files anywhere. Nothing else of ours is Parquet. The first pattern
 * stands for data/ and metadata/, also those below _copies, which a restored server writes before
 * its adoption. */
static const char *const readable[] = {"*data/*", "*.parquet", NULL};
static const char *const writable[] = {"data/*", "metadata/*", NULL};
/* A commit is checked, so it must be the only way to change the metadata. */
static const char *const never_put[] = {"metadata/*.metadata.json", NULL};
/* Where release 0.4 kept our state. */
static const char *const denied[] = {"*metadata/" BF_ICE_PRIVATE_PREFIX "*", NULL};

BfS3Scope
bf_ice_serve_scope(bool may_write)
{
	return (BfS3Scope){readable, may_write ? writable : NULL, may_write ? never_put : NULL, denied};
}

/* Leaves out a member without a value. */
static BfStatus
put_member(BfBuffer *object, const char *key, const char *value, BfError *err)
{
	if (value == NULL)
		return BF_OK;
	BF_TRY(bf_buffer_printf(object, err, "%c\"%s\":", object->len == 0 ? '{' : ',', key));
	return bf_text_json(object, (BfView){(const uint8_t *) value, (uint32_t) strlen(value)},
						BF_JSON_REPAIR, err);
}

/* ClickHouse doubles the table's path after an endpoint that does not end with a slash. */
static BfStatus
put_endpoint(BfArena *a, BfBuffer *object, const char *endpoint, BfError *err)
{
	if (endpoint != NULL && *endpoint != '\0' && endpoint[strlen(endpoint) - 1] != '/')
		BF_TRY_PTR(a, endpoint, bf_arena_printf(a, "%s/", endpoint), err);
	return put_member(object, "s3.endpoint", endpoint, err);
}

/* A customer's key is a secret of the user mapping, so it is not passed on. */
static BfStatus
put_encryption(BfBuffer *object, const BfStoreSettings *s, BfError *err)
{
	if (s->s3_sse == NULL)
		return BF_OK;
	BF_TRY(put_member(object, "s3.sse.type", strcmp(s->s3_sse, "AES256") == 0 ? "s3" : "kms", err));
	return put_member(object, "s3.sse.key", s->s3_sse_kms_key_id, err);
}

BfStatus
bf_ice_serve_credentials(BfArena *a, const BfS3Vended *keys, const BfStoreSettings *s,
						 const char *renewal_path, const char **out, BfError *err)
{
	const char *expires_ms;
	BfBuffer *object;

	BF_TRY_PTR(a, expires_ms, bf_arena_printf(a, "%lld", (long long) (keys->expires_us / 1000)),
			   err);
	BF_TRY(bf_buffer_new(a, CONFIG_BYTES_MAX, &object, err));
	BF_TRY(put_member(object, "s3.access-key-id", keys->access_key_id, err));
	BF_TRY(put_member(object, "s3.secret-access-key", keys->secret_access_key, err));
	BF_TRY(put_member(object, "s3.session-token", keys->session_token, err));
	BF_TRY(put_member(object, "s3.session-token-expires-at-ms", expires_ms, err));
	BF_TRY(put_endpoint(a, object, s->s3_endpoint, err));
	BF_TRY(put_member(object, "s3.path-style-access", keys->is_path_style ? "true" : "false", err));
	/* Java's name of the region, and PyIceberg's. */
	BF_TRY(put_member(object, "client.region", keys->region, err));
	BF_TRY(put_member(object, "s3.region", keys->region, err));
	BF_TRY(put_member(object, "client.refresh-credentials-endpoint", renewal_path, err));
	BF_TRY(put_encryption(object, s, err));
	BF_TRY(bf_text_put(object, "}", err));
	return bf_text_end(object, out, err);
}
