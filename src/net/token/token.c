/*
 * net/token/token.c: see token.h.
 */
#include "net/token/token.h"

#include "base/text.h"
#include "net/token/internal.h"

#define DESCRIPTION_BYTES_MAX ((size_t) 16 << 20)

static const size_t texts[] = {offsetof(BfLogin, url),
							   offsetof(BfLogin, tenant),
							   offsetof(BfLogin, client_id),
							   offsetof(BfLogin, secret),
							   offsetof(BfLogin, scope),
							   offsetof(BfLogin, audience),
							   offsetof(BfLogin, resource),
							   offsetof(BfLogin, aws.keys.access_key_id),
							   offsetof(BfLogin, aws.keys.secret_access_key),
							   offsetof(BfLogin, aws.keys.session_token),
							   offsetof(BfLogin, aws.role_arn),
							   offsetof(BfLogin, aws.external_id),
							   offsetof(BfLogin, aws.sts_endpoint),
							   offsetof(BfLogin, aws.region),
							   offsetof(BfLogin, aws.http.proxy),
							   offsetof(BfLogin, aws.http.ca_file)};

static const char *
text_at(const BfLogin *login, size_t i)
{
	return *(const char *const *) (const void *) ((const char *) login + texts[i]);
}

/* All members that are no texts. */
static int
choices_of(const BfLogin *login)
{
	return (int) login->kind * 8 + login->of_server * 4 + login->aws.of_server * 2 +
		   login->peer_is_trusted;
}

BfStatus
bf_login_keep(BfArena *a, BfLogin *login, BfError *err)
{
	for (size_t i = 0; i < BFI_TOKEN_COUNT(texts); i++)
	{
		const char **text = (const char **) (void *) ((char *) login + texts[i]);

		if (*text != NULL)
			BF_TRY_PTR(a, *text, bf_arena_strdup(a, *text), err);
	}
	return BF_OK;
}

bool
bf_login_equal(const BfLogin *x, const BfLogin *y)
{
	for (size_t i = 0; i < BFI_TOKEN_COUNT(texts); i++)
	{
		const char *one = text_at(x, i);
		const char *other = text_at(y, i);

		if (one == NULL || other == NULL ? one != other : strcmp(one, other) != 0)
			return false;
	}
	return choices_of(x) == choices_of(y);
}

BfStatus
bf_login_describe(BfArena *a, const BfLogin *login, const char **out, BfError *err)
{
	BfBuffer *all;

	BF_TRY(bf_buffer_new(a, DESCRIPTION_BYTES_MAX, &all, err));
	BF_TRY(bf_text_number(all, choices_of(login), err));
	for (size_t i = 0; i < BFI_TOKEN_COUNT(texts); i++)
	{
		const char *text = text_at(login, i);

		if (text != NULL)
			BF_TRY(bf_buffer_printf(all, err, " %zu=%zu:%s", i, strlen(text), text));
	}
	return bf_text_end(all, out, err);
}

static BfStatus
fetch(const BfNetHost *net, BfArena *a, const void *arg, BfLease *out, BfError *err)
{
	static BfStatus (*const issuers[])(BfiTokenFetch *, BfLease *,
									   BfError *) = {[BF_LOGIN_OAUTH] = bfi_token_from_oauth,
													 [BF_LOGIN_OAUTH_BASIC] = bfi_token_from_oauth,
													 [BF_LOGIN_AZURE] = bfi_token_from_azure,
													 [BF_LOGIN_GOOGLE] = bfi_token_from_google,
													 [BF_LOGIN_MSK] = bfi_token_for_msk};
	const BfTokenSource *source = arg;
	BfiTokenFetch f = {.net = net,
					   .arena = a,
					   .source = source,
					   .login = &source->login,
					   .began_us = net->host->now_us(net->host)};

	BF_TRY(issuers[source->login.kind](&f, out, err));
	if (out->text == NULL || strlen(out->text) >= BF_TOKEN_BYTES_MAX ||
		!bf_http_is_token(out->text))
		return bfi_token_fail(&f, "the answer has no usable access token", err);
	return BF_OK;
}

BfStatus
bf_token_get(const BfNetHost *net, BfArena *a, const BfTokenSource *source, const char *refused,
			 BfToken *out, BfError *err)
{
	const char *key[3 + 2 * BF_HTTP_HEADERS_MAX] = {NULL, source->http.proxy, source->http.ca_file};
	BfLeaseSource leases = {key, 3, fetch, source};
	BfLease lease;

	BF_ASSERT(source->login.kind != BF_LOGIN_NONE && source->n_headers <= BF_HTTP_HEADERS_MAX);
	if (bfi_token_uses_server_identity(&source->login) && !source->login.peer_is_trusted)
	{
		(void) bf_error(err, BF_ERR_AUTH,
						"a token of the server's own identity cannot be sent to an address that "
						"an ordinary role has chosen");
		err->hint = "Make a superuser the owner of the foreign server, or give the user mapping "
					"credentials of its own.";
		return BF_ERR_AUTH;
	}
	BF_TRY(bf_login_describe(a, &source->login, &key[0], err));
	for (int32_t i = 0; i < source->n_headers; i++)
	{
		key[leases.n_key_parts++] = source->headers[i].name;
		key[leases.n_key_parts++] = source->headers[i].value;
	}
	BF_TRY(bf_lease_get(net, a, &leases, refused, &lease, err));
	*out = (BfToken){lease.text, lease.renew_us, lease.expires_us};
	return BF_OK;
}
