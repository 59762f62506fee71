/*
 * net/http.h: one GET or POST, through libcurl.
 *
 * It goes where the URL says, or to the given proxy, and nowhere else: no redirection is followed,
 * and no proxy or password is taken from the environment.
 */
#ifndef BF_NET_HTTP_H
#define BF_NET_HTTP_H

#include "base/bytes.h"
#include "net/outside.h"

/* Texts are NULL where there is none. */
typedef struct BfHttpSettings
{
	const char *user; /* for basic authentication */
	const char *password;
	const char *token;	 /* a bearer token, which is used instead */
	const char *ca_file; /* NULL: the system's */
	const char *cert_file;
	const char *key_file;
	const char *key_password;
	const char *proxy; /* a plain URL */
	const char *proxy_user;
	const char *proxy_password;
	const char *form;  /* URL-encoded; it is sent with POST */
	int32_t timeout_s; /* for all of it */
	size_t bytes_max;  /* of the body; more is BF_ERR_LIMIT */
} BfHttpSettings;

typedef struct BfHttpAnswer
{
	int32_t status;
	BfView body;
	const char *location;  /* the absolute URL that it redirects to; NULL = none */
	int64_t retry_after_s; /* 0 = it does not say */
} BfHttpAnswer;

/* Is it http:// or https://, a host and perhaps a path, without user, query or fragment? */
extern bool bf_http_url_is_plain(const char *url);
/* The first URL of a list with commas, without spaces around it. *list = NULL after the last. A
 * comma inside a path does not separate. */
extern BfView bf_http_next_url(const char **list);
/* May `url` be requested, and has it the scheme, host and port of the plain URL `base`? */
extern bool bf_http_same_origin(const char *base, const char *url);
/* Can it stand in a header as a bearer token? */
extern bool bf_http_is_token(const char *token);
/* Appends the text as a part of a path, query or form. */
extern BfStatus bf_http_escape(BfBuffer *out, BfView text, BfError *err) BF_MUST_CHECK;
/* Of a plain URL, perhaps with a query behind it. Any status is an answer, which is in `a`. */
extern BfStatus bf_http_request(const BfNetHost *net, BfArena *a, const BfHttpSettings *settings,
								const char *url, BfHttpAnswer *out, BfError *err) BF_MUST_CHECK;

#endif
