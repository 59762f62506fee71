/*
 * catalogs/rest/tables.c: the requests about namespaces and tables.
 */
#include "catalogs/rest/internal.h"

#include "base/text.h"

#define URL_BYTES_MAX 16384
#define PAGES_MAX 100000
#define PAUSE_MS 100
#define TABLES_ROUTE "/v1/{prefix}/namespaces/{namespace}/tables"

/* ---- names ---- */

static BfStatus
namespace_url(BfRest *r, BfArena *a, const char *ns, BfBuffer **url, BfError *err)
{
	BF_TRY(bfi_rest_configure(r, a, err));
	BF_TRY(bf_buffer_new(a, URL_BYTES_MAX, url, err));
	BF_TRY(bf_buffer_printf(*url, err, "%s/namespaces/", r->base));
	for (const char *level = ns;; level++)
	{
		size_t n = strcspn(level, ".");

		if (n == 0)
			BF_FAIL(err, BF_ERR_VALUE, "namespace \"%.200s\" has an empty level", ns);
		BF_TRY(bf_http_encode(*url, (BfView){(const uint8_t *) level, (uint32_t) n}, "", err));
		level += n;
		if (*level == '\0')
			return BF_OK;
		BF_TRY(bf_text_put(*url, r->separator, err));
	}
}

BfStatus
bfi_rest_table_url(BfRest *r, BfArena *a, BfCatalogName name, const char **out, BfError *err)
{
	BfBuffer *url;

	if (strcmp(name.table, ".") == 0 || strcmp(name.table, "..") == 0)
		BF_FAIL(err, BF_ERR_VALUE, "\"%s\" cannot be the name of a table in a URL", name.table);
	BF_TRY(namespace_url(r, a, name.ns, &url, err));
	BF_TRY(bf_text_put(url, "/tables/", err));
	BF_TRY(bf_http_encode(url, bf_http_text(name.table), "", err));
	return bf_text_end(url, out, err);
}

static BfStatus
tables_url(BfRest *r, BfArena *a, const char *ns, const char *page, const char **out, BfError *err)
{
	BfBuffer *url;

	BF_TRY(namespace_url(r, a, ns, &url, err));
	BF_TRY(bf_text_put(url, page != NULL ? "/tables?pageToken=" : "/tables", err));
	if (page != NULL)
		BF_TRY(bf_http_encode(url, bf_http_text(page), "", err));
	return bf_text_end(url, out, err);
}

/* The levels in the first `len` bytes; NULL: there is no memory, or they are not UTF-8. */
static json_t *
levels_of(const char *ns, size_t len)
{
	json_t *levels = json_array();

	for (size_t at = 0; at < len; at++)
	{
		size_t n = strcspn(ns + at, ".");

		if (json_array_append_new(levels, json_stringn(ns + at, n)) != 0)
		{
			json_decref(levels);
			return NULL;
		}
		at += n;
	}
	return levels;
}

/* ---- reading ---- */

static BfStatus
add_names(BfArena *a, const json_t *page, BfCatalogNames *out, BfError *err)
{
	const json_t *list = json_object_get(page, "identifiers");

	for (size_t i = 0; i < json_array_size(list); i++)
	{
		const char *name = bf_ice_json_text(json_array_get(list, i), "name");

		BF_DATA(err, name != NULL, -1, "the catalog lists a table without a name");
		BF_TRY(bf_catalog_names_add(a, out, name, strlen(name), err));
	}
	return BF_OK;
}

BfStatus
bf_rest_list(BfRest *r, BfArena *a, const char *ns, BfCatalogNames *out, BfError *err)
{
	const char *token = "";

	*out = (BfCatalogNames){.n = 0};
	for (int32_t n = 0; n < PAGES_MAX; n++)
	{
		BfiRestCall call = {.rest = r};
		const char *next;
		json_t *page;

		BF_TRY(tables_url(r, a, ns, token, &call.url, err));
		BF_TRY(bfi_rest_ask(&call, a, "list the namespace", &page, err));
		BF_TRY(add_names(a, page, out, err));
		next = bf_ice_json_text(page, "next-page-token");
		if (next == NULL)
			next = bf_ice_json_text(page, "nextPageToken"); /* the spelling of S3 Tables */
		if (next == NULL || next[0] == '\0')
			return BF_OK;
		BF_DATA(err, strcmp(next, token) != 0, -1, "the catalog repeats a page of its list");
		token = next;
	}
	BF_FAIL(err, BF_ERR_LIMIT, "the catalog's list has more than %d pages", PAGES_MAX);
}

