/*
 * store/remote/request.c: see request.h.
 */
#include "store/remote/request.h"

#include <errno.h>

#include "base/text.h"

#define ARENA_BYTES_MAX ((size_t) 256 << 20)
#define ANSWER_BYTES_MAX ((size_t) 32 << 20)
#define DEFAULT_TIMEOUT_S 30
/* A busy store gets more attempts than one that cannot be reached. */
#define ATTEMPTS_MAX 10
#define UNANSWERED_ATTEMPTS_MAX 5
#define MESSAGE_BYTES_MAX 240

bool
bf_remote_code_is(const BfRemote *r, const char *code)
{
	return r->code != NULL && strcmp(r->code, code) == 0;
}

bool
bf_remote_succeeded(const BfRemote *r)
{
	return r->call.response.status / 100 == 2 && r->code == NULL;
}

bool
bf_remote_is_missing(const BfRemote *r)
{
	return r->call.response.status == 404 && !bf_remote_code_is(r, "NoSuchBucket") &&
		   !bf_remote_code_is(r, "ContainerNotFound");
}

BfStatus
bf_remote_refuse_encryption(const char *property, BfError *err)
{
	(void) bf_error(err, BF_ERR_UNSUPPORTED,
					"the encryption that the catalog asks for with \"%s\" is not supported",
					property);
	err->hint =
		"Remove that property in the catalog, and make the encryption the bucket's default.";
	return BF_ERR_UNSUPPORTED;
}

static BfStatus
credentials_of(BfRemote *r, BfArena *a, bool refused, BfStoreCredentials *out, BfError *err)
{
	const BfStoreConfig *config = &r->to.store->config;

	*out = config->credentials;
	if (config->vendor.get == NULL)
		return BF_OK;
	r->can_renew = true;
	*out = (BfStoreCredentials){0};
	return config->vendor.get(config->vendor.arg, a, r->to.uri->text, refused, out, err);
}

static BfStatus
authorize(BfHttpCall *call, BfArena *a, BfHttpRequest *attempt, BfError *err)
{
	BfRemote *r = call->arg;
	BfStoreCredentials credentials;

	if (r->to.protocol->authorize == NULL)
		return BF_OK;
	BF_TRY(credentials_of(r, a, r->refused, &credentials, err));
	if (credentials.encryption.unknown != NULL && r->creates_object)
		return bf_remote_refuse_encryption(credentials.encryption.unknown, err);
	BF_TRY(r->to.protocol->authorize(r, a, &credentials, attempt, err));
	r->refused = false;
	return BF_OK;
}

BfStatus
bf_remote_presign(BfRemote *r, BfHttpRequest *attempt, BfError *err)
{
	*attempt = r->call.request;
	return authorize(&r->call, r->arena, attempt, err);
}

static void
explain_xml(BfRemote *r)
{
	const BfXml *root = NULL;
	BfError ignored;

	if (r->call.response.body.len > 0 &&
		bf_xml_parse(r->call.net, r->arena, r->call.response.body, &root, &ignored) != BF_OK)
		root = NULL;
	if (root == NULL && r->call.response.status == 200)
		r->code = BF_REMOTE_CUT_SHORT;
	if (root == NULL || strcmp(root->name, "Error") != 0)
		return;
	r->error = root;
	r->code = bf_xml_text(root, "Code");
	r->message = bf_xml_text(root, "Message");
	if (r->code == NULL)
		r->code = "Error";
}

static bool
refuses_credentials(const BfRemote *r)
{
	return r->call.response.status == 401 || r->call.response.status == 403 ||
		   bf_remote_code_is(r, "ExpiredToken") || bf_remote_code_is(r, "InvalidToken") ||
		   bf_remote_code_is(r, "TokenRefreshRequired");
}

/* Stores answer with 403 both to a caller whom they do not know and to one who lacks a right. Each
 * store has its own codes for the first case, such as InvalidToken and InvalidTokenId. */
