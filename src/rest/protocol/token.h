/*
 * rest/protocol/token.h: the text of an access token.
 *
 *   token  = base64url(header) "." base64url(claims) "." base64url(seal)
 *   header = {"typ":"bifang"}
 *   claims = {"exp":<Unix time in seconds>}
 *
 * The seal holds the encrypted login and authenticates the expiry (program/seal.h). The token has
 * the shape of a JSON Web Token for the sake of Iceberg's Java client: only if it can read "exp"
 * does it log in again after it has missed a refresh.
 */
#ifndef BF_REST_PROTOCOL_TOKEN_H
#define BF_REST_PROTOCOL_TOKEN_H

#include "base/bytes.h"

#define BF_API_TOKEN_BYTES_MAX 2048

typedef struct BfApiToken
{
	int64_t expires_at;
	BfView seal;
} BfApiToken;

extern BfStatus
bf_api_token_write(BfArena *a, BfApiToken token, const char **out, BfError *err) BF_MUST_CHECK;
/* Parses an access token. Any text that bf_api_token_write could not have produced is
 * BF_ERR_AUTH. */
extern BfStatus
bf_api_token_read(BfArena *a, const char *text, BfApiToken *out, BfError *err) BF_MUST_CHECK;

#endif
