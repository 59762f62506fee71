/*
 * net/token/request.c: requests to the issuers of tokens, and their answers (RFC 6749, section 5).
 *
 *   200   {"access_token": "...", "expires_in": 3600}
 *   4xx   {"error": "invalid_client"}
 *
 * Azure's managed identities write numbers as strings, and some give only `expires_on`.
 */
#include <errno.h>
#include <stdio.h>

#include "base/ascii.h"
#include "base/text.h"
#include "net/text_file.h"
#include "net/token/internal.h"

#define TEXT_BYTES_MAX ((size_t) 256 << 10)
#define ATTEMPTS 3
#define MACHINE_ATTEMPTS 2
#define MACHINE_TIMEOUT_S 5
/* Azure's instance metadata service answers 404 while an identity is assigned, and 410 while the
 * service is updated, which takes up to 70 seconds. */
#define INSTANCE_ATTEMPTS 6
#define INSTANCE_UPDATE_S 70
/* Where the answer does not say. */
#define LIFETIME_S 300
#define CODE_BYTES 80
#define DESCRIPTION_BYTES_MAX 200
#define SECRET_PART_BYTES 4

bool
bfi_token_uses_server_identity(const BfLogin *login)
{
	if (login->kind == BF_LOGIN_MSK)
		return login->aws.of_server && login->aws.keys.access_key_id == NULL;
	return login->of_server && login->secret == NULL;
}

BfStatus
bfi_token_fail(const BfiTokenFetch *f, const char *why, BfError *err)
{
	(void) bf_error(err, BF_ERR_AUTH, "could not get %s: %s", f->wanted, why);
	err->hint = f->hint;
	return BF_ERR_AUTH;
}

static void
free_json(void *json)
{
	json_decref(json);
}

json_t *
bfi_token_json(BfArena *a, BfView text)
{
	json_t *json = json_loadb((const char *) text.ptr, text.len, 0, NULL);

	if (json_is_object(json) && bf_arena_on_cleanup(a, free_json, json))
		return json;
	json_decref(json);
	return NULL;
}

const char *
bfi_token_member(const json_t *object, const char *name)
{
	return json_string_value(json_object_get(object, name));
}

BfStatus
bfi_token_read_file(const BfiTokenFetch *f, const char *path, const char **out, BfError *err)
{
	BF_TRY(bf_net_read_text(f->net, f->arena, path, out, err));
	if (*out == NULL)
		BF_FAIL(err, BF_ERR_AUTH, "could not get %s: file \"%.200s\" does not exist", f->wanted,
				path);
	return BF_OK;
}

BfStatus
bfi_token_base64url(BfArena *a, BfView bytes, const char **out, BfError *err)
{
	BfBuffer *text;

	BF_TRY(bf_buffer_new(a, (size_t) bytes.len * 2 + 8, &text, err));
	BF_TRY(bf_text_base64(text, bytes, err));
	while (text->len > 0 && text->data[text->len - 1] == '=')
		text->len--;
	for (size_t i = 0; i < text->len; i++)
		if (text->data[i] == '+' || text->data[i] == '/')
			text->data[i] = text->data[i] == '+' ? '-' : '_';
	return bf_text_end(text, out, err);
}

/* An answer may echo the secret, whole, in part or encoded. A secret that went into the form is
 * encoded with digits, so a text without any can only have the secret's own characters. */
static bool
is_harmless(const BfLogin *login, const char *text)
{
	static const char plain[] = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ .,:'\"()_-";
	size_t len, part;

	if (login->kind != BF_LOGIN_OAUTH || login->secret == NULL || text == NULL ||
		text[strspn(text, plain)] != '\0' || strlen(text) > DESCRIPTION_BYTES_MAX)
		return false;
	len = strlen(login->secret);
	part = len < SECRET_PART_BYTES ? len : SECRET_PART_BYTES;
	for (size_t i = 0; i + part <= len; i++)
		for (const char *p = text; *p != '\0'; p++)
			if (strncmp(p, login->secret + i, part) == 0)
				return false;
	return text[0] != '\0';
}

/* How many bytes of an issuer's description of an error are shown. */
static int
shown_length(const BfiTokenFetch *f, const char *text)
{
	int n = 0;

	if (!f->asks_azure_instance)
		return is_harmless(f->login, text) ? (int) strlen(text) : 0;
	while (text != NULL && n < DESCRIPTION_BYTES_MAX && text[n] >= ' ' && text[n] <= '~')
		n++;
	return n;
}

/* May the same request succeed later? */
static bool
is_passing(const BfiTokenFetch *f, int32_t status)
{
	return status >= 500 || status == 429 || status == 408 ||
		   (f->asks_azure_instance && (status == 404 || status == 410));
}

/* A machine without the service gives no answer at all, and that is not tried for longer. */
static BfStatus
judge_instance(BfHttpCall *call, BfHttpVerdict *verdict, BfError *err)
{
	const BfiTokenFetch *f = call->arg;
	const BfHost *host = f->net->host;
	const int64_t waited_us = host->now_us(host) - f->began_us;

	(void) err;
	if (!is_passing(f, call->response.status))
		return BF_OK;
	*verdict = BF_HTTP_RETRY;
	call->attempts_max = INSTANCE_ATTEMPTS;
	if (call->response.status == 410 && waited_us >= 0 &&
		waited_us < INSTANCE_UPDATE_S * BFI_TOKEN_SECOND_US)
		call->attempts_max = INT32_MAX;
	return BF_OK;
}

