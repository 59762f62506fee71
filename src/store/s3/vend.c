/*
 * store/s3/vend.c: see vend.h.
 */
#include "store/s3/vend.h"

#include "base/text.h"
#include "net/memo.h"
#include "store/s3/internal.h"
#include "store/s3/s3.h"

#define POLICY_BYTES_MAX 2048 /* of STS */
#define TEXT_BYTES_MAX ((size_t) 1 << 20)

/* ---- the policy ---- */

typedef struct Policy
{
	BfArena *arena;
	BfBuffer *text;
	const char *bucket; /* its ARN */
	const char *key;	/* of the directory */
} Policy;

/* A policy takes `*` and `?` for wildcards, and `${` for the start of a variable. */
static BfStatus
literal(BfArena *a, const char *name, bool can_escape, const char **out, BfError *err)
{
	BfBuffer *text;

	*out = name;
	if (!can_escape && (name[strcspn(name, "*?")] != '\0' || strstr(name, "${") != NULL))
		BF_FAIL(err, BF_ERR_UNSUPPORTED,
				"only Amazon S3 can limit keys to a location that has \"*\", \"?\" or \"${\"");
	if (!can_escape)
		return BF_OK;
	BF_TRY(bf_buffer_new(a, TEXT_BYTES_MAX, &text, err));
	for (const char *p = name; *p != '\0'; p++)
		BF_TRY(strchr("*?$", *p) != NULL ? bf_buffer_printf(text, err, "${%c}", *p)
										 : bf_buffer_append(text, p, 1, err));
	return bf_text_end(text, out, err);
}

static BfStatus
put_string(const Policy *p, const char *before, const char *text, BfError *err)
{
	if (text == NULL)
		return bf_arena_fail(p->arena, 0, err);
	BF_TRY(bf_text_put(p->text, before, err));
	return bf_text_name(p->text, text, err);
}

static BfStatus
put_statement(const Policy *p, const char *effect, const char *actions, const char *const *patterns,
			  BfError *err)
{
	if (patterns == NULL)
		return BF_OK;
	BF_TRY(bf_buffer_printf(p->text, err, ",{\"Effect\":\"%s\",\"Action\":[%s],\"Resource\":[",
							effect, actions));
	for (int i = 0; patterns[i] != NULL; i++)
		BF_TRY(put_string(p, i > 0 ? "," : "",
						  bf_arena_printf(p->arena, "%s/%s/%s", p->bucket, p->key, patterns[i]),
						  err));
	return bf_text_put(p->text, "]}", err);
}

/* A writer checks that a new table's directory is empty. A reader must not find the files of large
 * writes that have not committed, whose names are random. */
static BfStatus
put_listing(const Policy *p, bool whole, BfError *err)
{
	BF_TRY(put_string(p, "{\"Effect\":\"Allow\",\"Action\":[\"s3:ListBucket\"],\"Resource\":[",
					  p->bucket, err));
	BF_TRY(put_string(p, "],\"Condition\":{\"StringLike\":{\"s3:prefix\":[",
					  bf_arena_printf(p->arena, "%s/%s*", p->key, whole ? "" : "data/"), err));
	if (!whole)
		BF_TRY(put_string(p, ",", bf_arena_printf(p->arena, "%s/metadata/*", p->key), err));
	return bf_text_put(p->text, "]}}}", err);
}

/* A bucket may encrypt with a KMS key although no option says so. */
static BfStatus
put_encryption(const Policy *p, bool may_write, BfError *err)
{
	return bf_buffer_printf(p->text, err,
							",{\"Effect\":\"Allow\",\"Action\":[\"kms:Decrypt\"%s],\"Resource\":"
							"\"*\",\"Condition\":{\"StringLike\":{\"kms:ViaService\":\"s3.*\"}}}",
							may_write ? ",\"kms:GenerateDataKey\"" : "");
}

