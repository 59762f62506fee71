/*
 * rest/protocol/login.h: parses a client's credentials from the header Authorization or from the
 * form of a request for a token. Only PostgreSQL decides whether they are valid.
 *
 * A token is requested in one of these ways. The parameters can also be in the query string, where
 * some releases of ClickHouse put them.
 *
 *   client_credentials   with client_id and client_secret, or with a Basic header (DuckDB)
 *   token-exchange       with a valid subject_token, which is how Java refreshes a token
 *   token-exchange       with a Basic header, which Java sends after its token has expired
 *
 * RFC 6749 has a client form-encode the role and the password in that Basic header, but Iceberg's
 * own clients do not. So both readings are tried, first the text as it came.
 *
 * A missing or malformed login is BF_ERR_AUTH. No message quotes a password or a token.
 */
#ifndef BF_REST_PROTOCOL_LOGIN_H
#define BF_REST_PROTOCOL_LOGIN_H

#include "base/bytes.h"

#define BF_API_ROLE_BYTES 64
#define BF_API_PASSWORD_BYTES 1024

/* A PostgreSQL role and its password. Neither text is empty, and zero bytes fill the rest of each
 * array. */
typedef struct BfApiLogin
{
	char role[BF_API_ROLE_BYTES];
	char password[BF_API_PASSWORD_BYTES];
} BfApiLogin;

typedef struct BfApiCredentials
{
	const char *token; /* the access token; NULL if the client sent a role and password */
	BfApiLogin login;
	/* Of a token request, the login to try if PostgreSQL refuses the first; NULL if there is none.
	 */
	BfApiLogin *decoded;
} BfApiCredentials;

extern BfStatus
bf_api_login_set(BfApiLogin *login, BfView role, BfView password, BfError *err) BF_MUST_CHECK;
/* True if two logins are equal. The passwords are compared in constant time. */
extern bool bf_api_login_same(const BfApiLogin *a, const BfApiLogin *b);

/* Parses the value of the Authorization header into a token or a login. A NULL `header` is
 * BF_ERR_AUTH. */
extern BfStatus bf_api_authorization(BfArena *a, const char *header, BfApiCredentials *out,
									 BfError *err) BF_MUST_CHECK;

/* Extracts the credentials from an OAuth token request. A malformed form is BF_ERR_VALUE, and
 * another grant type is BF_ERR_UNSUPPORTED. */
extern BfStatus bf_api_token_request(BfArena *a, const char *header, BfView form,
									 BfApiCredentials *out, BfError *err) BF_MUST_CHECK;

#endif
