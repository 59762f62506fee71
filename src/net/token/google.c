/*
 * net/token/google.c: tokens of Google Cloud.
 *
 * A service account signs a JSON Web Token with its key, and trades it for an access token
 * (RFC 7523). The server's own identity is looked for where Google's SDKs look:
 *
 *   GOOGLE_APPLICATION_CREDENTIALS   a file of the type service_account or external_account
 *   the metadata server              at GCE_METADATA_HOST, if that is set
 *
 * An external account trades another issuer's token for Google's (RFC 8693), and may use the result
 * to act as a service account. Its description names files, so a user mapping cannot give one.
 */
#include "base/text.h"
#include "net/http/digest.h"
#include "net/token/internal.h"

#define TOKEN_ENDPOINT "https://oauth2.googleapis.com/token"
/* In key files from before 2018. */
#define OLD_TOKEN_ENDPOINT "https://accounts.google.com/o/oauth2/token"
#define METADATA_HOST "169.254.169.254"
#define CLOUD_SCOPE "https://www.googleapis.com/auth/cloud-platform"
#define ASSERTION_LIFE_S 3600
#define JSON_BYTES_MAX ((size_t) 1 << 20)

typedef struct ServiceAccount
{
	const char *email;
	const char *key; /* in PEM */
	const char *key_id;
	const char *url;
} ServiceAccount;

static bool
has_type(const json_t *object, const char *type)
{
	const char *text = bfi_token_member(object, "type");

	return text != NULL && strcmp(text, type) == 0;
}

static const char *
scope_of(const BfiTokenFetch *f)
{
	return f->login->scope != NULL ? f->login->scope : CLOUD_SCOPE;
}

static BfStatus
read_service_account(const json_t *file, ServiceAccount *out, BfError *err)
{
	*out = (ServiceAccount){
		bfi_token_member(file, "client_email"), bfi_token_member(file, "private_key"),
		bfi_token_member(file, "private_key_id"), bfi_token_member(file, "token_uri")};
	if (out->url == NULL)
		out->url = TOKEN_ENDPOINT;
	if (!has_type(file, "service_account") || out->email == NULL || out->key == NULL ||
		!bf_http_url_is_plain(out->url))
		BF_FAIL(err, BF_ERR_VALUE, "the text is not the JSON key file of a service account");
	return BF_OK;
}

BfStatus
bf_token_check_google_key(const BfNetHost *net, BfArena *a, const char *key, bool *names_host,
						  BfError *err)
{
	ServiceAccount account;
	BfView signature;

	BF_TRY(read_service_account(bfi_token_json(a, bf_http_text(key)), &account, err));
	*names_host =
		strcmp(account.url, TOKEN_ENDPOINT) != 0 && strcmp(account.url, OLD_TOKEN_ENDPOINT) != 0;
	return bf_digest_sign(net, a, account.key, bf_http_text(account.email), &signature, err);
}

/* Completes the JSON object that `start` begins with the members that have a value. */
static BfStatus
encode_object(BfArena *a, const char *start, const BfHttpHeader *members, size_t n,
			  const char **out, BfError *err)
{
	BfBuffer *json;

	BF_TRY(bf_buffer_new(a, JSON_BYTES_MAX, &json, err));
	BF_TRY(bf_text_put(json, start, err));
	for (size_t i = 0; i < n; i++)
		if (members[i].value != NULL)
		{
			BF_TRY(bf_buffer_printf(json, err, ",\"%s\":", members[i].name));
			BF_TRY(bf_text_name(json, members[i].value, err));
		}
	BF_TRY(bf_text_put(json, "}", err));
	return bfi_token_base64url(a, (BfView){json->data, (uint32_t) json->len}, out, err);
}

