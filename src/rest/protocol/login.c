/* rest/protocol/login.c: see login.h. */
#include "rest/protocol/login.h"

#include "base/ascii.h"
#include "base/text.h"
#include "rest/protocol/url.h"

#define TOKEN_EXCHANGE "urn:ietf:params:oauth:grant-type:token-exchange"

BfStatus
bf_api_login_set(BfApiLogin *login, BfView role, BfView password, BfError *err)
{
	/* For an empty value libpq would take the operating system's user, or a password file. */
	if (role.len == 0 || password.len == 0)
		BF_FAIL(err, BF_ERR_AUTH, "a login needs a role and a password");
	if (role.len >= sizeof login->role || password.len >= sizeof login->password)
		BF_FAIL(err, BF_ERR_AUTH, "a role's name has at most %d bytes, and a password at most %d",
				BF_API_ROLE_BYTES - 1, BF_API_PASSWORD_BYTES - 1);
	if (!bf_api_is_text(role) || memchr(password.ptr, '\0', password.len) != NULL)
		BF_FAIL(err, BF_ERR_AUTH, "the role's name is not UTF-8, or the login has a zero byte");
	memset(login, 0, sizeof *login);
	memcpy(login->role, role.ptr, role.len);
	memcpy(login->password, password.ptr, password.len);
	return BF_OK;
}

bool
bf_api_login_same(const BfApiLogin *a, const BfApiLogin *b)
{
	uint64_t difference = 0;

	if (strcmp(a->role, b->role) != 0)
		return false;
	for (size_t i = 0; i < sizeof a->password; i += sizeof difference)
		difference |= bf_load64le(a->password + i) ^ bf_load64le(b->password + i);
	return difference == 0;
}

/* The text after the scheme, or NULL if the header has another scheme. */
static const char *
after_scheme(const char *header, const char *scheme)
{
	const size_t n = strlen(scheme);

	if (header == NULL || strnlen(header, n) < n || !bf_ascii_same_bytes(header, scheme, n) ||
		header[n] != ' ')
		return NULL;
	return header + n + strspn(header + n, " ");
}

static BfStatus
split_basic(BfArena *a, const char *text, BfView *role, BfView *password, BfError *err)
{
	uint8_t *room;

	BF_NEW(a, room, strlen(text), err);
	if (!bf_base64_decode(bf_api_view(text), room, password))
		BF_FAIL(err, BF_ERR_AUTH, "the Basic login is not base64");
	*role = bf_api_split(password, ':');
	return BF_OK;
}

BfStatus
bf_api_authorization(BfArena *a, const char *header, BfApiCredentials *out, BfError *err)
{
	const char *basic = after_scheme(header, "Basic");
	BfView role, password;

	out->token = after_scheme(header, "Bearer");
	if (out->token != NULL)
		return BF_OK;
	if (basic == NULL)
		BF_FAIL(err, BF_ERR_AUTH,
				"the request has no login: send a PostgreSQL role and its password as OAuth2 "
				"client credentials, or by Basic authentication");
	BF_TRY(split_basic(a, basic, &role, &password, err));
	return bf_api_login_set(&out->login, role, password, err);
}

static BfStatus
decode_login(BfArena *a, BfView role, BfView password, BfApiLogin *login, BfError *err)
{
	const char *id, *secret;

	BF_TRY(bf_api_decode(a, role, true, &id, err));
	BF_TRY(bf_api_decode(a, password, true, &secret, err));
	return bf_api_login_set(login, bf_api_view(id), bf_api_view(secret), err);
}

/* Reads the Basic header of a token request in both ways. */
static BfStatus
read_basic(BfArena *a, const char *text, BfApiCredentials *out, BfError *err)
{
	BfError ignored = {0};
	BfView role, password;
	BfApiLogin *decoded;

	BF_TRY(split_basic(a, text, &role, &password, err));
	BF_NEW(a, decoded, 1, err);
	if (decode_login(a, role, password, decoded, &ignored) != BF_OK)
		return bf_api_login_set(&out->login, role, password, err);
	/* A login can be too long while it is encoded. */
	if (bf_api_login_set(&out->login, role, password, &ignored) != BF_OK)
		out->login = *decoded;
	out->decoded = bf_api_login_same(&out->login, decoded) ? NULL : decoded;
	return BF_OK;
}

static BfStatus
read_client(BfArena *a, const char *basic, BfView form, BfApiCredentials *out, BfError *err)
{
	const char *id;
	const char *secret;

	BF_TRY(bf_api_form_value(a, form, "client_id", &id, err));
	BF_TRY(bf_api_form_value(a, form, "client_secret", &secret, err));
	if (secret == NULL && basic != NULL)
		return read_basic(a, basic, out, err);
	return bf_api_login_set(&out->login, bf_api_view(id != NULL ? id : ""),
							bf_api_view(secret != NULL ? secret : ""), err);
}

static BfStatus
read_exchange(BfArena *a, const char *basic, BfView form, BfApiCredentials *out, BfError *err)
{
	const char *actor;

	BF_TRY(bf_api_form_value(a, form, "actor_token", &actor, err));
	if (actor != NULL)
		BF_FAIL(err, BF_ERR_VALUE, "a role cannot get a token for another user");
	if (basic != NULL)
		return read_basic(a, basic, out, err);
	BF_TRY(bf_api_form_value(a, form, "subject_token", &out->token, err));
	if (out->token == NULL)
		BF_FAIL(err, BF_ERR_VALUE, "parameter \"subject_token\" is missing");
	return BF_OK;
}

BfStatus
bf_api_token_request(BfArena *a, const char *header, BfView form, BfApiCredentials *out,
					 BfError *err)
{
	const char *basic = after_scheme(header, "Basic");
	const char *grant;

	out->token = NULL;
	out->decoded = NULL;
	BF_TRY(bf_api_form_value(a, form, "grant_type", &grant, err));
	if (grant == NULL)
		BF_FAIL(err, BF_ERR_VALUE, "parameter \"grant_type\" is missing");
	if (strcmp(grant, "client_credentials") == 0)
		return read_client(a, basic, form, out, err);
	if (strcmp(grant, TOKEN_EXCHANGE) == 0)
		return read_exchange(a, basic, form, out, err);
	BF_FAIL(err, BF_ERR_UNSUPPORTED, "the grant type must be client_credentials or %s",
			TOKEN_EXCHANGE);
}
