/*
 * net/http/sigv4.h: AWS Signature Version 4, in a header or a URL, for any service.
 *
 * libcurl's own signer is not used, because what it signs differs between its versions.
 *
 *   canonical request   method \n path \n sorted query \n sorted headers \n \n their names \n
 *                       SHA-256 of the body
 *   string to sign      AWS4-HMAC-SHA256 \n time \n day/region/service/aws4_request \n
 *                       SHA-256 of the canonical request
 *   key                 "AWS4" + secret, put through HMAC with each part of the scope
 *
 * The service "s3" signs the path as it is sent, and all others encode it once more.
 */
#ifndef BF_NET_HTTP_SIGV4_H
#define BF_NET_HTTP_SIGV4_H

#include "net/http/message.h"

typedef struct BfAwsKeys
{
	const char *access_key_id;
	const char *secret_access_key;
	const char *session_token; /* the token of temporary keys, or NULL */
} BfAwsKeys;

/* Signs the host, the body and all headers that the request has. Adds x-amz-date,
 * x-amz-content-sha256, x-amz-security-token and Authorization, whose texts are in `a`. */
extern BfStatus bf_sigv4_sign(const BfNetHost *net, BfArena *a, const BfAwsKeys *keys,
							  const char *service, const char *region, int64_t now_us,
							  BfHttpRequest *request, BfError *err) BF_MUST_CHECK;

/* Presigns a GET of *url by appending query parameters. The URL must already have a query
 * string. */
extern BfStatus bf_sigv4_sign_url(const BfNetHost *net, BfArena *a, const BfAwsKeys *keys,
								  const char *service, const char *region, int64_t now_us,
								  int32_t life_s, const char **url, BfError *err) BF_MUST_CHECK;

/* Signs a request for Google Cloud Storage: like bf_sigv4_sign, but with GOOG4-HMAC-SHA256 and
 * x-goog- headers. */
extern BfStatus
bf_sigv4_sign_google(const BfNetHost *net, BfArena *a, const BfAwsKeys *keys, int64_t now_us,
					 BfHttpRequest *request, BfError *err) BF_MUST_CHECK;

#endif