static BfStatus
refuse(const BfiTokenFetch *f, int32_t status, const json_t *answer, BfError *err)
{
	const char *code = bfi_token_member(answer, "error");
	const json_t *number = json_array_get(json_object_get(answer, "error_codes"), 0);
	const char *description = bfi_token_member(answer, "error_description");
	const int shown = shown_length(f, description);
	char entra[CODE_BYTES] = "";

	if (shown == 0)
		description = "";
	if (is_passing(f, status))
		return bf_net_unreachable(err, "could not get %s: HTTP status %d%s%.*s", f->wanted, status,
								  shown > 0 ? ": " : "", shown, description);
	if (code == NULL || code[strspn(code, "abcdefghijklmnopqrstuvwxyz_")] != '\0')
		code = "no reason given";
	if (json_is_integer(number))
		(void) snprintf(entra, sizeof entra, ", AADSTS%lld",
						(long long) json_integer_value(number));
	(void) bf_error(err, BF_ERR_AUTH, "could not get %s: HTTP status %d (%.40s%s)%s%.*s", f->wanted,
					status, code, entra, shown > 0 ? ": " : "", shown, description);
	err->hint = f->hint;
	return BF_ERR_AUTH;
}

/* libcurl's messages do not say who was asked. */
static BfStatus
name_host(const BfiTokenFetch *f, const BfHttpRequest *request, BfError *err)
{
	const BfError why = *err;
	BfHttpUrl url;

	if (why.code != BF_ERR_IO || why.sys_errno != ENOTCONN ||
		!bf_http_url_split(request->url, &url))
		return bf_failed_(why.code);
	(void) bf_net_unreachable(err, "could not get %s: no answer from %.*s: %s", f->wanted,
							  (int) url.host.len, (const char *) url.host.ptr, why.text);
	err->hint = request->link_local ? f->hint : NULL;
	return BF_ERR_IO;
}

BfStatus
bfi_token_ask(const BfiTokenFetch *f, BfHttpRequest *request, json_t **answer, BfError *err)
{
	const BfHttpSettings *given = &f->source->http;
	BfHttpSettings *s = &request->settings;
	BfiTokenFetch judged = *f;
	BfHttpCall call = {.net = f->net,
					   .attempts_max = request->link_local ? MACHINE_ATTEMPTS : ATTEMPTS,
					   .judge = f->asks_azure_instance ? judge_instance : NULL,
					   .arg = &judged};

	s->bytes_max = TEXT_BYTES_MAX;
	s->timeout_s = request->link_local ? MACHINE_TIMEOUT_S : given->timeout_s;
	/* A proxy, which an option names, must not see the server's identity. */
	if (!bfi_token_uses_server_identity(f->login) ||
		(!request->link_local && strncmp(request->url, "https:", strlen("https:")) == 0))
	{
		s->ca_file = given->ca_file;
		s->proxy = given->proxy;
		s->proxy_user = given->proxy_user;
		s->proxy_password = given->proxy_password;
	}
	call.request = *request;
	if ((f->source->exchange != NULL ? f->source->exchange : bf_http_call)(&call, f->arena, err) !=
		BF_OK)
		return name_host(f, request, err);
	*answer = bfi_token_json(f->arena, call.response.body);
	if (call.response.status != 200)
		return refuse(f, call.response.status, *answer, err);
	if (*answer == NULL)
		return bfi_token_fail(f, "the answer is not a JSON object", err);
	return BF_OK;
}

/* 0: the member is no number of seconds. */
static int64_t
seconds_in(const json_t *answer, const char *name, int64_t max)
{
	const char *text = bfi_token_member(answer, name);
	const double number = json_number_value(json_object_get(answer, name));
	int64_t n = 0;

	if (text == NULL)
		return number > 0 && number <= (double) max ? (int64_t) number : 0;
	return bf_ascii_number(text, strlen(text), max, &n) == strlen(text) && n > 0 ? n : 0;
}

static BfStatus
ask_for_token(const BfiTokenFetch *f, BfHttpRequest *request, BfLease *out, BfError *err)
{
	json_t *answer;
	int64_t life_s;

	BF_TRY(bfi_token_ask(f, request, &answer, err));
	life_s = seconds_in(answer, "expires_in", INT32_MAX);
	if (life_s == 0)
		life_s = seconds_in(answer, "expires_on", UINT32_MAX) - f->began_us / BFI_TOKEN_SECOND_US;
	out->text = bfi_token_member(answer, "access_token");
	out->expires_us = f->began_us + (life_s > 0 ? life_s : LIFETIME_S) * BFI_TOKEN_SECOND_US;
	return BF_OK;
}

BfStatus
bfi_token_post(const BfiTokenFetch *f, BfHttpRequest *request, const BfHttpHeader *fields,
			   size_t n_fields, BfLease *out, BfError *err)
{
	BfBuffer *form;

	BF_TRY(bf_buffer_new(f->arena, 4 * TEXT_BYTES_MAX, &form, err));
	for (size_t i = 0; i < n_fields; i++)
		if (fields[i].value != NULL)
		{
			BF_TRY(bf_buffer_printf(form, err, "%s%s=", form->len > 0 ? "&" : "", fields[i].name));
			BF_TRY(bf_http_encode(form, bf_http_text(fields[i].value), "", err));
		}
	request->method = "POST";
	request->body = (BfView){form->data, (uint32_t) form->len};
	BF_TRY(bf_http_set_header(request, "Content-Type", "application/x-www-form-urlencoded", err));
	return ask_for_token(f, request, out, err);
}

BfStatus
bfi_token_ask_machine(const BfiTokenFetch *f, const char *url, BfHttpHeader header, BfLease *out,
					  BfError *err)
{
	BfHttpRequest request = {.url = url, .link_local = true};

	BF_TRY(bf_http_set_header(&request, header.name, header.value, err));
	return ask_for_token(f, &request, out, err);
}
