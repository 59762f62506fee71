/*
 * store/s3/protocol.c: where a request to S3 goes, how it is signed, and what its errors ask for.
 *
 * Amazon's endpoint gets the bucket in the host name, unless the name has a dot, which its
 * certificate would not cover. Other endpoints get it in the path. A bucket's region is learned
 * from the first refusal and is remembered by the process.
 */
#include "base/text.h"
#include "net/memo.h"
#include "store/s3/internal.h"

#define DIRECTORY_BUCKET_SUFFIX "--x-s3"

static bool
consists_of(const char *text, const char *others)
{
	for (const char *p = text; *p != '\0'; p++)
		if (!bf_ascii_digit(*p) && !(*p >= 'a' && *p <= 'z') && strchr(others, *p) == NULL)
			return false;
	return true;
}

bool
bfi_s3_has_bucket_in_host(const BfStoreSettings *s, const char *bucket)
{
	return s->s3_url_style != NULL ? strcmp(s->s3_url_style, "virtual") == 0
								   : s->s3_endpoint == NULL && consists_of(bucket, "-");
}

static BfStatus
set_url(BfRemote *r, BfError *err)
{
	const BfStoreSettings *s = &r->to.store->config.settings;
	const char *bucket = r->to.uri->authority;
	const char *base = s->s3_endpoint;
	BfHttpUrl url;

	if (base == NULL)
		BF_TRY_PTR(
			r->arena, base,
			bf_arena_printf(r->arena, "https://s3.%s.%s", r->region, bf_aws_domain(r->region)),
			err);
	if (!bf_http_url_split(base, &url))
		BF_FAIL(err, BF_ERR_VALUE, "s3_endpoint is no valid HTTP URL");
	if (!bfi_s3_has_bucket_in_host(s, bucket))
		return bf_remote_set_url(r, base, bucket, err);
	if (!consists_of(bucket, "-."))
		BF_FAIL(err, BF_ERR_VALUE, "the bucket's name cannot be part of a host name");
	BF_TRY_PTR(r->arena, base,
			   bf_arena_printf(r->arena, "%s://%s.%s", url.tls ? "https" : "http", bucket,
							   (const char *) url.host.ptr),
			   err);
	return bf_remote_set_url(r, base, NULL, err);
}

static BfStatus
refuse_directory_bucket(const BfRemote *r, BfError *err)
{
	const char *bucket = r->to.uri->authority;
	size_t n = strlen(bucket), suffix = strlen(DIRECTORY_BUCKET_SUFFIX);

	if (r->to.store->config.settings.s3_endpoint != NULL || n < suffix ||
		strcmp(bucket + n - suffix, DIRECTORY_BUCKET_SUFFIX) != 0)
		return BF_OK;
	(void) bf_error(err, BF_ERR_UNSUPPORTED,
					"directory buckets of S3 Express One Zone are not supported");
	err->hint = "Use a general purpose bucket or a table bucket.";
	return BF_ERR_UNSUPPORTED;
}

BfStatus
bfi_s3_address(BfRemote *r, BfError *err)
{
	const BfStoreSettings *s = &r->to.store->config.settings;

	BF_TRY(refuse_directory_bucket(r, err));
	r->region = bf_memo_get(r->call.net, r->arena, bf_remote_cache_key(r->to, r->arena, "region"));
	if (r->region == NULL)
		r->region = s->s3_region != NULL ? s->s3_region : BF_AWS_DEFAULT_REGION;
	if (!bf_aws_is_region(r->region))
		BF_FAIL(err, BF_ERR_VALUE, "s3_region is no valid name of a region");
	BF_TRY(bf_http_set_header(&r->call.request, "x-amz-request-payer",
							  s->s3_requester_pays ? "requester" : NULL, err));
	return set_url(r, err);
}

/* The catalog knows the bucket of its table better than the server's option does. What S3 itself
 * has said counts most. */
static BfStatus
take_region(BfRemote *r, const char *region, BfHttpRequest *attempt, BfError *err)
{
	if (!bf_aws_is_region(region) || strcmp(region, r->region) == 0 || r->n_corrections > 0 ||
		bf_memo_get(r->call.net, r->arena, bf_remote_cache_key(r->to, r->arena, "region")) != NULL)
		return BF_OK;
	BF_TRY_PTR(r->arena, r->region, bf_arena_strdup(r->arena, region), err);
	BF_TRY(set_url(r, err));
	attempt->url = r->call.request.url;
	return BF_OK;
}

BfAwsIdentity
bfi_s3_identity(const BfRemote *r, const BfStoreCredentials *c)
{
	const BfStoreSettings *s = &r->to.store->config.settings;

	return (BfAwsIdentity){
		.keys = {c->s3_access_key_id, c->s3_secret_access_key, c->s3_session_token},
		.of_server = c->use_server_identity,
		.role_arn = c->s3_role_arn,
		.external_id = c->s3_external_id,
		.sts_endpoint = s->s3_sts_endpoint != NULL ? s->s3_sts_endpoint : s->s3_endpoint,
		.region = r->region,
		.http = r->call.request.settings};
}