static bool
lacks_right(const BfRemote *r)
{
	static const char *const of_strangers[] = {
		"AccessKey", "Authentication", "Credential", "Security", "Signature", "Skewed", "Token"};

	for (size_t i = 0; r->code != NULL && i < sizeof of_strangers / sizeof *of_strangers; i++)
		if (strstr(r->code, of_strangers[i]) != NULL)
			return false;
	return r->call.response.status == 403;
}

static bool
has_tried_enough(BfRemote *r)
{
	int64_t now_us = r->call.net->host->now_us(r->call.net->host);

	if (r->first_failure_us == 0)
		r->first_failure_us = now_us;
	return now_us - r->first_failure_us >= (int64_t) r->call.request.stall_s * 1000000 ||
		   (r->call.response.status == 0 && r->call.n_failed + 1 >= UNANSWERED_ATTEMPTS_MAX);
}

static BfStatus
judge(BfHttpCall *call, BfHttpVerdict *verdict, BfError *err)
{
	BfRemote *r = call->arg;
	const BfProtocol *protocol = r->to.protocol;

	r->code = r->message = r->hint = NULL;
	r->error = NULL;
	if (call->response.status >= 300 || r->xml_answer)
		(protocol->explain != NULL ? protocol->explain : explain_xml)(r);
	if (protocol->judge != NULL)
		BF_TRY(protocol->judge(r, verdict, err));
	if (*verdict == BF_HTTP_FINAL && refuses_credentials(r) && r->can_renew && !r->renewed)
	{
		r->refused = r->renewed = true;
		*verdict = BF_HTTP_RESEND;
	}
	if (*verdict == BF_HTTP_RETRY && has_tried_enough(r))
		*verdict = BF_HTTP_FINAL;
	return BF_OK;
}

static void
end_request(void *arg)
{
	bf_http_call_end(&((BfRemote *) arg)->call);
}

BfStatus
bf_remote_new(BfArena *a, BfTarget to, const char *method, const char *query, BfRemote **out,
			  BfError *err)
{
	const BfStoreSettings *s = &to.store->config.settings;
	const int32_t hurry_s = atomic_load(&to.store->host->hurry_s);
	BfRemote *r;

	BF_NEW(a, r, 1, err);
	if (!bf_arena_on_cleanup(a, end_request, r))
		return bf_arena_fail(a, 0, err);
	r->arena = a;
	r->to = to;
	r->query = query;
	r->call.net = to.store->host->net;
	r->call.request.method = method;
	r->call.request.settings = (BfHttpSettings){
		.ca_file = s->store_sslrootcert, .proxy = s->store_proxy, .bytes_max = ANSWER_BYTES_MAX};
	r->call.request.stall_s = s->store_timeout > 0 ? s->store_timeout : DEFAULT_TIMEOUT_S;
	if (hurry_s > 0 && hurry_s < r->call.request.stall_s)
		r->call.request.stall_s = hurry_s;
	r->call.attempts_max = ATTEMPTS_MAX;
	r->call.authorize = authorize;
	r->call.judge = judge;
	r->call.arg = r;
	bf_http_reserve_connections(r->call.net, BF_REMOTE_REQUESTS_MAX);
	*out = r;
	return to.protocol->address(r, err);
}

static void
count(BfRemote *r)
{
	BfStoreCounters *c = &r->to.store->counters;
	const BfHttpCall *call = &r->call;

	if (call->n_sent == r->counted_sent && call->bytes_received == r->counted_bytes)
		return;
	atomic_fetch_add(&c->requests, call->n_sent - r->counted_sent);
	atomic_fetch_add(&c->retries, call->n_retried - r->counted_retried);
	atomic_fetch_add(&c->bytes_fetched, call->bytes_received - r->counted_bytes);
	if (r->counted_sent == 0)
		atomic_fetch_add(&c->bytes_sent, call->request.body.len);
	r->counted_sent = call->n_sent;
	r->counted_retried = call->n_retried;
	r->counted_bytes = call->bytes_received;
}

