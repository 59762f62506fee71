/*
 * net/token/token.h: bearer tokens for stores, catalogs, brokers and the schema registry.
 *
 * A BfLogin holds the client's identity, and a BfTokenSource says how the token's issuer is
 * reached. Tokens are leases (net/lease.h). No error repeats a secret, or more of an issuer's
 * answer than its error code.
 *
 * Whoever sees a bearer token can use it. So a token of the server's own identity is handed out
 * only for a peer that no ordinary role has chosen, and only the process's environment says where
 * that token is fetched.
 */
#ifndef BF_NET_TOKEN_TOKEN_H
#define BF_NET_TOKEN_TOKEN_H

#include "net/aws/identity.h"
#include "net/http/call.h"

#define BF_TOKEN_BYTES_MAX 16384

typedef enum BfLoginKind
{
	BF_LOGIN_NONE,
	BF_LOGIN_OAUTH,		  /* OAuth client credentials, with the id and secret in the form body */
	BF_LOGIN_OAUTH_BASIC, /* OAuth client credentials, sent by HTTP Basic authentication */
	BF_LOGIN_AZURE,
	BF_LOGIN_GOOGLE,
	BF_LOGIN_MSK
} BfLoginKind;

/* The identity and secrets with which a token is requested. Strings are borrowed, and NULL if
 * unset. */
typedef struct BfLogin
{
	BfLoginKind kind;
	const char *url; /* OAuth's token endpoint */
	const char *tenant;
	const char *client_id;
	const char *secret; /* the client secret; for Google, the content of a key file */
	/* The OAuth scope; for Azure and Google, NULL selects a scope that covers storage. */
	const char *scope;
	const char *audience;
	const char *resource;
	/* The AWS identity; only the proxy and CA file of its HTTP settings are used. */
	BfAwsIdentity aws;
	bool of_server;		  /* without a secret, Azure and Google use the server's own identity */
	bool peer_is_trusted; /* no ordinary role has chosen where the token goes */
} BfLogin;

typedef struct BfTokenSource
{
	BfLogin login;
	BfHttpSettings http;		 /* CA file, proxy and timeout */
	const BfHttpHeader *headers; /* extra headers for requests to OAuth's token endpoint */
	int32_t n_headers;
	const char *hint; /* static error hint: the options to check if the token endpoint refuses */
	/* Runs the HTTP call; NULL = bf_http_call. Tests set it to mock the issuer. */
	BfStatus (*exchange)(BfHttpCall *call, BfArena *a, BfError *err);
} BfTokenSource;

typedef struct BfToken
{
	const char *text; /* the token; shorter than BF_TOKEN_BYTES_MAX, and valid in a header */
	int64_t renew_us; /* Unix time from which bf_token_get fetches a new token */
	int64_t expires_us;
} BfToken;

/* Returns a bearer token, from the cache or from its issuer. Any thread may call it. `refused` is
 * NULL, or the token that the peer has just rejected. */
extern BfStatus bf_token_get(const BfNetHost *net, BfArena *a, const BfTokenSource *source,
							 const char *refused, BfToken *out, BfError *err) BF_MUST_CHECK;

/* Replaces the login's texts by copies in the arena. */
extern BfStatus bf_login_keep(BfArena *a, BfLogin *login, BfError *err) BF_MUST_CHECK;
extern bool bf_login_equal(const BfLogin *x, const BfLogin *y);
/* Serializes a login as a cache key, which is equal only for equal logins. The key contains the
 * secrets. */
extern BfStatus
bf_login_describe(BfArena *a, const BfLogin *login, const char **out, BfError *err) BF_MUST_CHECK;

/* Validates the key file of a Google service account. Sets *names_host if the file names a token
 * endpoint other than Google's. */
extern BfStatus bf_token_check_google_key(const BfNetHost *net, BfArena *a, const char *key,
										  bool *names_host, BfError *err) BF_MUST_CHECK;

#endif
