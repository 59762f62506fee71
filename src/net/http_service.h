/*
 * net/http_service.h: GET from a service that has several addresses and may be busy.
 *
 * The addresses are tried in turn, beginning with the one that answered last. A network error and
 * the statuses 408, 429, 500, 502, 503 and 504 are retried, as Confluent's clients do. Rounds over
 * all addresses are separated by a growing pause with jitter, or by Retry-After. There are four
 * rounds, more for 429, and none begins after the timeout.
 *
 * 307 and 308 are followed to the service's own addresses only, so credentials go nowhere else.
 * A token from `tokens` is renewed once after 401.
 */
#ifndef BF_NET_HTTP_SERVICE_H
#define BF_NET_HTTP_SERVICE_H

#include "net/token/token.h"

typedef struct BfHttpService
{
	const BfNetHost *net;
	BfHttpSettings settings;
	/* Source of bearer tokens; borrowed; NULL if `settings` has the credentials. */
	const BfTokenSource *tokens;
	int32_t n_urls;
	const char **urls; /* the service's base URLs, each with a trailing slash */
	int32_t current;   /* index of the URL that was tried last */
} BfHttpService;

/* Initializes the client of a service. `urls` is a list of plain URLs (bf_http_next_url). The
 * settings' texts are borrowed. */
extern BfStatus
bf_http_service_init(BfHttpService *s, const BfNetHost *net, BfArena *a, const char *urls,
					 const BfHttpSettings *settings, BfError *err) BF_MUST_CHECK;
/* Sends a GET for `path`, relative to the base URL, with retries and failover. Returns the last
 * error or response, whatever its HTTP status. */
extern BfStatus bf_http_service_get(BfHttpService *s, BfArena *a, const char *path,
									BfHttpResponse *out, BfError *err) BF_MUST_CHECK;

#endif
