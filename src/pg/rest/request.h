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

/* The server has functions with the names of two of Jansson's. So its declarations come first, and
 * this header comes before all others that include Jansson. */
#define json_object bifang_jansson_object_is_not_called
#include <jansson.h>
#undef json_object

#include "iceberg/serve/errors.h"
#include "iceberg/spec/json.h"
#include "pg/catalog/tables/aliases.h"
#include "pg/catalog/tables/walls.h"
#include "pg/server/error.h"
#include "pg/server/spi.h"

typedef struct BifangRest
{
	BfArena *arena; /* lasts as long as the call */
	const json_t *parameters;
	const json_t *body; /* NULL: the operation takes none */

	BifangOptions server; /* the warehouse */
	BifangCatalog catalog;
	List *servers;	   /* the oids of all servers that use the catalog */
	bool has_usage;	   /* the role has USAGE on the server */
	bool owns_catalog; /* it has the rights of the role whose server owns the catalog */

	int status; /* of HTTP */
	const char *etag;
	StringInfoData answer;
} BifangRest;

/* Makes the error the answer. */
extern void bifang_rest_set_error(BifangRest *r, BfIceServeError error, const char *message);
/* The same, and ends the operation, whose changes are rolled back. Iceberg's clients show the
 * message as it is, so it is a sentence with a capital letter. */
extern void bifang_rest_refuse(BifangRest *r, BfIceServeError error, const char *format, ...)
	pg_attribute_printf(3, 4) BIFANG_NORETURN;
/* Refuses the request if the core has found fault with it. Other failures are raised. */
extern void bifang_rest_check(BifangRest *r, BfStatus status, const BfError *err);

/* For an operation that has to see what others commit while it waits. */
extern void bifang_rest_require_read_committed(BifangRest *r);

/* The server's options, as those of a foreign table that is bound to this name. */
static inline BifangOptions
bifang_rest_options(const BifangRest *r, BifangName name)
{
	BifangOptions o = r->server;

	o.ns = name.ns;
	o.table = name.name;
	return o;
}

/* ---- reading ---- */

/* A member that must be a string. */
extern char *bifang_rest_text(BifangRest *r, const json_t *object, const char *key);
/* An array of levels as one name with dots, which is the form that the catalog stores. */
extern char *bifang_rest_namespace(BifangRest *r, const json_t *levels);
/* The protocol's TableIdentifier. */
extern BifangName bifang_rest_identifier(BifangRest *r, const json_t *identifier);
/* The namespace, and the table, that the request's path names. */
extern char *bifang_rest_path_namespace(BifangRest *r);
extern BifangName bifang_rest_path_table(BifangRest *r);

/* ---- answering ---- */

/* Both append a JSON value to the answer: a string, and the array of a namespace's levels. */
extern void bifang_rest_put_text(BifangRest *r, const char *text);
extern void bifang_rest_put_namespace(BifangRest *r, const char *ns);
/* A local path or a URI, in UTF-8, as the location that engines take. NULL stays NULL. */
extern const char *bifang_rest_location(const char *path);

/* ---- the catalog's tables ---- */

/* Runs SQL with the rights of the extension's owner, as bifang_spi_internal does. The caller has
 * checked the role's privileges. Arguments end with NULL. */
extern BifangSpiRows bifang_rest_sql(const char *sql, ...) __attribute__((sentinel));

#endif
