/*
 * net/http.h: the settings of HTTP requests, as options give them. The client is in net/http/.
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
	int32_t timeout_s; /* for all of it */
	size_t bytes_max;  /* of the body; more is BF_ERR_LIMIT */
} BfHttpSettings;

/* Is it http:// or https://, a host and perhaps a path, without user, query or fragment? */
extern bool bf_http_url_is_plain(const char *url);
/* The first URL of a list with commas, without spaces around it. *list = NULL after the last. A
 * comma inside a path does not separate. */
extern BfView bf_http_next_url(const char **list);
/* Can it stand in a header as a bearer token? */
extern bool bf_http_is_token(const char *token);

#endif
