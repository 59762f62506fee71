/*
 * store/gcs/gcs.c: see gcs.h.
 *
 * The requests are S3's, but all headers are spelled x-goog-, because the service refuses a mixture
 * of both spellings and has its condition only in its own. An upload in parts takes no condition.
 */
#include "store/gcs/gcs.h"

#include "store/remote/bearer.h"
#include "store/remote/fetch.h"
#include "store/remote/object.h"
#include "store/s3/bucket.h"

#define ENDPOINT "https://storage.googleapis.com"

static BfStatus
address(BfRemote *r, BfError *err)
{
	const char *endpoint = r->to.store->config.settings.gcs_endpoint;

	return bf_remote_set_url(r, endpoint != NULL ? endpoint : ENDPOINT, r->to.uri->authority, err);
}

static BfStatus
authorize(BfRemote *r, BfArena *a, const BfStoreCredentials *c, BfHttpRequest *attempt,
		  BfError *err)
{
	BfAwsKeys keys = {c->gcs_access_key_id, c->gcs_secret_access_key, NULL};

	if (c->anonymous)
		return BF_OK;
	attempt->settings.token = c->gcs_token;
	if (c->gcs_token != NULL)
		return BF_OK;
	if (keys.access_key_id == NULL &&
		(c->gcs_service_account_key != NULL || c->use_server_identity))
		return bf_remote_add_token(r, a,
								   (BfLogin){.kind = BF_LOGIN_GOOGLE,
											 .secret = c->gcs_service_account_key,
											 .of_server = c->use_server_identity},
								   r->to.store->config.settings.gcs_endpoint, attempt, err);
	if (keys.access_key_id == NULL || keys.secret_access_key == NULL)
		return bf_remote_no_credentials(
			r,
			"Set gcs_access_key_id and gcs_secret_access_key, gcs_service_account_key, gcs_token, "
			"use_server_identity or anonymous in the user mapping.",
			err);
	return bf_sigv4_sign_google(r->call.net, a, &keys, bf_bucket_now_us(r, a), attempt, err);
}

static BfStatus
judge(BfRemote *r, BfHttpVerdict *verdict, BfError *err)
{
	(void) err;
	bf_bucket_judge(r, verdict);
	return BF_OK;
}

static BfStatus
ask_put(BfUpload *u, BfArena *a, BfView bytes, BfRemote **out, BfError *err)
{
	BF_TRY(bf_bucket_put_request(u, a, bytes, out, err));
	return bf_http_set_header(&(*out)->call.request, "x-goog-if-generation-match",
							  u->how == BF_STORE_IF_ABSENT ? "0" : NULL, err);
}

static BfStatus
put(BfUpload *u, BfArena *a, BfView bytes, BfError *err)
{
	BfRemote *r;

	BF_TRY(ask_put(u, a, bytes, &r, err));
	BF_TRY(bf_remote_finish(r, err));
	return bf_upload_outcome(u, r, err);
}

static BfStatus
begin(BfUpload *u, BfArena *a, BfError *err)
{
	BfRemote *r;

	BF_TRY(bf_bucket_begin_request(u, a, &r, err));
	return bf_bucket_run_begin(u, r, err);
}

static BfStatus
complete(BfUpload *u, BfArena *a, BfError *err)
{
	BfRemote *r;

	BF_TRY(bf_upload_check_absent(u, a, err));
	BF_TRY(bf_bucket_complete_request(u, a, &r, err));
	BF_TRY(bf_remote_finish(r, err));
	return bf_upload_outcome(u, r, err);
}

static const BfUploadSteps upload = {.put = put,
									 .ask_put = ask_put,
									 .begin = begin,
									 .part = bf_bucket_part,
									 .part_done = bf_bucket_part_done,
									 .complete = complete,
									 .undo = bf_bucket_undo,
									 .mark_header = "x-goog-meta-bifang-upload",
									 .parts_at_once = 3};

static const BfProtocol protocol = {.name = "Google Cloud Storage",
									.address = address,
									.authorize = authorize,
									.judge = judge,
									.upload = &upload};

const BfStoreDriver bf_store_gcs = {BF_FETCH_MEMBERS,		BF_UPLOAD_MEMBERS,
									.protocol = &protocol,	.stat = bf_object_stat_file,
									.list = bf_bucket_list, .remove = bf_object_remove_files};