/* libcurl's text alone does not say who could not be reached. */
static BfStatus
name_host(const BfRemote *r, BfError *err)
{
	const char *url = r->call.location != NULL ? r->call.location : r->call.request.url;
	BfError why = *err;
	BfHttpUrl parts;

	atomic_fetch_add(&r->to.store->counters.errors, why.sys_errno == ENOTCONN);
	if (why.sys_errno != ENOTCONN || why.object[0] != '\0' || r->call.transfers[0] == NULL ||
		!bf_http_url_split(url, &parts))
		return bf_failed_(why.code);
	return bf_net_unreachable(err, "no answer from %s at %.*s: %s", r->to.protocol->name,
							  (int) parts.host.len, (const char *) parts.host.ptr, why.text);
}

BfStatus
bf_remote_step(BfRemote *r, BfError *err)
{
	BfStatus status = bf_http_call_step(&r->call, err);

	count(r);
	return status == BF_OK ? BF_OK : name_host(r, err);
}

void
bf_remote_waiting(BfStore *store, bool begins)
{
	if (begins)
		atomic_fetch_add(&store->counters.waits, 1);
	if (store->host->waiting != NULL)
		store->host->waiting(begins);
}

BfStatus
bf_remote_finish(BfRemote *r, BfError *err)
{
	BfStatus status;

	BF_TRY(bf_remote_step(r, err));
	if (r->call.done)
		return BF_OK;
	bf_remote_waiting(r->to.store, true);
	status = bf_http_call_finish(&r->call, err);
	bf_remote_waiting(r->to.store, false);
	count(r);
	return status == BF_OK ? BF_OK : name_host(r, err);
}

BfStatus
bf_remote_run(BfRemote *r, BfError *err)
{
	BF_TRY(bf_remote_finish(r, err));
	return bf_remote_succeeded(r) ? BF_OK : bf_remote_failure(r, err);
}

BfStatus
bf_remote_run_xml(BfRemote *r, const char *root_name, const BfXml **root, BfError *err)
{
	BfStatus status;

	BF_TRY(bf_remote_run(r, err));
	status = bf_xml_parse(r->call.net, r->arena, r->call.response.body, root, err);
	if (status != BF_ERR_CORRUPT && (status != BF_OK || strcmp((*root)->name, root_name) == 0))
		return status;
	(void) bf_error(err, BF_ERR_IO, "the answer is not a %s of %s", root_name,
					r->to.protocol->name);
	err->hint = "Check that the endpoint is the store's API and not its web console.";
	return BF_ERR_IO;
}

/* A server can quote the request in its message. Vended credentials are not at hand here, so every
 * word that is long enough to be a token or a signature is left out too. */
static bool
may_hold_secret(const BfRemote *r, const char *text)
{
	const BfStoreCredentials *c = &r->to.store->config.credentials;
	const char *secrets[] = {
		c->s3_secret_access_key,  c->s3_session_token, c->s3_sse_customer_key,
		c->gcs_secret_access_key, c->gcs_token,		   c->azure_account_key,
		c->azure_sas_token,		  c->azure_token,	   c->hdfs_delegation_token};

	for (size_t i = 0; i < sizeof secrets / sizeof *secrets; i++)
		if (secrets[i] != NULL && secrets[i][0] != '\0' && strstr(text, secrets[i]) != NULL)
			return true;
	for (const char *p = text; *p != '\0'; p += *p != '\0')
	{
		size_t n = strcspn(p, " :/.,\"'");

		if (n >= 40)
			return true;
		p += n;
	}
	return strstr(text, "sig=") != NULL;
}

/* The first line, as far as it is ASCII and holds no secret. */
static const char *
quotable(const BfRemote *r, const char *text, int *n)
{
	*n = 0;
	if (text == NULL || may_hold_secret(r, text))
		return "";
	while (*n < MESSAGE_BYTES_MAX && text[*n] >= ' ' && text[*n] <= '~')
		++*n;
	return text;
}

