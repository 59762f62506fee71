/*
 * rest/protocol/routes.h: from a request's method, target and headers to the arguments of
 * bifang.rest_request.
 *
 * The routes and the names of operations are those of Iceberg's OpenAPI file:
 * https://github.com/apache/iceberg/blob/main/open-api/rest-catalog-open-api.yaml
 *
 * Clients encode names differently. Java up to 1.11 writes a space in a path as "+", and all
 * clients that encode names write a plus sign as %2B, so "+" is read as a space. Two clients are
 * recognized by their User-Agent: ClickHouse does not encode a plus sign, and PyIceberg encodes the
 * parameter "parent" twice.
 */
#ifndef BF_REST_PROTOCOL_ROUTES_H
#define BF_REST_PROTOCOL_ROUTES_H

#include "base/bytes.h"

#define BF_API_TARGET_BYTES_MAX 8192

typedef enum BfApiKind
{
	BF_API_HEALTH,
	BF_API_TOKEN,
	BF_API_METRICS,
	BF_API_CONFIG,
	BF_API_READ,
	BF_API_LOAD,
	BF_API_CHANGE,
	BF_API_COMMIT /* a change that a client repeats after CommitFailedException */
} BfApiKind;

typedef struct BfApiRoute
{
	const char *method;
	const char *path;
	const char *operation;
	BfApiKind kind;
} BfApiRoute;

/* The request line and the relevant headers, as received. An absent header is NULL. */
typedef struct BfApiHead
{
	const char *method;
	const char *target; /* the path and the query string */
	const char *authorization;
	const char *user_agent;
	const char *client_version;
	const char *if_none_match;
	const char *delegation;
} BfApiHead;

typedef struct BfApiRequest
{
	const BfApiRoute *route; /* the matching route; NULL if none has this method and path */
	char allow[32];			 /* if `route` is NULL, the path's methods, for the Allow header */
	BfView query;			 /* the query string; points into the request's target */
	const char *warehouse;	 /* the foreign server that the request names, or NULL */
	const char *names;		 /* the namespace and table, as members of a JSON object; may be "" */
	/* `names` and the operation's other parameters, as members of a JSON object. */
	const char *members;
	/* A key that all requests for one table share; NULL if no table is named. */
	const char *table_key;
} BfApiRequest;

/* Finds a request's route and decodes its parameters. An invalid name or parameter is
 * BF_ERR_VALUE. */
extern BfStatus
bf_api_route(BfArena *a, const BfApiHead *head, BfApiRequest *out, BfError *err) BF_MUST_CHECK;

/* Returns the route at an index of the route table, or NULL past the end. */
extern const BfApiRoute *bf_api_route_at(size_t number);

#endif