static void
take_table(const BfiRestCall *call, json_t *body, BfRestTable *out)
{
	const char *location = bf_ice_json_text(body, "metadata-location");
	const char *token = bf_ice_json_text(json_object_get(body, "config"), "token");

	*out = (BfRestTable){.etag = bf_http_header(&call->response, "ETag"),
						 .location = location != NULL ? location : "",
						 .body = body,
						 .metadata = json_object_get(body, "metadata"),
						 .token = token != NULL && bf_http_is_token(token) ? token : NULL};
}

/* Has an answer's `read-restrictions` any demand, also one that is newer than this code? */
static bool
is_restricted(json_t *restrictions)
{
	const char *key;
	json_t *demand;

	json_object_foreach(restrictions, key, demand)
	{
		if (!json_is_null(demand) && !(json_is_array(demand) && json_array_size(demand) == 0))
			return true;
	}
	return restrictions != NULL && !json_is_null(restrictions) && !json_is_object(restrictions);
}

BfStatus
bf_rest_load(BfRest *r, BfArena *a, BfCatalogName name, const char *etag, BfRestTable *out,
			 BfError *err)
{
	BfiRestCall call = {.rest = r, .etag = etag};
	const char *planning;
	json_t *body;

	*out = (BfRestTable){.unchanged = true};
	BF_TRY(bfi_rest_table_url(r, a, name, &call.url, err));
	if (bfi_rest_ask(&call, a, "load the table", &body, err) != BF_OK)
	{
		if (call.response.status != 304 || etag == NULL)
			return err->code;
		bf_error_clear(err);
		return BF_OK;
	}
	take_table(&call, body, out);
	BF_DATA(err, json_is_object(out->metadata), -1, "the catalog's answer has no table metadata");
	planning = bf_ice_json_text(json_object_get(body, "config"), "scan-planning-mode");
	if (planning != NULL && strcmp(planning, "server") == 0)
		BF_FAIL(err, BF_ERR_UNSUPPORTED,
				"the catalog demands scan planning on the server, which is not supported");
	if (!is_restricted(json_object_get(body, "read-restrictions")))
		return BF_OK;
	bf_error(err, BF_ERR_UNSUPPORTED,
			 "the catalog demands a row filter or column masks, which are not supported");
	err->hint = "Log in to the catalog as a principal that may read the whole table, and restrict "
				"PostgreSQL's roles with a view.";
	return err->code;
}

/* ---- changing ---- */

BfStatus
bf_rest_supports(BfRest *r, BfArena *a, BfCatalogChange change, bool *out, BfError *err)
{
	static const char *const routes[] = {[BF_CATALOG_CREATE] = "POST " TABLES_ROUTE,
										 [BF_CATALOG_COMMIT] = "POST " TABLES_ROUTE "/{table}",
										 [BF_CATALOG_RENAME] = "POST /v1/{prefix}/tables/rename",
										 [BF_CATALOG_DROP] = "DELETE " TABLES_ROUTE "/{table}"};

	BF_TRY(bfi_rest_configure(r, a, err));
	*out = bfi_rest_has_endpoint(r, routes[change], true);
	return BF_OK;
}

static BfStatus
wait_as_asked(const BfiRestCall *call, BfArena *a, BfError *err)
{
	for (int64_t ms = 0; ms < call->response.retry_after_s * 1000; ms += PAUSE_MS)
	{
		call->rest->net->pause(PAUSE_MS);
		BF_TRY(bf_check_cancel(bf_arena_host(a), err));
	}
	return BF_OK;
}

