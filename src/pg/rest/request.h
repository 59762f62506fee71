/*
 * pg/rest/request.h: one request of the REST catalog, and its answer.
 *
 * Names are text of the database. The parameters, the body and the answer are JSON in UTF-8.
 */
#ifndef BIFANG_PG_REST_REQUEST_H
#define BIFANG_PG_REST_REQUEST_H

#include "postgres.h"

#include "lib/stringinfo.h"
#include "utils/builtins.h"

/*
 * Avoids a name clash: PostgreSQL and Jansson have two function names in common. So the server's
 * declarations come first, and this header comes before all others that include Jansson.
 */
#define json_object bifang_jansson_object_is_not_called
#include <jansson.h>
#undef json_object

#include "iceberg/serve/errors.h"
#include "iceberg/spec/json.h"
#include "pg/catalog/tables/ownership.h"
#include "pg/catalog/tables/walls.h"
#include "pg/server/error.h"
#include "pg/server/spi.h"

/* One request of the REST catalog, and its response. */
typedef struct BifangRest
{
	BfArena *arena; /* memory that lasts as long as the call */
	const json_t *parameters;
	const json_t *body; /* the parsed request body; NULL if the operation takes none */

	BifangOptions server; /* the options of the foreign server that is the request's warehouse */
	BifangCatalog catalog;
	List *servers;	   /* the oids of all servers that use the catalog */
	bool has_usage;	   /* the role has USAGE on the server */
	bool owns_catalog; /* the role has the rights of the owner of the catalog's server */

	/* A conflict over a row gets a status that Java does not retry. Its retry of a DELETE would
	 * name the same positions, succeed, and miss the row's new version. */
	bool row_conflict_is_final;
	bool has_met_writer; /* the refusal is for a key that PostgreSQL has just written */

	int status; /* the response's HTTP status */
	const char *etag;
	StringInfoData answer;
} BifangRest;

/* Replaces the response with the protocol's error object and its HTTP status. */
extern void bifang_rest_set_error(BifangRest *r, BfIceServeError error, const char *message);
/*
 * Sets an error response and aborts the operation, whose changes are rolled back. Iceberg's clients
 * show the message as it is, so it is a sentence with a capital letter.
 */
extern void bifang_rest_refuse(BifangRest *r, BfIceServeError error, const char *format, ...)
	pg_attribute_printf(3, 4) BIFANG_NORETURN;
/*
 * Turns a core function's conflict or bad-input status into an error response. Raises other errors.
 */
extern void bifang_rest_check(BifangRest *r, BfStatus status, const BfError *err);

/* Refuses the request outside READ COMMITTED, for operations that must see concurrent commits. */
extern void bifang_rest_require_read_committed(BifangRest *r);

/* Returns the options that a foreign table of the request's server with this name would have. */
static inline BifangOptions
bifang_rest_options(const BifangRest *r, BifangName name)
{
	BifangOptions o = r->server;

	o.ns = name.ns;
	o.table = name.name;
	return o;
}

/* ---- reading ---- */

/* Returns a string member of a JSON object. Refuses the request if it is missing or no string. */
extern char *bifang_rest_text(BifangRest *r, const json_t *object, const char *key);
/* Joins a JSON array of namespace levels with dots, which is the form that the catalog stores. */
extern char *bifang_rest_namespace(BifangRest *r, const json_t *levels);
/* Parses the protocol's TableIdentifier. */
extern BifangName bifang_rest_identifier(BifangRest *r, const json_t *identifier);
/* These return the namespace, and the table, that the request's URL path names. */
extern char *bifang_rest_path_namespace(BifangRest *r);
extern BifangName bifang_rest_path_table(BifangRest *r);

/* ---- answering ---- */

/* Both append a JSON value to the answer: a string, and the array of a namespace's levels. */
extern void bifang_rest_put_text(BifangRest *r, const char *text);
extern void bifang_rest_put_namespace(BifangRest *r, const char *ns);
/* Returns a UTF-8 path as a URI for engines: a local path gets file://. NULL stays NULL. */
extern const char *bifang_rest_location(const char *path);

/* ---- the catalog's tables ---- */

/*
 * Runs SQL with the rights of the extension's owner, and returns its rows. The caller has checked
 * the role's privileges. The parameters are strings, and end with NULL.
 */
extern BifangSpiRows bifang_rest_sql(const char *sql, ...) __attribute__((sentinel));

#endif
