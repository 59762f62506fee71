/*
 * catalogs/rest/rest.h: a client of the Iceberg REST catalog protocol
 * (https://github.com/apache/iceberg/blob/main/open-api/rest-catalog-open-api.yaml).
 *
 * A BfRest is one user's session: the catalog's configuration, which the first call fetches, and an
 * OAuth token, which is renewed before it expires and once after 401 or 419. Requests that only
 * read are retried. Requests that change the catalog are sent once, and report their outcome. After
 * 429, which the catalog has not acted on, any request is repeated for as long as the timeout.
 *
 * No error has a token or a secret in it. Any thread may use a session, with an arena of its own.
 */
#ifndef BF_CATALOGS_REST_H
#define BF_CATALOGS_REST_H

#include "catalogs/catalog.h"
#include "iceberg/spec/json.h"
#include "net/token/token.h"

/* The connection settings of a REST catalog. Unset strings are NULL. */
typedef struct BfRestSettings
{
	const char *uri;
	const char *warehouse;
	const char *ca_file;
	const char *proxy;
	/* Extra headers as "name: value, ..."; sent only to the catalog's origin. */
	const char *headers;
	int32_t timeout_s; /* timeout of each request */

	const char *token; /* a fixed bearer token */
	/* If set, obtains tokens and overrides `token`; without a URL, OAuth uses the catalog's own
	 * endpoint. */
	BfLogin login;
	/* If set, requests carry no token but are signed for this AWS service with login.aws. */
	const char *aws_service;

	bool delegation; /* asks for vended credentials and remote signing */
} BfRestSettings;

typedef struct BfRest BfRest;

/* The catalog's response to loading, creating or committing to a table. */
typedef struct BfRestTable
{
	bool unchanged;		  /* the table still has the caller's ETag; no other member is set */
	const char *etag;	  /* the response's ETag, or NULL */
	const char *location; /* location of the metadata file; "" if the response has none */
	json_t *body;		  /* the whole JSON response; NULL if the catalog sent none */
	json_t *metadata;
	const char *token; /* a bearer token for commits to this table, or NULL */
} BfRestTable;

/* Reads "name: value, name: value" into the headers of *out. */
extern BfStatus
bf_rest_parse_headers(BfArena *a, const char *list, BfHttpRequest *out, BfError *err) BF_MUST_CHECK;

/* Creates a session, which lives in the arena, and borrows the settings' texts. No request is made
 * yet. */
extern BfStatus bf_rest_new(BfArena *a, const BfNetHost *net, const BfRestSettings *settings,
							BfRest **out, BfError *err) BF_MUST_CHECK;

/* Has the catalog's configuration been fetched? */
extern bool bf_rest_is_configured(const BfRest *r);
/* Sets *out to whether the catalog supports this kind of change. It is false if the configuration
 * lists endpoints, but none for the change. */
extern BfStatus bf_rest_supports(BfRest *r, BfArena *a, BfCatalogChange change, bool *out,
								 BfError *err) BF_MUST_CHECK;

/* The functions below allocate results in `a`. Listing a missing namespace or loading a missing
 * table is BF_ERR_NOTFOUND. A change to a missing table is BF_CATALOG_CONFLICT. */

extern BfStatus bf_rest_list(BfRest *r, BfArena *a, const char *ns, BfCatalogNames *out,
							 BfError *err) BF_MUST_CHECK;
/* Loads a table's metadata. If `etag` is not NULL and still matches, only out->unchanged is set. */
extern BfStatus bf_rest_load(BfRest *r, BfArena *a, BfCatalogName name, const char *etag,
							 BfRestTable *out, BfError *err) BF_MUST_CHECK;
/* Commits to a table. `request` is the JSON with requirements and updates. `token` comes from the
 * table's last load, or is NULL. *out gets the table's new state if the commit succeeds and the
 * response has that state; otherwise out->metadata is NULL. */
extern BfStatus
bf_rest_commit(BfRest *r, BfArena *a, BfCatalogName name, const char *token, const char *request,
			   BfCatalogAnswer *answer, BfRestTable *out, BfError *err) BF_MUST_CHECK;
/* Creates a table from the JSON `request`, and any missing namespaces. *out gets the new table's
 * state if the response has it; otherwise out->metadata is NULL. */
extern BfStatus
bf_rest_create(BfRest *r, BfArena *a, const char *ns, const char *request, BfCatalogAnswer *answer,
			   BfRestTable *out, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_rest_rename(BfRest *r, BfArena *a, BfCatalogName from, BfCatalogName to,
							   BfCatalogAnswer *answer, BfError *err) BF_MUST_CHECK;
extern BfStatus bf_rest_drop(BfRest *r, BfArena *a, BfCatalogName name, bool purge,
							 BfCatalogAnswer *answer, BfError *err) BF_MUST_CHECK;

#endif