/* A caller may send the request again at once. So a catalog that asks for a pause gets that pause
 * here, or the call fails.
 *
 * Some servers answer a conflict with 400. The caller tells it from a refusal by whether the table
 * has changed. */
static BfStatus
change(BfiRestCall *call, BfArena *a, const char *what, BfCatalogAnswer *answer, BfError *err)
{
	int32_t status;

	call->changes = true;
	*answer = (BfCatalogAnswer){.outcome = BF_CATALOG_COMMITTED};
	if (bfi_rest_call(call, a, err) != BF_OK)
		return call->may_have_acted ? bf_catalog_unknown(a, answer, err) : err->code;
	status = call->response.status;
	if (status >= 200 && status < 300)
		return BF_OK;
	if (bfi_rest_refusal(call, a, what, err) == BF_ERR_AUTH || status == 429 ||
		call->response.retry_after_s > call->rest->settings.timeout_s)
		return err->code;
	BF_TRY(bf_catalog_unknown(a, answer, err));
	if (!call->may_have_acted && status < 500 && status != 408)
		answer->outcome = BF_CATALOG_CONFLICT;
	return wait_as_asked(call, a, err);
}

/* A change whose answer has the table's new state. */
static BfStatus
change_table(BfiRestCall *call, BfArena *a, const char *what, BfCatalogAnswer *answer,
			 BfRestTable *out, BfError *err)
{
	BfError ignored = {0};
	json_t *body;

	*out = (BfRestTable){.location = ""};
	BF_TRY(change(call, a, what, answer, err));
	if (answer->outcome == BF_CATALOG_COMMITTED &&
		bf_ice_json_load(a, call->response.body, "answer", &body, &ignored) == BF_OK &&
		json_is_object(json_object_get(body, "metadata")))
		take_table(call, body, out);
	return BF_OK;
}

BfStatus
bf_rest_commit(BfRest *r, BfArena *a, BfCatalogName name, const char *token, const char *request,
			   BfCatalogAnswer *answer, BfRestTable *out, BfError *err)
{
	BfiRestCall call = {.rest = r, .method = "POST", .body = request, .table_token = token};

	BF_TRY(bfi_rest_table_url(r, a, name, &call.url, err));
	return change_table(&call, a, "commit", answer, out, err);
}

/* For a change that needs a right of its own: 403 refuses the change, and not the login. */
static BfStatus
change_if_allowed(BfiRestCall *call, BfArena *a, const char *what, BfCatalogAnswer *answer,
				  BfError *err)
{
	BfStatus status = change(call, a, what, answer, err);

	if (status != BF_ERR_AUTH || call->response.status != 403)
		return status;
	BF_TRY(bf_catalog_unknown(a, answer, err));
	answer->outcome = BF_CATALOG_CONFLICT;
	return BF_OK;
}

/* Level by level, for catalogs that want the parent first. A level that exists is refused, mostly
 * with 409. Of the levels below the last one that exists, *out tells of an unknown outcome, or
 * else of the first refusal. */
static BfStatus
create_namespace(BfRest *r, BfArena *a, const char *ns, BfCatalogAnswer *out, BfError *err)
{
	for (size_t len = strcspn(ns, ".");; len += 1 + strcspn(ns + len + 1, "."))
	{
		BfiRestCall call = {.rest = r, .method = "POST"};
		BfCatalogAnswer answer;

		BF_TRY_PTR(a, call.url, bf_arena_printf(a, "%s/namespaces", r->base), err);
		BF_TRY(bf_ice_json_take(
			a, json_pack("{s:o, s:{}}", "namespace", levels_of(ns, len), "properties"), &call.body,
			err));
		BF_TRY(change_if_allowed(&call, a, "create the namespace", &answer, err));
		if (call.response.status == 409)
			answer = (BfCatalogAnswer){.outcome = BF_CATALOG_COMMITTED};
		if (answer.outcome != BF_CATALOG_CONFLICT || out->outcome == BF_CATALOG_COMMITTED)
			*out = answer;
		if (ns[len] == '\0')
			return BF_OK;
	}
}

