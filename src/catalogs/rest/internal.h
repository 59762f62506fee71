/*
 * catalogs/rest/internal.h: the state of a REST catalog session and of one request.
 */
#ifndef BF_CATALOGS_REST_INTERNAL_H
#define BF_CATALOGS_REST_INTERNAL_H

#include "catalogs/rest/rest.h"
#include "net/http/call.h"

/* One user's session with a REST catalog. Scan threads renew credentials, so the arena is under the
 * host's lock. All else is fixed once the session is configured. */
struct BfRest
{
	BfArena *arena;
	const BfNetHost *net;
	/* Runs an HTTP call: bf_http_call, unless a test mocks the catalog. */
	BfStatus (*exchange)(BfHttpCall *call, BfArena *a, BfError *err);
	BfRestSettings settings;
	BfHttpRequest extra; /* holds the headers parsed from settings.headers */
	const char *root;	 /* the catalog's URI without a trailing slash */
	/* The base URL, <root>/v1/<prefix>; NULL until the configuration is fetched. */
	const char *base;
	const char *separator; /* the URL-encoded separator of namespace levels */
	/* JSON array of the supported endpoints; NULL if the catalog lists none. */
	json_t *endpoints;
	json_t *defaults; /* the "defaults" of the catalog's configuration; may be NULL */
	json_t *overrides;
	/* Sign with the base AWS keys, because the catalog denied the assumed role access to its
	 * configuration. */
	bool without_role;
};

/* One request to a REST catalog, and its response. */
typedef struct BfiRestCall
{
	BfRest *rest;
	const char *method; /* the HTTP method; NULL = GET */
	const char *url;
	const char *body; /* the JSON request body, or NULL */
	const char *etag;
	const char *table_token;	  /* a per-table token to try before the session's login, or NULL */
	const BfHttpRequest *headers; /* holds additional request headers; may be NULL */
	/* The request changes the catalog, so it is resent only after status 429 or rejected
	 * credentials. */
	bool changes;
	bool without_role; /* sign this call with the base AWS keys, not the assumed role */

	/* The results, which bfi_rest_call sets. */
	BfHttpResponse response;
	bool may_have_acted;

	/* The remaining members are private to the login code. */
	const char *token; /* the bearer token of the last attempt */
	BfAwsKeys keys;	   /* the AWS keys that signed the last attempt */
} BfiRestCall;

/* ---- HTTP calls to the catalog (exchange.c) ---- */

#define BFI_REST_READ_ATTEMPTS 3

/* Returns an HTTP call with the session's settings and without credentials. */
extern BfHttpCall
bfi_rest_new_call(const BfRest *r, const char *method, const char *url, size_t bytes_max);
extern BfStatus
bfi_rest_run_call(const BfRest *r, BfHttpCall *call, BfArena *a, BfError *err) BF_MUST_CHECK;
/* Parses a response's body as JSON. Returns NULL if the body is not JSON. */
extern json_t *bfi_rest_json_if_any(BfArena *a, const BfHttpResponse *response);

/*
 * Sends the request with the session's credentials. A response with any HTTP status gives BF_OK.
 * See session.c, whose functions may run on any thread.
 */
extern BfStatus bfi_rest_call(BfiRestCall *call, BfArena *a, BfError *err) BF_MUST_CHECK;
/* Sends the request and returns the response's JSON object. A status other than 200 is an error,
 * whose message names the action `what`. */
extern BfStatus bfi_rest_ask(BfiRestCall *call, BfArena *a, const char *what, json_t **out,
							 BfError *err) BF_MUST_CHECK;
extern BfStatus bfi_rest_configure(BfRest *r, BfArena *a, BfError *err) BF_MUST_CHECK;
/* True if the catalog's configuration lists the endpoint. Returns `otherwise` if it lists none. */
extern bool bfi_rest_has_endpoint(const BfRest *r, const char *endpoint, bool otherwise);

/*
 * Converts an unsuccessful response into an error. `what` names the action, such as "load the
 * table". Only a 404 from the catalog itself is BF_ERR_NOTFOUND. See refusal.c.
 */
extern BfStatus
bfi_rest_refusal(const BfiRestCall *call, BfArena *a, const char *what, BfError *err);

/* Builds the URL of a table in the catalog. See tables.c. */
extern BfStatus bfi_rest_table_url(BfRest *r, BfArena *a, BfCatalogName name, const char **out,
								   BfError *err) BF_MUST_CHECK;

#endif