/* The audience is the public endpoint, also if the key names a private one. */
static BfStatus
make_assertion(const BfiTokenFetch *f, const ServiceAccount *account, const char **out,
			   BfError *err)
{
	const long long now_s = f->began_us / BFI_TOKEN_SECOND_US;
	const BfHttpHeader header[] = {{"typ", "JWT"}, {"kid", account->key_id}};
	const BfHttpHeader claims[] = {
		{"iss", account->email}, {"scope", scope_of(f)}, {"aud", TOKEN_ENDPOINT}};
	BfArena *a = f->arena;
	const char *parts[3];
	const char *text;
	BfView signature;

	BF_TRY(encode_object(a, "{\"alg\":\"RS256\"", header, BFI_TOKEN_COUNT(header), &parts[0], err));
	BF_TRY_PTR(a, text,
			   bf_arena_printf(a, "{\"iat\":%lld,\"exp\":%lld", now_s, now_s + ASSERTION_LIFE_S),
			   err);
	BF_TRY(encode_object(a, text, claims, BFI_TOKEN_COUNT(claims), &parts[1], err));
	BF_TRY_PTR(a, text, bf_arena_printf(a, "%s.%s", parts[0], parts[1]), err);
	BF_TRY(bf_digest_sign(f->net, a, account->key, bf_http_text(text), &signature, err));
	BF_TRY(bfi_token_base64url(a, signature, &parts[2], err));
	BF_TRY_PTR(a, *out, bf_arena_printf(a, "%s.%s", text, parts[2]), err);
	return BF_OK;
}

static BfStatus
from_service_account(const BfiTokenFetch *f, const json_t *file, BfLease *out, BfError *err)
{
	BfHttpHeader fields[] = {{"grant_type", "urn:ietf:params:oauth:grant-type:jwt-bearer"},
							 {"assertion", NULL}};
	ServiceAccount account;

	if (read_service_account(file, &account, err) != BF_OK ||
		make_assertion(f, &account, &fields[1].value, err) != BF_OK)
	{
		const BfError why = *err;

		return why.code == BF_ERR_VALUE ? bfi_token_fail(f, why.text, err) : bf_failed_(why.code);
	}
	return bfi_token_post(f, &(BfHttpRequest){.url = account.url}, fields, BFI_TOKEN_COUNT(fields),
						  out, err);
}

/* The file is read each time, because its token is replaced before it expires. */
static BfStatus
read_subject_token(const BfiTokenFetch *f, const json_t *source, const char **out, BfError *err)
{
	const json_t *format = json_object_get(source, "format");
	const char *field = bfi_token_member(format, "subject_token_field_name");
	const char *path = bfi_token_member(source, "file");

	*out = NULL;
	if (path != NULL)
		BF_TRY(bfi_token_read_file(f, path, out, err));
	if (*out != NULL && field != NULL && has_type(format, "json"))
		*out = bfi_token_member(bfi_token_json(f->arena, bf_http_text(*out)), field);
	if (*out != NULL)
		return BF_OK;
	(void) bfi_token_fail(f, "the external account has no token file", err);
	err->hint = "Use a credential_source that names a file. URLs, programs and AWS are not "
				"supported as sources.";
	return BF_ERR_AUTH;
}

/* Trades the lease for one of the service account that the URL names. */
static BfStatus
impersonate(const BfiTokenFetch *f, const char *url, BfLease *lease, BfError *err)
{
	BfHttpRequest request = {.method = "POST", .url = url, .settings.token = lease->text};
	BfBuffer *body;
	json_t *answer;

	BF_TRY(bf_buffer_new(f->arena, JSON_BYTES_MAX, &body, err));
	BF_TRY(bf_text_put(body, "{\"scope\":[", err));
	BF_TRY(bf_text_name(body, scope_of(f), err));
	BF_TRY(bf_text_put(body, "]}", err));
	request.body = (BfView){body->data, (uint32_t) body->len};
	BF_TRY(bf_http_set_header(&request, "Content-Type", "application/json", err));
	BF_TRY(bfi_token_ask(f, &request, &answer, err));
	lease->text = bf_http_date_parse(bfi_token_member(answer, "expireTime"), &lease->expires_us)
					  ? bfi_token_member(answer, "accessToken")
					  : NULL;
	return BF_OK;
}