static BfStatus
lacks_namespace(BfRest *r, BfArena *a, const char *ns, bool *out, BfError *err)
{
	BfiRestCall call = {.rest = r};
	BfBuffer *url;

	BF_TRY(namespace_url(r, a, ns, &url, err));
	BF_TRY(bf_text_end(url, &call.url, err));
	BF_TRY(bfi_rest_call(&call, a, err));
	*out = call.response.status == 404;
	return BF_OK;
}

/* Catalogs disagree on the status for a missing namespace, so it is asked for. The answer
 * is BF_CATALOG_COMMITTED if the namespace exists, and otherwise BF_CATALOG_UNKNOWN. */
static BfStatus
ensure_namespace(BfRest *r, BfArena *a, const char *ns, BfCatalogAnswer *answer, BfError *err)
{
	bool lacks;

	*answer = (BfCatalogAnswer){.outcome = BF_CATALOG_COMMITTED};
	BF_TRY(lacks_namespace(r, a, ns, &lacks, err));
	if (lacks)
		BF_TRY(create_namespace(r, a, ns, answer, err));
	if (answer->outcome == BF_CATALOG_COMMITTED)
		return BF_OK;
	BF_TRY(lacks_namespace(r, a, ns, &lacks, err));
	if (!lacks)
		*answer = (BfCatalogAnswer){.outcome = BF_CATALOG_COMMITTED};
	if (answer->outcome != BF_CATALOG_CONFLICT)
		return BF_OK;
	(void) bf_error(err, BF_ERR_UNSUPPORTED, "%s", answer->reason);
	err->hint = "Create the namespace with the catalog's own tools, or give the table another name "
				"with bifang.rename_table().";
	return BF_ERR_UNSUPPORTED;
}

BfStatus
bf_rest_create(BfRest *r, BfArena *a, const char *ns, const char *request, BfCatalogAnswer *answer,
			   BfRestTable *out, BfError *err)
{
	BfiRestCall call = {.rest = r, .method = "POST", .body = request};

	*out = (BfRestTable){.location = ""};
	BF_TRY(ensure_namespace(r, a, ns, answer, err));
	if (answer->outcome != BF_CATALOG_COMMITTED)
		return BF_OK;
	BF_TRY(tables_url(r, a, ns, NULL, &call.url, err));
	return change_table(&call, a, "create the table", answer, out, err);
}

BfStatus
bf_rest_rename(BfRest *r, BfArena *a, BfCatalogName from, BfCatalogName to, BfCatalogAnswer *answer,
			   BfError *err)
{
	BfiRestCall call = {.rest = r, .method = "POST"};
	bool takes;

	BF_TRY(bf_rest_supports(r, a, BF_CATALOG_RENAME, &takes, err));
	if (!takes)
		BF_FAIL(err, BF_ERR_UNSUPPORTED, "the catalog cannot rename tables");
	BF_TRY(ensure_namespace(r, a, to.ns, answer, err));
	if (answer->outcome != BF_CATALOG_COMMITTED)
		return BF_OK;
	BF_TRY_PTR(a, call.url, bf_arena_printf(a, "%s/tables/rename", r->base), err);
	BF_TRY(bf_ice_json_take(a,
							json_pack("{s:{s:o, s:s}, s:{s:o, s:s}}", "source", "namespace",
									  levels_of(from.ns, strlen(from.ns)), "name", from.table,
									  "destination", "namespace", levels_of(to.ns, strlen(to.ns)),
									  "name", to.table),
							&call.body, err));
	return change_if_allowed(&call, a, "rename the table", answer, err);
}

BfStatus
bf_rest_drop(BfRest *r, BfArena *a, BfCatalogName name, bool purge, BfCatalogAnswer *answer,
			 BfError *err)
{
	BfiRestCall call = {.rest = r, .method = "DELETE"};
	const char *url;

	BF_TRY(bfi_rest_table_url(r, a, name, &url, err));
	BF_TRY_PTR(a, call.url,
			   bf_arena_printf(a, "%s?purgeRequested=%s", url, purge ? "true" : "false"), err);
	return change_if_allowed(&call, a, "drop the table", answer, err);
}