BfStatus
bf_remote_failure(const BfRemote *r, BfError *err)
{
	const BfHttpResponse *answer = &r->call.response;
	const char *type = bf_http_header(answer, "Content-Type");
	bool is_page = r->code == NULL && type != NULL && strncmp(type, "text/html", 9) == 0;
	BfStatus status = refuses_credentials(r)	? BF_ERR_AUTH
					  : bf_remote_is_missing(r) ? BF_ERR_NOTFOUND
												: BF_ERR_IO;
	int code_len;
	int message_len;
	const char *code = quotable(r, is_page ? "an HTML page" : r->code, &code_len);
	const char *message = quotable(r, r->message, &message_len);

	(void) bf_error(err, status, "%s answers with status %d%s%.*s%s%s%.*s", r->to.protocol->name,
					answer->status, code_len > 0 ? " (" : "", code_len, code,
					code_len > 0 ? ")" : "", message_len > 0 ? ": " : "", message_len, message);
	err->sys_errno = status == BF_ERR_NOTFOUND						  ? ENOENT
					 : lacks_right(r)								  ? EACCES
					 : answer->status >= 500 || answer->status == 429 ? ENOTCONN
																	  : 0;
	atomic_fetch_add(&r->to.store->counters.errors, status != BF_ERR_NOTFOUND);
	err->hint = r->hint;
	if (err->hint == NULL && is_page && r->to.protocol->authorize != NULL)
		err->hint = "Check the server's endpoint and store_proxy options.";
	return status;
}

BfStatus
bf_remote_no_credentials(const BfRemote *r, const char *hint, BfError *err)
{
	(void) bf_error(err, BF_ERR_AUTH, "there are no credentials for %s", r->to.protocol->name);
	err->hint = hint;
	return BF_ERR_AUTH;
}

BfStatus
bf_remote_set_url(BfRemote *r, const char *base, const char *bucket, BfError *err)
{
	size_t n = strlen(base);
	BfBuffer *url;

	while (n > 0 && base[n - 1] == '/')
		n--;
	BF_TRY(bf_buffer_new(r->arena, ANSWER_BYTES_MAX, &url, err));
	BF_TRY(bf_buffer_append(url, base, n, err));
	if (bucket != NULL)
	{
		if (bucket[strspn(bucket, ".")] == '\0')
			BF_FAIL(err, BF_ERR_VALUE, "the URI has no valid name of a bucket or container");
		BF_TRY(bf_text_put(url, "/", err));
		BF_TRY(bf_http_encode(url, bf_http_text(bucket), "", err));
	}
	if (bucket == NULL || !r->to.whole_bucket)
		BF_TRY(bf_text_put(url, "/", err));
	if (!r->to.whole_bucket)
		BF_TRY(bf_http_encode(url, bf_http_text(r->to.uri->key), "/", err));
	if (r->query != NULL)
		BF_TRY(bf_buffer_printf(url, err, "?%s", r->query));
	return bf_text_end(url, &r->call.request.url, err);
}

BfStatus
bf_remote_put_parameter(BfBuffer *query, const char *name, const char *value, BfError *err)
{
	if (value == NULL)
		return BF_OK;
	BF_TRY(bf_buffer_printf(query, err, "%s%s=", query->len > 0 ? "&" : "", name));
	return bf_http_encode(query, bf_http_text(value), "", err);
}

const char *
bf_remote_cache_key(BfTarget to, BfArena *a, const char *name)
{
	const char *principal = to.store->config.principal;

	return principal == NULL ? NULL
							 : bf_arena_printf(a, "%s %s %s %s", name, to.protocol->name, principal,
											   to.uri->authority);
}

BfStatus
bf_remote_arena(const BfStore *store, BfArena **out, BfError *err)
{
	*out = bf_arena_new(store->host->net->host, "store request", ARENA_BYTES_MAX);
	if (*out == NULL)
		BF_FAIL(err, BF_ERR_NOMEM, "out of memory");
	return BF_OK;
}