/* A workforce pool belongs to no project, so its account names one for quota and billing. */
static BfStatus
exchange_options(BfArena *a, const json_t *file, const char **out, BfError *err)
{
	const char *project = bfi_token_member(file, "workforce_pool_user_project");
	BfBuffer *json;

	*out = NULL;
	if (project == NULL)
		return BF_OK;
	BF_TRY(bf_buffer_new(a, JSON_BYTES_MAX, &json, err));
	BF_TRY(bf_text_put(json, "{\"userProject\":", err));
	BF_TRY(bf_text_name(json, project, err));
	BF_TRY(bf_text_put(json, "}", err));
	return bf_text_end(json, out, err);
}

static BfStatus
from_external_account(const BfiTokenFetch *f, const json_t *file, BfLease *out, BfError *err)
{
	const char *account_url = bfi_token_member(file, "service_account_impersonation_url");
	BfHttpRequest request = {.url = bfi_token_member(file, "token_url")};
	BfHttpHeader fields[] = {
		{"subject_token", NULL},
		{"options", NULL},
		{"subject_token_type", bfi_token_member(file, "subject_token_type")},
		{"grant_type", "urn:ietf:params:oauth:grant-type:token-exchange"},
		{"requested_token_type", "urn:ietf:params:oauth:token-type:access_token"},
		{"audience", bfi_token_member(file, "audience")},
		{"scope", account_url != NULL ? CLOUD_SCOPE : scope_of(f)}};

	if (request.url == NULL)
		return bfi_token_fail(f, "the external account has no token_url", err);
	BF_TRY(
		read_subject_token(f, json_object_get(file, "credential_source"), &fields[0].value, err));
	BF_TRY(exchange_options(f->arena, file, &fields[1].value, err));
	BF_TRY(bfi_token_post(f, &request, fields, BFI_TOKEN_COUNT(fields), out, err));
	if (account_url == NULL || out->text == NULL || !bf_http_is_token(out->text))
		return BF_OK;
	return impersonate(f, account_url, out, err);
}

static BfStatus
from_server(BfiTokenFetch *f, BfLease *out, BfError *err)
{
	const char *path = f->net->variable("GOOGLE_APPLICATION_CREDENTIALS");
	const char *host = f->net->variable("GCE_METADATA_HOST");
	const json_t *file;
	const char *text;

	f->wanted = "a token of the server's Google identity";
	f->hint = "Give the server process a service account, or name the file of a service account "
			  "or an external account in GOOGLE_APPLICATION_CREDENTIALS.";
	if (path == NULL)
	{
		BF_TRY_PTR(
			f->arena, text,
			bf_arena_printf(f->arena,
							"http://%s/computeMetadata/v1/instance/service-accounts/default/token",
							host != NULL ? host : METADATA_HOST),
			err);
		return bfi_token_ask_machine(f, text, (BfHttpHeader){"Metadata-Flavor", "Google"}, out,
									 err);
	}
	BF_TRY(bfi_token_read_file(f, path, &text, err));
	file = bfi_token_json(f->arena, bf_http_text(text));
	return has_type(file, "external_account") ? from_external_account(f, file, out, err)
											  : from_service_account(f, file, out, err);
}

BfStatus
bfi_token_from_google(BfiTokenFetch *f, BfLease *out, BfError *err)
{
	if (bfi_token_uses_server_identity(f->login))
		return from_server(f, out, err);
	f->wanted = "a token from Google";
	f->hint =
		"Check the user mapping's option \"gcs_service_account_key\", and the server's clock.";
	if (f->login->secret == NULL)
		return bfi_token_fail(f, "the user mapping has no key of a service account", err);
	return from_service_account(f, bfi_token_json(f->arena, bf_http_text(f->login->secret)), out,
								err);
}
