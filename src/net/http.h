/*
 * net/http.h: one GET, through libcurl.
 *
 * It goes where the URL says and nowhere else: no redirection is followed, and no proxy or password
 * is taken from the environment.
 */
#ifndef BF_NET_HTTP_H
#define BF_NET_HTTP_H

#include "base/bytes.h"
#include "net/outside.h"

typedef struct BfHttpSettings
{
	const char *user;	  /* for basic authentication; NULL = none */
	const char *password; /* likewise */
	const char *ca_file;  /* NULL: the system's */
	int32_t timeout_s;	  /* for all of it */
	size_t bytes_max;	  /* of the body; more is BF_ERR_LIMIT */
} BfHttpSettings;

/* Is it http:// or https://, a host and perhaps a path, without user, query or fragment? */
extern bool bf_http_url_is_plain(const char *url);
/* Of a plain URL, perhaps with a query behind it. Any status is an answer. The body is in `a`. */
extern BfStatus
bf_http_get(const BfNetHost *net, BfArena *a, const BfHttpSettings *settings, const char *url,
			int32_t *status, BfView *body, BfError *err) BF_MUST_CHECK;

#endif