BfStatus
bf_s3_policy(BfArena *a, const BfUri *dir, const char *partition, const BfS3Scope *scope,
			 const char **out, BfError *err)
{
	const bool is_amazon = partition != NULL;
	Policy p = {.arena = a};

	if (dir->key[0] == '\0')
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "keys for a whole bucket are not vended");
	BF_TRY(literal(a, dir->key, is_amazon, &p.key, err));
	BF_TRY(literal(a, dir->authority, is_amazon, &p.bucket, err));
	BF_TRY_PTR(a, p.bucket,
			   bf_arena_printf(a, "arn:%s:s3:::%s", is_amazon ? partition : "aws", p.bucket), err);
	BF_TRY(bf_buffer_new(a, TEXT_BYTES_MAX, &p.text, err));
	BF_TRY(bf_text_put(p.text, "{\"Version\":\"2012-10-17\",\"Statement\":[", err));
	BF_TRY(put_listing(&p, scope->writable != NULL, err));
	BF_TRY(put_statement(&p, "Allow", "\"s3:GetObject\"", scope->readable, err));
	BF_TRY(put_statement(&p, "Allow",
						 "\"s3:PutObject\",\"s3:DeleteObject\",\"s3:AbortMultipartUpload\"",
						 scope->writable, err));
	BF_TRY(put_statement(&p, "Deny", "\"s3:PutObject\"", scope->never_put, err));
	BF_TRY(put_statement(&p, "Deny", "\"s3:*\"", scope->denied, err));
	if (is_amazon)
		BF_TRY(put_encryption(&p, scope->writable != NULL, err));
	BF_TRY(bf_text_put(p.text, "]}", err));
	if (p.text->len > POLICY_BYTES_MAX)
		BF_FAIL(err, BF_ERR_UNSUPPORTED,
				"the location is too long for a session policy of at most %d bytes",
				POLICY_BYTES_MAX);
	return bf_text_end(p.text, out, err);
}

/* ---- the keys ---- */

/* NULL: the store is not Amazon's. Amazon's private endpoints have its domain too. */
static const char *
partition_of(const BfStoreSettings *s, const char *region)
{
	if (s->s3_endpoint != NULL && strstr(s->s3_endpoint, ".amazonaws.") == NULL)
		return NULL;
	if (strncmp(region, "cn-", 3) == 0)
		return "aws-cn";
	if (strncmp(region, "eusc-", 5) == 0)
		return "aws-eusc";
	return strncmp(region, "us-gov-", 7) == 0 ? "aws-us-gov" : "aws";
}

/* Makes a request that is never sent. It has the bucket's region, and the settings of a connection.
 * A process that has read only from caches has to ask the store for the region, once. */
static BfStatus
address(BfArena *a, BfTarget to, BfRemote **out, BfError *err)
{
	const BfNetHost *net = to.store->host->net;
	const char *fact = bf_remote_cache_key(to, a, "region");
	const bool is_known =
		to.store->config.settings.s3_region != NULL || bf_memo_get(net, a, fact) != NULL;
	BfStoreInfo info;

	if (!is_known)
		BF_TRY(bf_store_stat(a, to.store, to.uri->text, &info, err));
	BF_TRY(bf_remote_new(a, to, "GET", NULL, out, err));
	if (!is_known)
		bf_memo_put(net, fact, (*out)->region);
	return BF_OK;
}

static BfStatus
vend(BfArena *a, BfStore *store, const BfUri *dir, const BfS3Scope *scope, BfS3Vended *out,
	 BfError *err)
{
	const BfStoreSettings *s = &store->config.settings;
	const char *partition, *policy;
	BfAwsIdentity identity;
	BfAwsKeys keys;
	BfRemote *r;

	BF_TRY(address(a, (BfTarget){bf_store_s3.protocol, store, dir, true}, &r, err));
	identity = bfi_s3_identity(r, &store->config.credentials);
	partition = partition_of(s, r->region);
	if (partition != NULL && identity.role_arn == NULL)
		BF_FAIL(err, BF_ERR_AUTH,
				"on Amazon S3, s3_vend_keys needs s3_role_arn in the user mapping");
	BF_TRY(bf_s3_policy(a, dir, partition, scope, &policy, err));
	BF_TRY(bf_aws_limited_keys(r->call.net, a, &identity, policy, &keys, &out->expires_us, err));
	out->access_key_id = keys.access_key_id;
	out->secret_access_key = keys.secret_access_key;
	out->session_token = keys.session_token;
	out->region = r->region;
	out->is_path_style = !bfi_s3_has_bucket_in_host(s, dir->authority);
	return BF_OK;
}

BfStatus
bf_s3_vend(BfArena *a, BfStore *store, const char *dir, const BfS3Scope *scope, BfS3Vended *out,
		   BfError *err)
{
	const BfStoreScheme *scheme;
	BfUri *uri;

	*out = (BfS3Vended){.access_key_id = NULL};
	if (!bf_is_uri(dir) || !store->config.credentials.s3_vend_keys ||
		store->config.vendor.get != NULL)
		return BF_OK;
	BF_NEW(a, uri, 1, err);
	BF_TRY(bf_uri_parse(a, dir, uri, err));
	scheme = bf_store_scheme(store->host->schemes, uri->scheme, strlen(uri->scheme));
	if (scheme == NULL || scheme->driver != &bf_store_s3)
		return BF_OK;
	BF_TRY(bf_store_check(a, store, dir, err));
	return vend(a, store, uri, scope, out, err);
}