/* The request keeps which keys it was signed with, so that they are renewed only once. */
static BfStatus
find_keys(BfRemote *r, BfArena *a, const BfStoreCredentials *c, BfAwsKeys *keys, BfError *err)
{
	const BfAwsIdentity identity = bfi_s3_identity(r, c);
	bool refused = r->refused && r->signed_with.access_key_id != NULL;

	if (c->s3_access_key_id == NULL && !c->use_server_identity)
		return bf_remote_no_credentials(r,
										"Set s3_access_key_id and s3_secret_access_key, anonymous "
										"or use_server_identity in the "
										"user mapping.",
										err);
	BF_TRY(bf_aws_keys(r->call.net, a, &identity, refused ? &r->signed_with : NULL, keys, err));
	if (c->s3_access_key_id != NULL && c->s3_role_arn == NULL)
		return BF_OK;
	r->can_renew = true;
	r->signed_with.access_key_id = bf_arena_strdup(r->arena, keys->access_key_id);
	r->signed_with.session_token =
		keys->session_token == NULL ? NULL : bf_arena_strdup(r->arena, keys->session_token);
	return BF_OK;
}

BfStatus
bfi_s3_authorize(BfRemote *r, BfArena *a, const BfStoreCredentials *credentials,
				 BfHttpRequest *attempt, BfError *err)
{
	const BfStoreVendor *vendor = &r->to.store->config.vendor;
	BfAwsKeys keys;

	BF_TRY(take_region(r, credentials->s3_region, attempt, err));
	BF_TRY(bfi_s3_encrypt(r, a, credentials, attempt, err));
	if (vendor->sign != NULL && credentials->s3_access_key_id == NULL && !credentials->anonymous &&
		!credentials->use_server_identity)
	{
		r->can_renew = true;
		return vendor->sign(vendor->arg, a, r->to.uri->text, r->region, r->refused, attempt, err);
	}
	if (credentials->anonymous)
		return BF_OK;
	BF_TRY(find_keys(r, a, credentials, &keys, err));
	return bf_sigv4_sign(r->call.net, a, &keys, "s3", r->region, bf_bucket_now_us(r, a), attempt,
						 err);
}

static const char *
region_of_answer(const BfRemote *r)
{
	const BfHttpResponse *answer = &r->call.response;
	const char *region = bf_http_header(answer, "x-amz-bucket-region");

	if (answer->status != 301 && answer->status != 307 && answer->status != 400 &&
		answer->status != 403)
		return NULL;
	if (region == NULL)
		region = bf_xml_text(r->error, "Region");
	return bf_aws_is_region(region) ? region : NULL;
}

static const char *
hint_for(const BfRemote *r)
{
	if (r->call.response.status / 100 == 3 || bf_remote_code_is(r, "AuthorizationHeaderMalformed"))
		return "Check the server's options s3_region and s3_endpoint.";
	if (bf_remote_code_is(r, "NoSuchBucket"))
		return "Check the bucket's name, and the server's options s3_endpoint and s3_url_style.";
	if (bf_remote_code_is(r, "InvalidAccessKeyId") || bf_remote_code_is(r, "SignatureDoesNotMatch"))
		return "Check s3_access_key_id and s3_secret_access_key in the user mapping.";
	if (r->call.response.status / 100 == 4 && r->code != NULL && strstr(r->code, "Token") != NULL)
		return "If the user mapping has s3_session_token, replace that token and its keys.";
	if (bf_remote_code_is(r, "AccessDenied") && !r->to.whole_bucket &&
		strcmp(bf_http_method(&r->call.request), "GET") == 0)
		return "Without the right to list the bucket, S3 gives this answer for a missing file too.";
	return NULL;
}

BfStatus
bfi_s3_judge(BfRemote *r, BfHttpVerdict *verdict, BfError *err)
{
	const char *region = region_of_answer(r);

	r->hint = hint_for(r);
	if (region == NULL || strcmp(region, r->region) == 0 ||
		r->n_corrections == BF_REMOTE_CORRECTIONS_MAX)
	{
		bf_bucket_judge(r, verdict);
		bfi_s3_judge_encryption(r, verdict);
		return BF_OK;
	}
	r->n_corrections++;
	bf_memo_put(r->call.net, bf_remote_cache_key(r->to, r->arena, "region"), region);
	BF_TRY_PTR(r->arena, r->region, bf_arena_strdup(r->arena, region), err);
	*verdict = BF_HTTP_RESEND;
	return set_url(r, err);
}
