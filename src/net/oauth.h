/*
 * net/oauth.h: access tokens by OAuth 2.0's client credentials grant (RFC 6749, section 4.4).
 *
 *   POST <url>   grant_type=client_credentials[&scope=...], the client in basic authentication
 *                200 {"access_token": "...", "expires_in": 3600}
 *
 * librdkafka can do this itself only where it was built with libcurl, which Debian's is not, and
 * its request could not be cancelled.
 */
#ifndef BF_NET_OAUTH_H
#define BF_NET_OAUTH_H

#include "net/http.h"

#define BF_OAUTH_TOKEN_BYTES_MAX 16384

typedef struct BfOauthClient
{
	const char *url;
	const char *id;
	const char *secret;
	const char *scope;	 /* NULL = none */
	const char *ca_file; /* NULL: the system's */
	int32_t timeout_s;
} BfOauthClient;

/* Times are milliseconds since 1970. All zeros is no token. */
typedef struct BfOauthToken
{
	int64_t renew_ms; /* a new one should be requested from then on */
	int64_t expires_ms;
	char text[BF_OAUTH_TOKEN_BYTES_MAX];
} BfOauthToken;

/* *out stays as it is on failure. No error repeats what the endpoint said. */
extern BfStatus bf_oauth_request(const BfNetHost *net, const BfOauthClient *client,
								 BfOauthToken *out, BfError *err) BF_MUST_CHECK;

#endif
